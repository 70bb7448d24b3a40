package io.gleaner.faults.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.faults.process.Polling;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code gleaner top} and {@code run} in a real terminal: their keys, Ctrl-Z, and the
 * terminal's state afterwards.
 */
@Timeout(300)
class TopE2E {
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  private final String program =
      Path.of(System.getProperty("gleaner.program", "gleaner")).toAbsolutePath().toString();

  @TempDir private Path folder;

  @Test
  void aJobIsWatchedSuspendedAndLeftAndTheTerminalIsAsItWas() {
    try (PseudoTerminal terminal = open()) {
      terminal.type("seq 5000 | $PROGRAM run --job seen -p 2 -- sleep 0.2 >/dev/null 2>&1 &");
      terminal.type("stty rows 20 cols 90; until $PROGRAM status seen; do :; done");
      ended(terminal);
      terminal.type("$PROGRAM top seen");
      shown(
          terminal, "seen \\[.*WORKER +ITEM.*q quit   s suspend .interrupts \\d.   f finish first");
      terminal.press('f');
      shown(terminal, "suspended, .*s resume");
      terminal.press('s');
      shown(terminal, "s resume.*s suspend");
      terminal.control('z');
      ended(terminal);
      terminal.type("stty -a");
      shown(terminal, "Stopped.* icanon.* echo ");
      terminal.type("fg");
      shown(terminal, " echo .*q quit   s suspend");
      terminal.press('q');
      shown(terminal, "job seen has not ended");
      ended(terminal);
      assertThat(terminal.last().orElseThrow().codes()).containsExactly(0);
      terminal.type("$PROGRAM suspend seen; kill %1; wait");
      ended(terminal);
      // These commands must exit, because a lingering watcher would block the next run.
      terminal.type("$PROGRAM top seen");
      shown(terminal, "Job seen is not running now. To continue, run: ");
      ended(terminal);
      terminal.type("$PROGRAM results seen --follow >/dev/null");
      shown(terminal, "(Job seen is not running now.*){2}");
      ended(terminal);
    }
  }

  @Test
  void topShowsAnItemsLastLineAndOpensItsLog() {
    try (PseudoTerminal terminal = open()) {
      terminal.type(
          "$PROGRAM run --job loud --drain 0s --shell 'seq 4001 4003; sleep {}' ::: 300 >/dev/null 2>&1 &");
      terminal.type("stty rows 20 cols 90; until $PROGRAM status loud; do :; done");
      ended(terminal);
      terminal.type("$PROGRAM top loud");
      shown(terminal, "1 300 .*> 4003");
      terminal.press('l');
      shown(terminal, "which item");
      terminal.press('\n');
      shown(terminal, "attempt 1, started.*4002.*q back");
      terminal.press('q');
      shown(terminal, "4002.*q quit");
      terminal.press('q');
      ended(terminal);
      terminal.type("kill %1; wait");
      ended(terminal);
    }
  }

  @Test
  void aRunShowsTheSameBelowItsProgressAndCtrlZStillStopsIt() {
    try (PseudoTerminal terminal = open()) {
      terminal.type("$PROGRAM run -p 2 --max-attempts 1 --drain 0s -- sleep ::: 300 never");
      shown(terminal, "WORKER +ITEM.*FAILED +CAUSE");

      terminal.control('z');
      ended(terminal);
      terminal.type("fg");
      shown(terminal, "Stopped.*fg.*WORKER +ITEM");
      terminal.control('c');
      ended(terminal);
      shown(terminal, "interrupted; what is done is kept");
    }
  }

  @Test
  void ctrlCEndsTheScriptRoundARun() {
    try (PseudoTerminal terminal = open()) {
      terminal.type("bash -c '$PROGRAM run --drain 0s -- sleep ::: 300; touch next'");
      shown(terminal, "1 running");

      terminal.control('c');

      ended(terminal);
      assertThat(terminal.last().orElseThrow().codes()).containsExactly(130);
      assertThat(folder.resolve("next")).doesNotExist();
    }
  }

  private PseudoTerminal open() {
    return PseudoTerminal.open(
        folder, 0, Map.of("XDG_STATE_HOME", folder.toString(), "PROGRAM", program));
  }

  private static void ended(PseudoTerminal terminal) {
    Polling.require(PATIENCE, "the prompt", () -> terminal.last().orElseThrow().over());
  }

  /** Waits until the terminal's output so far contains a match of this pattern. */
  private static void shown(PseudoTerminal terminal, String sought) {
    Pattern pattern = Pattern.compile(sought, Pattern.DOTALL);
    Polling.require(PATIENCE, sought, () -> pattern.matcher(terminal.screen().since(0)).find());
  }
}
