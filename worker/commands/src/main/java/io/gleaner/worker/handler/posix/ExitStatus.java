package io.gleaner.worker.handler.posix;

import com.sun.jna.Platform;
import io.gleaner.report.ReleasedTexts;
import java.util.List;

/**
 * How a process ended. {@code signal} is the signal that killed it, or 0 if it exited normally with
 * {@code code}.
 */
public record ExitStatus(int code, int signal) {
  private static final int SIGNAL_BASE = 128;
  private static final int MAX_SIGNAL = 64;
  private static final List<String> LINUX_SIGNALS =
      List.of(
          "", "HUP", "INT", "QUIT", "ILL", "TRAP", "ABRT", "BUS", "FPE", "KILL", "USR1", "SEGV",
          "USR2", "PIPE", "ALRM", "TERM", "STKFLT", "CHLD", "CONT", "STOP", "TSTP", "TTIN", "TTOU",
          "URG", "XCPU", "XFSZ", "VTALRM", "PROF", "WINCH", "IO", "PWR", "SYS");

  /** Decodes a status word from waitpid(2). */
  static ExitStatus of(int status) {
    int signal = status & 0x7f;
    return new ExitStatus(signal == 0 ? status >> 8 & 0xff : 0, signal);
  }

  /**
   * Returns the exit code as a shell reports it: the process's own code, or 128 plus the signal
   * number.
   */
  public int exitCode() {
    return signal == 0 ? code : SIGNAL_BASE + signal;
  }

  /**
   * Returns a phrase for messages, such as {@code exited with 3} or {@code killed by signal 9
   * (SIGKILL)}.
   */
  public String text() {
    if (signal == 0) {
      return "exited with " + code;
    }
    boolean named = Platform.isLinux() && signal < LINUX_SIGNALS.size();
    return ReleasedTexts.KILLED_BY_SIGNAL
        + " "
        + signal
        + (named ? " (SIG" + LINUX_SIGNALS.get(signal) + ")" : "");
  }

  /**
   * Returns whether a signal has ended the process, or a shell says so of the program that it ran.
   */
  public boolean showsSignal() {
    return exitCode() > SIGNAL_BASE && exitCode() <= SIGNAL_BASE + MAX_SIGNAL;
  }
}
