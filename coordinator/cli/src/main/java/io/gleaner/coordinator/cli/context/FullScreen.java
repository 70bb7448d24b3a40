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
 * The person's terminal as one screen, whose keys are heard at once. However the program ends or is
 * paused, the terminal is left as it was.
 */
public final class FullScreen implements AutoCloseable {
  /** Another screen, no cursor, and no second line for one that is too long. */
  private static final String ENTER = "\u001b[?1049h\u001b[?25l\u001b[?7l";

  private static final String LEAVE = "\u001b[?7h\u001b[?25h\u001b[?1049l";
  private static final int ESCAPE = 0x1b;

  private final PrintStream out;
  private final FileInputStream keys = new FileInputStream("/dev/tty");
  private final String before = Terminal.stty("-g");
  private final Thread restoring = new Thread(this::leave, "restore-terminal");
  private Terminal.Window window = Terminal.window();
  private boolean here;

  /** Set by signals: the window has another size, or shows something else. */
  private volatile boolean changed = true;

  private FullScreen(PrintStream out) throws IOException {
    this.out = out;
  }

  /** Takes the terminal; throws if there is none. */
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
    // A read waits a tenth of a second: so long the rest of an escape sequence may take.
    String unused = Terminal.stty("-icanon", "-echo", "min", "0", "time", "1");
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
      String unused = Terminal.stty(before);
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

  /** Waits for a key until that comes, or the window changes; 0 for none. */
  public char key(StopSignal until) throws IOException {
    do {
      if (here && keys.available() > 0) {
        return read(keys);
      }
    } while (!changed && until.pause(Duration.ofMillis(50)));
    return 0;
  }

  /** The next key; 0 for one that sends an escape sequence, whose letters nobody has typed. */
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
