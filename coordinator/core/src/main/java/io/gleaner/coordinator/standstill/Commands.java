package io.gleaner.coordinator.standstill;

import io.gleaner.coordinator.job.session.MessagePositions;
import io.gleaner.failure.FrontEnd;
import java.util.List;
import java.util.stream.Collectors;

/** Words what a user can do to a Job, as a command line or as a call of a Java method. */
record Commands(String job, MessagePositions positions, FrontEnd frontEnd) {
  String resume() {
    return isJava() ? "call resume()" : "run: gleaner resume " + job;
  }

  String cancel() {
    return isJava() ? "call cancel()" : "run: gleaner cancel " + job;
  }

  /** Java counts items from 0, and the command line from 1. */
  String cancelItems(List<Long> indexes) {
    return isJava()
        ? indexes.stream()
            .map(String::valueOf)
            .collect(Collectors.joining(", ", "call cancelItems(", ")"))
        : indexes.stream()
            .map(index -> Long.toString(positions.positionOf(index) + 1))
            .collect(Collectors.joining(",", cancel() + " --item ", ""));
  }

  String collectResults() {
    return isJava()
        ? "call job(\"%s\").attach().results()".formatted(job)
        : "run: gleaner results %s --follow".formatted(job);
  }

  String limitOfResults() {
    return isJava() ? "maxWaitingResultBytes()" : "--max-waiting-results";
  }

  private boolean isJava() {
    return frontEnd == FrontEnd.JAVA;
  }
}
