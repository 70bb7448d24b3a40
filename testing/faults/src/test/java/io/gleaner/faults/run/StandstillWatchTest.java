package io.gleaner.faults.run;

import static io.gleaner.faults.run.StandstillWatch.SILENCE_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.faults.check.Violation;
import io.gleaner.faults.run.StandstillWatch.End;
import io.gleaner.faults.run.StandstillWatch.Status;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StandstillWatchTest {
  private static final Status SILENT = new Status(End.SUCCEEDED, "{\"standstill\":null}");

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SUCCEEDED | {"standstill":null}                                | reported no standstill
          SUCCEEDED | {"standstill":{"cause":"Unknown","message":"Hm."}} | knew no cause: Hm.
          HUNG      | ''                                                 | did not end
          """)
  void a_standstill_without_a_cause_is_a_violation(End end, String output, String lack) {
    StandstillWatch watch =
        new StandstillWatch(() -> 0, () -> false, () -> new Status(end, output));

    assertThat(after(SILENCE_MILLIS - 1, watch)).isEmpty();
    assertThat(after(SILENCE_MILLIS, watch))
        .containsExactly(
            new Violation(
                "A Job that stands still says why",
                "no item had run for 65 s, and gleaner status " + lack));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SUCCEEDED | {"standstill":{"cause":"NoWorker","message":"Start one."}}
          FAILED    | ''
          """)
  void a_known_cause_or_an_error_is_enough(End end, String output) {
    StandstillWatch watch =
        new StandstillWatch(() -> 0, () -> false, () -> new Status(end, output));

    assertThat(after(SILENCE_MILLIS, watch)).isEmpty();
  }

  @Test
  void a_job_that_has_ended_needs_no_cause() {
    assertThat(after(SILENCE_MILLIS, new StandstillWatch(() -> 0, () -> true, () -> SILENT)))
        .isEmpty();
  }

  @Test
  void a_job_that_moves_while_status_runs_needs_no_cause() {
    AtomicLong progress = new AtomicLong();
    StandstillWatch watch =
        new StandstillWatch(
            progress::get,
            () -> false,
            () -> {
              progress.set(SILENCE_MILLIS);
              return SILENT;
            });

    assertThat(after(SILENCE_MILLIS, watch)).isEmpty();
  }

  private static List<Violation> after(long millis, StandstillWatch watch) {
    watch.check(millis);
    return watch.violations();
  }
}
