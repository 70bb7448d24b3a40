package io.gleaner.coordinator.cli.context;

import io.gleaner.config.JobValues;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.coordinator.control.Caller;
import io.gleaner.coordinator.control.ControlPlane;
import io.gleaner.coordinator.control.ServerConnector;
import io.gleaner.coordinator.terminal.Terminal;
import io.gleaner.coordinator.watch.progress.ClientEvents;
import io.gleaner.coordinator.watch.progress.Progress;
import io.gleaner.disk.FileErrors;
import io.gleaner.disk.WaitingOutput;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.TerminalText;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.Phase;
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
 * The environment and the standard streams of a command, which tests replace.
 *
 * @param in standard input, unbuffered
 * @param out standard output, which throws on errors, unlike {@code System.out}
 * @param control the store of applied objects, or null to connect to the servers
 * @param drawn the progress line, once there is one; messages are printed above it
 * @param events receives all messages if a client has asked for typed events, or else is null
 * @param quiet whether routine remarks are left out
 */
public record CliContext(
    Map<String, String> env,
    InputStream in,
    OutputStream out,
    PrintStream err,
    @Nullable ControlPlane control,
    AtomicReference<Progress> drawn,
    ServerConnector connector,
    @Nullable ClientEvents events,
    boolean quiet)
    implements Caller {
  /** The name by which the user called the program, as the launcher script reports it. */
  public static final String PROGRAM = System.getProperty("gleaner.called", "gleaner");

  private static final Pattern COMMAND = Pattern.compile("(?<![\\w./-])gleaner (?=[a-z])");
  private static final Pattern JOB_COMMAND =
      Pattern.compile(
          "(?<![\\w./-])gleaner (?=(?:cancel|dead-letters|declare-dead|delete|doctor|logs|results|resume|retry|seal|status|suspend|wait)\\b)");

  /** Creates a context that finds applied objects on the servers. */
  public CliContext(Map<String, String> env, InputStream in, OutputStream out, PrintStream err) {
    this(env, in, out, err, null, new AtomicReference<>());
  }

  /** Creates a context that reaches the servers over the network. */
  public CliContext(
      Map<String, String> env,
      InputStream in,
      OutputStream out,
      PrintStream err,
      @Nullable ControlPlane control,
      AtomicReference<Progress> drawn) {
    this(env, in, out, err, control, drawn, ServerConnector.NETWORK);
  }

  /** Creates a context whose messages are for people. */
  public CliContext(
      Map<String, String> env,
      InputStream in,
      OutputStream out,
      PrintStream err,
      @Nullable ControlPlane control,
      AtomicReference<Progress> drawn,
      ServerConnector connector) {
    this(env, in, out, err, control, drawn, connector, null, false);
  }

  /** Returns a context that writes its messages as typed events. */
  public CliContext withEvents() {
    return new CliContext(
        env, in, out, err, control, drawn, connector, new ClientEvents(err), quiet);
  }

  /** Returns a context that leaves out routine remarks. */
  public CliContext quietly() {
    return new CliContext(env, in, out, err, control, drawn, connector, events, true);
  }

  /**
   * Replaces "gleaner" in a message's suggested commands with the name by which the program was
   * called.
   */
  public static String callable(String sentence, String program) {
    return COMMAND.matcher(sentence).replaceAll(Matcher.quoteReplacement(program + " "));
  }

  /** Returns the context of this process. */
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

  /**
   * Writes to standard output. Returns false if the reader has closed the pipe, as {@code head}
   * does, and throws on other errors.
   */
  public boolean print(byte[] bytes) {
    try {
      out.write(bytes);
      return true;
    } catch (IOException e) {
      throwUnlessReaderLeft(e);
      return false;
    }
  }

  /** Throws for a failed write to standard output, unless the reader has merely closed the pipe. */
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

  /** Returns standard output as a stream that ignores errors, for displays such as {@code top}. */
  public PrintStream lines() {
    return new PrintStream(out, true, StandardCharsets.UTF_8);
  }

  /** Returns the values that compose or an overlay has passed in the environment. */
  public JobValues jobValues() {
    return new JobValues(env);
  }

  @Override
  public FrontEnd frontEnd() {
    if (events != null) {
      return FrontEnd.PYTHON;
    }
    return jobValues().frontEnd();
  }

  /** Returns how advice is worded for the user of {@code gleaner fill}. */
  public FrontEnd frontEndOfFill() {
    return frontEnd() == FrontEnd.RUN ? FrontEnd.FILL : frontEnd();
  }

  /** Prints a message for the user on standard error. It is thread-safe. */
  @Override
  public void say(String sentence) {
    sayVerbatim(worded(sentence));
  }

  /** Returns a message whose suggested commands are written as this user has to type them. */
  public String worded(String sentence) {
    return frontEnd()
        .program(jobValues().overlayNamespace())
        .map(it -> JOB_COMMAND.matcher(sentence).replaceAll(Matcher.quoteReplacement(it + " ")))
        .orElseGet(() -> callable(sentence, PROGRAM));
  }

  @Override
  public void remark(String sentence) {
    if (!quiet) {
      say(sentence);
    }
  }

  /** Prints the summary of a Job, which is routine if all its items have succeeded. */
  public void summarize(JobSnapshot job, String sentence) {
    if (!quiet || job.view().phase() != Phase.COMPLETE || job.failed() > 0) {
      say(sentence);
    }
  }

  /** Prints a message like {@link #say}, but leaves any commands in it unchanged. */
  public void sayVerbatim(String sentence) {
    Progress line = drawn.get();
    if (events != null) {
      events.message(sentence);
    } else if (line == null) {
      err.println("gleaner: " + TerminalText.clean(sentence));
    } else {
      line.tell(sentence);
    }
  }

  /** Prints the error that ends the command. */
  public void sayError(String sentence) {
    if (events == null) {
      say(sentence);
    } else {
      events.error(callable(sentence, PROGRAM));
    }
  }

  @Override
  public void sayLoss(String sentence) {
    if (events == null) {
      say(sentence);
    } else {
      events.loss(sentence);
    }
  }

  /** Prints advice for a shell, such as the command for resuming. A client of events gets none. */
  public void sayToShell(String sentence) {
    if (events == null) {
      sayVerbatim(sentence);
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

  /**
   * Reports an error, with its stack trace if {@code verbose}, and returns the exit code for it.
   */
  public ExitCode tell(Exception error, boolean verbose) {
    if (verbose) {
      error.printStackTrace(err);
    }
    sayError(
        error instanceof GleanerException
            ? GleanerException.messageFor(frontEnd(), error)
            : "internal error: " + error + ". Run it with --verbose, and report what it shows.");
    return error instanceof StoppedException ? ExitCode.STOPPED : ExitCode.of(error);
  }
}
