package io.gleaner.coordinator.controller.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class JobStatusTest {
  @ParameterizedTest(name = "{1}")
  @MethodSource
  void completions(JobSpec spec, String expected) {
    assertThat(JobStatus.NEW.completions(spec.completions(), spec.parallelism()))
        .isEqualTo(expected);
  }

  static Stream<Arguments> completions() {
    return Stream.of(
        Arguments.of(new JobSpecBuilder().completions(8).parallelism(2).build(), "0/8"),
        Arguments.of(JobSpec.workQueue(4), "0/1 of 4"),
        Arguments.of(JobSpec.workQueue(1), "0/1"),
        Arguments.of(JobSpec.workQueue(0), "0/1"));
  }

  @Test
  void theStatusIsTheWordThatSaysMost() {
    JobSpec spec = new JobSpecBuilder().parallelism(2).completions(2).backoffLimit(0).build();
    Course course = Course.graceful(spec);
    assertThat(course.status().word(false)).isEqualTo("Running");
    assertThat(course.status().word(true)).isEqualTo("Terminating");
    course.spec(spec.withSuspend(true));
    assertThat(course.status().word(false)).isEqualTo("Suspended");
    course.spec(spec).end(1, 1);
    assertThat(course.status().word(false)).isEqualTo("FailureTarget");
    course.stoppedEndWith(143);
    assertThat(course.status().word(true)).isEqualTo("Failed");
    Course waiting = Course.graceful(spec).stopOldest();
    assertThat(waiting.status().word(false)).isEqualTo("FailureTarget");
    Course done = Course.graceful(JobSpec.workQueue(2)).end(1, 0);
    done.spec(JobSpec.workQueue(2).withSuspend(true));
    assertThat(done.status().word(false)).isEqualTo("SuccessCriteriaMet");
    done.stoppedEndWith(75);
    assertThat(done.status().word(false)).isEqualTo("Complete");
  }
}
