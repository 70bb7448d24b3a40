package io.gleaner.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.failure.ExitCause;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class WorkerLineTest {
  private static final List<WorkerLine> LINES =
      List.of(
          new WorkerLine.Message("the disk is full"),
          new WorkerLine.Exit(ExitCause.MISSING_FILE),
          new WorkerLine.Image("lab1", "aa/bb"),
          new WorkerLine.Blocked("item 1 timed out after 1s"));

  @Test
  void eachKindIsReadAsItWasWritten() {
    assertThat(LINES).allSatisfy(it -> assertThat(WorkerLine.parse(it.line())).isEqualTo(it));
  }

  @Test
  void whatAnItemPrintsIsNoReport() {
    assertThat(LINES)
        .map(it -> WorkerLine.parse("[item 1] " + it.line()))
        .hasOnlyElementsOfType(WorkerLine.Other.class);
  }

  @Test
  void aReportedCauseCountsAndNotTheWordsOfTheMessage() {
    String lines = new WorkerLine.Exit(ExitCause.UNPREPARED).line() + "\na.sif does not exist";

    assertThat(WorkerLine.causeIn(lines)).isEqualTo(ExitCause.UNPREPARED);
  }

  @Test
  void aMessageWithoutAReportHasNoParticularCause() {
    assertThat(WorkerLine.causeIn("the command ./work does not exist")).isEqualTo(ExitCause.OTHER);
  }
}
