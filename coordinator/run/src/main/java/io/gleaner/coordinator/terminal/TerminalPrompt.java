package io.gleaner.coordinator.terminal;

import io.gleaner.process.ProcessStat;
import java.util.concurrent.Semaphore;

/**
 * The right to let another program, such as ssh, ask the user questions on the terminal. One holder
 * has it at a time, and the progress line stays away meanwhile.
 */
public final class TerminalPrompt implements AutoCloseable {
  private static final Semaphore TURN = new Semaphore(1, /* fair= */ true);

  private TerminalPrompt() {}

  /** Returns whether this process has a terminal from which its children may read. */
  public static boolean isPossible() {
    return ProcessStat.of(ProcessHandle.current().pid()).isPresent()
        ? Terminal.isInForeground()
        : Terminal.isStandardError();
  }

  /** Waits until no other prompt is open, and opens one. */
  public static TerminalPrompt open() throws InterruptedException {
    TURN.acquire();
    return new TerminalPrompt();
  }

  /** Returns whether a question may be on the screen. */
  public static boolean isOpen() {
    return TURN.availablePermits() == 0;
  }

  @Override
  public void close() {
    TURN.release();
  }
}
