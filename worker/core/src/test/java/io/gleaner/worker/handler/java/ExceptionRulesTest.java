package io.gleaner.worker.handler.java;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import io.gleaner.ledger.AttemptOutcome.Kind;
import io.gleaner.retry.FailurePolicy;
import io.gleaner.worker.handler.AttemptFailure;
import io.gleaner.worker.handler.PermanentFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class ExceptionRulesTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final ExceptionRules rules =
      new ExceptionRules(FailurePolicy.NONE, List.of(SocketException.class), true);

  static Stream<Arguments> exceptions() {
    IOException away = new ConnectException("refused");
    Exception permanent = new PermanentFailure("no such order", away);
    Exception circular = new Exception();
    circular.initCause(new Exception(circular));
    Exception converted = new AttemptFailure(75, "busy", permanent, MINUTE);
    return Stream.of(
        argumentSet("a subclass waits", away, "", Kind.IGNORED, 5_000),
        argumentSet("a cause waits", new UncheckedIOException(away), "", Kind.IGNORED, 5_000),
        argumentSet("another type counts", new IOException(), "", Kind.FAILED, 0),
        argumentSet("circular causes count", circular, "", Kind.FAILED, 0),
        argumentSet("a pause needs no rule", asksForAPause(), "2=FailIndex", Kind.IGNORED, 60_000),
        argumentSet("no pause counts", new AttemptFailure(75, "busy"), "", Kind.FAILED, 0),
        argumentSet("a rule wins over a type", away, "1=Count", Kind.FAILED, 0),
        argumentSet(
            "a rule wins over a pause", asksForAPause(), "!2=FailIndex", Kind.FAILED, 60_000),
        argumentSet("a permanent failure wins", permanent, "1=Ignore", Kind.FAILED_FOR_GOOD, 0),
        argumentSet(
            "a wrapped one wins",
            new SocketException("away").initCause(permanent),
            "",
            Kind.FAILED_FOR_GOOD,
            0),
        argumentSet("it wins over a pause", converted, "", Kind.FAILED_FOR_GOOD, 0),
        argumentSet("a chosen code keeps its rule", converted, "75=Ignore", Kind.FAILED, 60_000));
  }

  @ParameterizedTest
  @MethodSource("exceptions")
  void decidesWhatAnExceptionMeans(Throwable thrown, String onExit, Kind kind, long pauseMillis) {
    ExceptionRules.Failure failure = rules.withJob(FailurePolicy.parse(onExit)).of(thrown);

    assertThat(failure.kind()).isEqualTo(kind);
    assertThat(failure.pauseMillis()).isEqualTo(pauseMillis);
  }

  @Test
  void aPauseNeedsARuleInAJobThatWasNotSubmitted() {
    assertThat(new ExceptionRules(FailurePolicy.NONE, List.of(), false).of(asksForAPause()).kind())
        .isEqualTo(Kind.FAILED);
  }

  private static Exception asksForAPause() {
    return new AttemptFailure(75, "busy", null, MINUTE);
  }
}
