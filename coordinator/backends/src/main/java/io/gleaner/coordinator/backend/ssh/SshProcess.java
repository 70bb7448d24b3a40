package io.gleaner.coordinator.backend.ssh;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gleaner.agent.HostAgent;
import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.process.CallerEnvironment;
import io.gleaner.process.OwnSession;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A running ssh client, and the lines that it exchanges with a host before the agent takes over.
 */
final class SshProcess {
  /**
   * Shields an ssh that stays at the terminal from its signals, so that workers can be stopped
   * gracefully after Ctrl-C. As the client of a ControlMaster, ssh handles even signals that were
   * ignored, so they are also blocked where {@code env} can do that.
   */
  private static final List<String> IGNORING_TERMINAL_SIGNALS =
      List.of(
          "/bin/sh",
          "-c",
          """
          trap '' INT QUIT HUP
          if env --block-signal=INT true 2>/dev/null; then set -- env --block-signal=INT,QUIT,HUP "$@"; fi
          exec "$@"
          """,
          "gleaner-ssh");

  private static final Pattern UNINFORMATIVE =
      Pattern.compile(
          "\\s*|(debug\\d:|Warning: Permanently added|Connection closed by UNKNOWN|kex_exchange_identification: Connection closed|Disconnected from|stdio forwarding failed|Killed by signal).*");

  /** Begins a report whose first paragraph explains the failure. The others are general advice. */
  private static final String LMOD_ERROR = "Lmod has detected the following error:";

  /**
   * Matches the message with which a host turns away a user who has authenticated, as
   * pam_slurm_adopt does. After it, ssh only says that the connection was closed.
   */
  static final Pattern ACCOUNT_REFUSED =
      Pattern.compile("^(Access denied( by pam_|: user )|Your account has expired)");

  private static final int MAX_LINE_BYTES = 16 * 1024;
  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(2);

  private final Process process;
  private final Thread errorReader =
      DaemonThreads.named("stderr of ssh").newThread(this::readErrors);
  private final Consumer<String> errorListener;
  private volatile String lastError = "";
  private volatile @Nullable Duration timedOutAfter;
  private String lastOutput = "";
  private CompletableFuture<Boolean> watch = new CompletableFuture<>();

  private SshProcess(Process process, Consumer<String> errorListener) {
    this.process = process;
    this.errorListener = errorListener;
  }

  /** Starts an ssh that asks no questions, in a session that Ctrl-C does not reach. */
  static SshProcess startDetached(List<String> command) throws HostFailure {
    return start(OwnSession.prefix(System.getenv()), command, line -> {});
  }

  /**
   * Starts an ssh that may ask questions at the terminal, and passes the lines of its standard
   * error to the listener until the login.
   */
  static SshProcess startAtTerminal(List<String> command, Consumer<String> errorListener)
      throws HostFailure {
    return start(IGNORING_TERMINAL_SIGNALS, command, errorListener);
  }

  private static SshProcess start(
      List<String> launcher, List<String> command, Consumer<String> errorListener)
      throws HostFailure {
    List<String> words = new ArrayList<>(launcher);
    words.addAll(command);
    ProcessBuilder builder = new ProcessBuilder(words);
    CallerEnvironment.restore(builder.environment());
    builder.environment().keySet().removeIf(Endpoints.VARIABLES::contains);
    try {
      SshProcess started = new SshProcess(builder.start(), errorListener);
      started.errorReader.start();
      return started;
    } catch (IOException e) {
      throw new HostFailure(
          HostFailure.Kind.UNREACHABLE, "ssh cannot be started: " + e.getMessage());
    }
  }

  InputStream input() {
    return process.getInputStream();
  }

  OutputStream output() {
    return process.getOutputStream();
  }

  /** Kills ssh after this time, unless this method or {@link #waitWithoutLimit} is called again. */
  void expectProgressWithin(Duration limit) {
    waitWithoutLimit();
    watch =
        new CompletableFuture<Boolean>()
            .completeOnTimeout(true, limit.toMillis(), TimeUnit.MILLISECONDS);
    var _ =
        watch.thenAccept(late -> {
          if (late) {
            timedOutAfter = limit;
            kill();
          }
        });
  }

  void waitWithoutLimit() {
    watch.complete(false);
  }

  /**
   * Returns the next line from Gleaner's side of the host, without its mark, or nothing if ssh has
   * ended. Whatever else the host prints, as from .bashrc, is skipped.
   */
  Optional<String> nextMessage() {
    for (String line = readLine(input()); line != null; line = readLine(input())) {
      int mark = line.indexOf(HostAgent.MARK + " ");
      if (mark >= 0) {
        lastOutput = "";
        return Optional.of(line.substring(mark + HostAgent.MARK.length() + 1));
      }
      // A host may have redirected its standard error to its standard output.
      if (!line.isBlank() && !line.contains(HostAgent.STEP_MARK)) {
        lastOutput = line.strip();
      }
    }
    return Optional.empty();
  }

  /** Sends bytes to the host. If ssh has ended, the next read tells. */
  void send(byte[] bytes) {
    try {
      output().write(bytes);
      output().flush();
    } catch (IOException e) {
      // The host's last words, which are still to be read, explain more than a broken pipe.
    }
  }

  /** Waits briefly for ssh to exit, kills it if it does not, and returns how it ended. */
  End end() {
    waitWithoutLimit();
    boolean exited = awaitExit();
    kill();
    // A ControlMaster that has gone into the background may keep standard error open.
    Background.join(errorReader, Duration.ofMillis(300));
    Duration limit = timedOutAfter;
    if (limit != null) {
      return new End(End.SSH_ERROR, "no answer for %s s".formatted(limit.toSeconds()));
    }
    return new End(
        exited ? process.exitValue() : End.SSH_ERROR, lastError.isEmpty() ? lastOutput : lastError);
  }

  /** Ends ssh, and returns the failure of the connection or else of this remote program. */
  HostFailure failure(String program) {
    End end = end();
    return end.isConnectionError()
        ? new HostFailure(HostFailure.Kind.UNREACHABLE, end.reason())
        : new HostFailure(HostFailure.Kind.UNFIT, end.reason(program));
  }

  /** Waits briefly for ssh to exit, and returns whether it has. */
  boolean awaitExit() {
    return process
        .onExit()
        .thenApply(ended -> true)
        .completeOnTimeout(false, EXIT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  /** Ends ssh and its proxy command. SIGTERM lets ssh restore the terminal during a prompt. */
  void kill() {
    if (process.isAlive()) {
      List<ProcessHandle> proxies = process.descendants().toList();
      process.toHandle().destroy();
      proxies.forEach(ProcessHandle::destroy);
    }
  }

  private void readErrors() {
    InputStream errors = process.getErrorStream();
    boolean loggedIn = false;
    boolean explained = false;
    for (String line = readLine(errors); line != null; line = readLine(errors)) {
      String text = line.strip();
      if (text.endsWith(HostAgent.STEP_MARK)) {
        loggedIn = true;
        explained = false;
        lastError = "";
      } else if (loggedIn && text.contains(LMOD_ERROR)) {
        explained = true;
        lastError = readParagraph(text, errors);
      } else if (!explained && !UNINFORMATIVE.matcher(text).matches()) {
        lastError = text;
        explained = !loggedIn && ACCOUNT_REFUSED.matcher(text).find();
        if (!loggedIn) {
          errorListener.accept(text);
        }
      }
    }
  }

  private static String readParagraph(String firstLine, InputStream in) {
    StringBuilder paragraph = new StringBuilder(firstLine);
    for (String line = readLine(in); line != null && !line.isBlank(); line = readLine(in)) {
      paragraph.append(' ').append(line.strip());
    }
    return paragraph.toString();
  }

  /** Reads a line and not a byte more. Returns null at the end, and cuts off a very long line. */
  static @Nullable String readLine(InputStream in) {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    try {
      for (int next = in.read(); next >= 0; next = in.read()) {
        if (next == '\n') {
          return line.toString(UTF_8);
        } else if (line.size() < MAX_LINE_BYTES) {
          line.write(next);
        }
      }
    } catch (IOException e) {
      // The pipe was closed because ssh has exited.
    }
    return line.size() == 0 ? null : line.toString(UTF_8);
  }

  /**
   * How ssh ended.
   *
   * @param lastWords the last line that ssh or the host printed, or empty
   */
  record End(int exitCode, String lastWords) {
    /** The exit code for errors of ssh itself. Any other is that of the remote command. */
    static final int SSH_ERROR = 255;

    private static final int SIGNALS_FROM = 128;

    /** Returns whether the connection failed or was killed, as opposed to the remote command. */
    boolean isConnectionError() {
      return exitCode > SIGNALS_FROM;
    }

    /** Returns a clause that says why the connection has ended. */
    String reason() {
      return lastWords.isEmpty() ? "the connection was closed" : lastWords.replaceFirst("\\.$", "");
    }

    /** Returns a clause that says that this remote program has ended, and how. */
    String reason(String program) {
      return "%s ended with exit code %s%s"
          .formatted(program, exitCode, lastWords.isEmpty() ? "" : ": " + lastWords);
    }
  }
}
