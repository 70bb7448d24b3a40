package io.gleaner.coordinator.cli.context;

import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.terminal.Terminal;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;

/**
 * Puts the terminal into full-screen mode, in which keys are read without Enter. The terminal is
 * restored however the program ends or is paused.
 */
public final class FullScreen implements AutoCloseable {
  /** Switches to the alternate screen, hides the cursor and turns off line wrapping. */
  private static final String ENTER = "\u001b[?1049h\u001b[?25l\u001b[?7l";

  private static final String LEAVE = "\u001b[?7h\u001b[?25h\u001b[?1049l";
  private static final int ESCAPE = 0x1b;

  private final PrintStream out;
  private final FileInputStream keys = new FileInputStream("/dev/tty");
  private final String before = Terminal.stty("-g");
  private final Thread restoring = new Thread(this::leave, "restore-terminal");
  private Terminal.Window window = Terminal.window();
  private boolean here;

  /** Set by signal handlers when the screen must be redrawn, as after a resize. */
  private volatile boolean changed = true;

  private FullScreen(PrintStream out) throws IOException {
    this.out = out;
  }

  /** Enters full-screen mode. Throws if there is no terminal. */
  public static FullScreen open(PrintStream out) throws IOException {
    FullScreen screen = new FullScreen(out);
    Runtime.getRuntime().addShutdownHook(screen.restoring);
    Interruption.onSignal("WINCH", () -> screen.changed = true);
    Interruption.exitAtCtrlC(screen::leave);
    Interruption.aroundCtrlZ(screen::leave, screen::enter);
    screen.enter();
    return screen;
  }

  private synchronized void enter() {
    // A read times out after a tenth of a second, which is enough for the rest of an escape
    // sequence.
    Terminal.stty("-icanon", "-echo", "min", "0", "time", "1");
    out.print(ENTER);
    out.flush();
    here = true;
    changed = true;
  }

  private synchronized void leave() {
    if (here) {
      here = false;
      out.print(LEAVE);
      out.flush();
      Terminal.stty(before);
    }
  }

  public Terminal.Window window() {
    if (changed) {
      changed = false;
      window = Terminal.window();
    }
    return window;
  }

  public synchronized void draw(List<String> lines) {
    if (here) {
      out.print("\u001b[H\u001b[K" + String.join("\r\n\u001b[K", lines) + "\u001b[J");
      out.flush();
    }
  }

  /** Returns the next key, or 0 if the signal comes or the window changes first. */
  public char key(StopSignal until) throws IOException {
    do {
      if (here && keys.available() > 0) {
        return read(keys);
      }
    } while (!changed && until.pause(Duration.ofMillis(50)));
    return 0;
  }

  /**
   * Reads one key. Returns 0 for an escape sequence, so that its letters are not taken for keys.
   */
  static char read(InputStream keys) throws IOException {
    int key = keys.read();
    if (key != ESCAPE) {
      return (char) Math.max(0, key);
    }
    while (key == ESCAPE) {
      key = keys.read();
    }
    if (key == '[' || key == 'O') {
      // ECMA-48: parameters, then one final byte.
      do {
        key = keys.read();
      } while (key >= ' ' && key < '@');
    }
    return 0;
  }

  @Override
  public void close() throws IOException {
    leave();
    Runtime.getRuntime().removeShutdownHook(restoring);
    keys.close();
  }
}
