package io.gleaner.coordinator.cli.context;

import io.gleaner.coordinator.client.Caller;
import io.gleaner.coordinator.client.ControlPlane;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.coordinator.durable.FileErrors;
import io.gleaner.coordinator.report.Progress;
import io.gleaner.coordinator.terminal.Terminal;
import io.gleaner.disk.WaitingOutput;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.TerminalText;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a command has round it, so that a test can give it another.
 *
 * @param in standard input, unbuffered
 * @param out standard output; it reports errors, unlike {@code System.out}
 * @param control the objects that are applied; null for those of the servers
 * @param drawn the progress line that sentences must not be written into, once there is one
 */
public record CliContext(
    Map<String, String> env,
    InputStream in,
    OutputStream out,
    PrintStream err,
    @Nullable ControlPlane control,
    AtomicReference<Progress> drawn)
    implements Caller {
  /** The program as it was called, which the script that starts it tells. */
  public static final String PROGRAM = System.getProperty("gleaner.called", "gleaner");

  private static final Pattern COMMAND = Pattern.compile("(?<![\\w./-])gleaner (?=[a-z])");

  /** One whose applied objects are in the servers. */
  public CliContext(Map<String, String> env, InputStream in, OutputStream out, PrintStream err) {
    this(env, in, out, err, null, new AtomicReference<>());
  }

  /** A sentence whose commands can be typed as they stand there. */
  public static String callable(String sentence, String program) {
    return COMMAND.matcher(sentence).replaceAll(Matcher.quoteReplacement(program + " "));
  }

  /** Those of this process. */
  public static CliContext ofProcess() {
    return new CliContext(
        System.getenv(),
        new FileInputStream(FileDescriptor.in),
        new WaitingOutput(),
        new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8));
  }

  public boolean isOwnOutput() {
    return out instanceof WaitingOutput;
  }

  public Progress progress() {
    Progress line = progress(err, Terminal.isStandardError());
    drawn.set(line);
    return line;
  }

  public Progress progress(PrintStream to, boolean terminal) {
    LongSupplier now = () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    return new Progress(to, terminal, Terminal.columns(env, now), now);
  }

  /** Prints what was asked for, or throws; false if its reader has had enough, as head does. */
  public boolean print(byte[] bytes) {
    try {
      out.write(bytes);
      return true;
    } catch (IOException e) {
      throwUnlessReaderLeft(e);
      return false;
    }
  }

  /** What a failed write to standard output means: nothing, if its reader has had enough. */
  public static void throwUnlessReaderLeft(IOException error) {
    if (!FileErrors.isBrokenPipe(error)) {
      throw FileErrors.writing("standard output", error);
    }
  }

  public boolean print(String text) {
    return print(text.getBytes(StandardCharsets.UTF_8));
  }

  public void println(String line) {
    print(line + "\n");
  }

  /** For what is only watched: its errors are not thrown. */
  public PrintStream lines() {
    return new PrintStream(out, true, StandardCharsets.UTF_8);
  }

  /** Tells the person something; of several threads one at a time. */
  @Override
  public void say(String sentence) {
    sayAsItIs(callable(sentence, PROGRAM));
  }

  /** The same where a command of the person's own is repeated. */
  public void sayAsItIs(String sentence) {
    Progress line = drawn.get();
    if (line == null) {
      err.println("gleaner: " + TerminalText.clean(sentence));
    } else {
      line.tell(sentence);
    }
  }

  /** Prints a line on standard error without Gleaner's name before it. */
  public void trace(String text) {
    Progress line = drawn.get();
    if (line == null) {
      err.println(TerminalText.clean(text));
    } else {
      line.println(text);
    }
  }

  /** Tells of an error, with its stack trace if that is wanted; returns what to exit with. */
  public ExitCode tell(Exception error, boolean verbose) {
    if (verbose) {
      error.printStackTrace(err);
    }
    say(
        error instanceof GleanerException
            ? String.valueOf(error.getMessage())
            : "internal error: " + error + ". Run it with --verbose, and report what it shows.");
    return error instanceof StoppedException ? ExitCode.STOPPED : ExitCode.of(error);
  }
}
