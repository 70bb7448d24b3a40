package io.gleaner.faults.terminal;

import io.gleaner.faults.process.Polling;
import io.gleaner.faults.process.ProcFs;
import io.gleaner.faults.process.Signal;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * A pseudo-terminal with an interactive bash, provided by {@code script}. Foreground groups, job
 * control, Ctrl-C and closing the terminal therefore behave as they do for a real user.
 */
public final class PseudoTerminal implements AutoCloseable {
  /** The variable that gives all processes of a session the path of its folder. */
  private static final String SESSION = "GLEANER_SESSION";

  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String RC = "bashrc";

  private final Process holder;
  private final Path folder;
  private final Path marks;
  private final Screen screen = new Screen();
  private int typed;

  private PseudoTerminal(Process holder, Path folder, Path marks) {
    this.holder = holder;
    this.folder = folder;
    this.marks = marks;
  }

  /**
   * Opens a terminal in a session's folder and waits for its prompt.
   *
   * @param number the terminal's number in the session, which names the file in which its shell
   *     records commands
   */
  public static PseudoTerminal open(Path folder, int number, Map<String, String> variables) {
    Path marks = folder.resolve("marks-" + number);
    Path rc = folder.resolve(RC);
    try (InputStream script =
        Objects.requireNonNull(PseudoTerminal.class.getResourceAsStream(RC), RC)) {
      Files.write(rc, script.readAllBytes());
      ProcessBuilder builder =
          // A script's background process ignores SIGINT, and its children would inherit that.
          new ProcessBuilder(
                  "env",
                  "--default-signal",
                  "script",
                  "-q",
                  "-c",
                  "exec bash --noprofile --rcfile '" + rc + "' -i",
                  "/dev/null")
              .redirectErrorStream(true);
      builder.environment().putAll(variables);
      builder.environment().put("TERM", "xterm");
      builder.environment().put(SESSION, folder.toString());
      builder.environment().put("GLEANER_SESSION_MARKS", marks.toString());
      PseudoTerminal terminal = new PseudoTerminal(builder.start(), folder, marks);
      Thread thread =
          new Thread(
              () -> terminal.screen.watch(terminal.holder.getInputStream()), "reads a terminal");
      thread.setDaemon(true);
      thread.start();
      Polling.require(PATIENCE, "a prompt", () -> Files.exists(marks));
      return terminal;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot open a terminal", e);
    }
  }

  /** Types a line, and waits until the shell has started it. */
  public void type(String line) {
    typed++;
    send((line + "\r").getBytes(StandardCharsets.UTF_8));
    Polling.require(PATIENCE, "the shell takes '" + line + "'", () -> last().isPresent());
  }

  /** Presses a key without Enter, for a program that reads single keys. */
  public void press(char key) {
    send(new byte[] {(byte) key});
  }

  /** Presses Ctrl and a letter. */
  public void control(char letter) {
    send(new byte[] {(byte) (letter & 0x1f)});
  }

  /** Returns the last typed command, if the shell has started it. */
  public Optional<Marked> last() {
    List<Marked> all = Marked.all(marks);
    return all.size() < typed ? Optional.empty() : Optional.of(all.getLast());
  }

  /** Returns the terminal's output. */
  public Screen screen() {
    return screen;
  }

  /**
   * Returns the live processes that were started in this session's terminals, except for this
   * terminal's shell.
   */
  public List<Long> commands() {
    return ProcFs.withVariable(SESSION + "=" + folder).stream()
        .filter(pid -> pid != holder.pid() && ProcFs.parent(pid) != holder.pid())
        .toList();
  }

  /**
   * Closes the terminal. The kernel then sends SIGHUP to the shell and the foreground processes.
   */
  @Override
  public void close() {
    Signal.KILL.send(holder.pid());
    Polling.until(PATIENCE, () -> !holder.isAlive());
  }

  private void send(byte[] keys) {
    try {
      OutputStream keyboard = holder.getOutputStream();
      keyboard.write(keys);
      keyboard.flush();
    } catch (IOException e) {
      throw new UncheckedIOException("the terminal is gone", e);
    }
  }
}
