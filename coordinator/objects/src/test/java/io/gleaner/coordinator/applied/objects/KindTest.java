package io.gleaner.coordinator.applied.objects;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.notation.KubernetesWord;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class KindTest {
  @Test
  void kindsAreNamedAsKubectlNamesThem() {
    assertThat(Kind.named("jobs")).contains(Kind.JOB);
    assertThat(Kind.named("Job")).contains(Kind.JOB);
    assertThat(Kind.named("job.batch")).contains(Kind.JOB);
    assertThat(Kind.named("cj")).contains(Kind.CRON_JOB);
    assertThat(Kind.named("workqueuejobs.gleaner.io")).contains(Kind.WORK_QUEUE_JOB);
    assertThat(Kind.named("pods")).contains(Kind.WORKER);
    assertThat(Kind.named("service")).isEmpty();
    assertThat(KubernetesWord.of(Kind.values(), "CronJob")).contains(Kind.CRON_JOB);
    assertThat(KubernetesWord.of(Kind.values(), "cronjob")).isEmpty();
    assertThat(new ObjectKey(Kind.CRON_JOB, "hello")).hasToString("cronjob.batch/hello");
  }
}
