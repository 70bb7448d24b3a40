package io.gleaner.coordinator.backend.kubernetes.client.pool;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.gleaner.coordinator.backend.kubernetes.client.status.PodState;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A main Job of two pods, with a backoffLimit of 0. */
class PodReplacementsTest {
  private static final int KILLED = 137;

  private final FakeJobs jobs = new FakeJobs();
  private final List<String> notices = new ArrayList<>();
  private final List<PodState> pods = new ArrayList<>();
  private final PodReplacements replacements =
      new PodReplacements(jobs, "main", 2, Notices.to(notices::add));

  @Test
  void anExcusedPodMovesToANewJobEachTimeAndUsesUpNoLimit() {
    end("main", KILLED, true);
    end("r1", KILLED, true);
    end("r2", KILLED, true);

    assertThat(jobs.replacements).containsExactly("r3");
    assertThat(jobs.parallelism).isEqualTo(1);
    assertThat(jobs.backoffLimit).as("the main Job has seen one failure").isEqualTo(1);
    assertThat(notices).isEmpty();
  }

  @Test
  void underKueueAnExcusedPodUsesUpNoLimitAndTheParallelismStays() {
    jobs.queued = true;

    end("main", KILLED, true);

    assertThat(jobs.replacements).isEmpty();
    assertThat(jobs.parallelism).isEqualTo(2);
    assertThat(jobs.backoffLimit).isEqualTo(1);
  }

  @Test
  void aReplacementThatFailsWithoutItemsCountsAndReturnsItsPlace() {
    end("main", KILLED, true);
    end("r1", 1, false);

    assertThat(jobs.replacements).isEmpty();
    assertThat(jobs.parallelism).isEqualTo(2);
    assertThat(jobs.backoffLimit).isZero();
    assertThat(notices).singleElement().asString().startsWith("waiting for the cluster");
  }

  @Test
  void aDeathThatCountsLaterLowersTheLimitUntilItIsExceeded() {
    end("main", KILLED, true);
    end("r1", KILLED, true);

    replacements.countExcused("pod-0");
    assertThat(jobs.backoffLimit).isZero();
    assertThat(replacements.isLimitExceeded()).isFalse();
    replacements.countExcused("pod-1");
    assertThat(replacements.isLimitExceeded()).isTrue();
  }

  @Test
  void aMainJobThatFailedBeforeTheExcuseMustBeCreatedAgain() {
    jobs.failed = true;
    pods.add(pod("main", KILLED));
    assertThat(replacements.reconcile(pods)).isTrue();
    assertThat(replacements.isUndecided(pods)).isTrue();

    replacements.judged("pod-0", true);

    assertThat(replacements.reconcile(pods)).isFalse();
  }

  @Test
  void ifNoJobMayBeCreatedTheMainJobKeepsThePlace() {
    jobs.refusing = true;
    end("main", KILLED, true);

    assertThat(jobs.parallelism).isEqualTo(2);
    assertThat(jobs.backoffLimit).isEqualTo(1);
    assertThat(notices.get(0)).isEqualTo("pod pod-0 cannot be replaced at once: Quota exceeded.");
  }

  @Test
  void theNextLauncherAdoptsReplacementsAndWithdrawsThemToSuspend() {
    end("main", KILLED, true);
    PodReplacements next = new PodReplacements(jobs, "main", 2, Notices.to(notices::add));

    next.adopt();
    assertThat(jobs.parallelism).isEqualTo(1);
    next.withdraw();

    assertThat(jobs.replacements).isEmpty();
    assertThat(jobs.parallelism).isEqualTo(2);
  }

  private void end(String job, int exitCode, boolean excused) {
    PodState pod = pod(job, exitCode);
    pods.add(pod);
    replacements.judged(pod.name(), excused);
    assertThat(replacements.reconcile(pods)).isTrue();
    assertThat(replacements.isUndecided(pods)).isFalse();
  }

  private PodState pod(String job, int exitCode) {
    return new PodState(
        new PodBuilder()
            .withNewMetadata()
            .withName("pod-" + pods.size())
            .addToLabels("job-name", job)
            .endMetadata()
            .withNewSpec()
            .addNewContainer()
            .withName("worker")
            .endContainer()
            .endSpec()
            .withNewStatus()
            .addNewContainerStatus()
            .withName("worker")
            .withNewState()
            .withNewTerminated()
            .withExitCode(exitCode)
            .endTerminated()
            .endState()
            .endContainerStatus()
            .endStatus()
            .build());
  }

  private static final class FakeJobs implements PodReplacements.Jobs {
    final List<String> replacements = new ArrayList<>();
    int parallelism = 2;
    int backoffLimit;
    boolean failed;
    boolean refusing;
    boolean queued;
    private int created;

    @Override
    public Optional<Job> resize(int wanted, int backoffLimitChange) {
      parallelism = wanted;
      backoffLimit += backoffLimitChange;
      return Optional.of(
          new JobBuilder()
              .withNewSpec()
              .withBackoffLimit(backoffLimit)
              .endSpec()
              .withNewStatus()
              .addNewCondition()
              .withType("FailureTarget")
              .withStatus(failed ? "True" : "False")
              .withReason(PodReplacements.BACKOFF_LIMIT_EXCEEDED)
              .endCondition()
              .endStatus()
              .build());
    }

    @Override
    public String createReplacement(Job main) {
      if (refusing) {
        throw GleanerException.permanent("Quota exceeded.");
      }
      replacements.add("r" + ++created);
      return "r" + created;
    }

    @Override
    public void deleteReplacement(String name) {
      replacements.remove(name);
    }

    @Override
    public boolean isQueued() {
      return queued;
    }

    @Override
    public List<String> listReplacements() {
      return List.copyOf(replacements);
    }
  }
}
