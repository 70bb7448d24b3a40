package io.gleaner.coordinator.job.session;

import static io.gleaner.queue.FullQueuePolicy.Action.MAKE_ROOM;
import static io.gleaner.queue.FullQueuePolicy.Action.WAIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.JobSnapshot.RegisteredWorker;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.Phase;
import io.gleaner.ledger.SoloWaiters;
import io.gleaner.ledger.WorkerInfo;
import io.gleaner.queue.FullQueuePolicy.Action;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class FillingPolicyTest {
  private static final long LEASE = MemoryServers.SPEC.leaseMillis();

  private final Job job = new Job();
  private final StopSignal stop = new StopSignal();
  private final FillingPolicy policy = new FillingPolicy(job::summary, stop);

  @Test
  void makesRoomOnceTheWorkersHaveBeenStuckForHalfALease() {
    assertThat(refusalAfter(0)).isEqualTo(WAIT);
    assertThat(refusalAfter(LEASE / 2)).isEqualTo(WAIT);
    assertThat(refusalAfter(1)).isEqualTo(MAKE_ROOM);
  }

  @Test
  void progressRestartsTheWait() {
    assertThat(refusalAfter(0)).isEqualTo(WAIT);
    job.done++;

    assertThat(refusalAfter(LEASE)).isEqualTo(WAIT);
    assertThat(refusalAfter(LEASE)).isEqualTo(MAKE_ROOM);
  }

  @Test
  void timeInWhichAnItemRanDoesNotCount() {
    job.running = List.of(1);
    assertThat(refusalAfter(0)).isEqualTo(WAIT);
    job.running = List.of(0);

    assertThat(refusalAfter(LEASE)).isEqualTo(WAIT);
  }

  @Test
  void aDeadWorkersLastHeartbeatIsIgnored() {
    job.runningAtDead = List.of(1);

    assertThat(refusalAfter(0)).isEqualTo(WAIT);
    assertThat(refusalAfter(LEASE)).isEqualTo(MAKE_ROOM);
  }

  @ParameterizedTest
  @MethodSource("jobsThatAreNotStuck")
  void keepsWaitingWhile(Consumer<Job> state) {
    state.accept(job);

    assertThat(refusalAfter(0)).isEqualTo(WAIT);
    assertThat(refusalAfter(100 * LEASE)).isEqualTo(WAIT);
  }

  static Stream<Named<Consumer<Job>>> jobsThatAreNotStuck() {
    return Stream.of(
        Named.of("one worker runs a long item", job -> job.running = List.of(0, 1)),
        Named.of("no worker is alive", job -> job.running = List.of()),
        Named.of("the workers hold nothing", job -> job.leased = 0),
        Named.of("the Job is sealed", job -> job.total = 500),
        Named.of("the Job has ended", job -> job.phase = Phase.FAILED));
  }

  @Test
  void aStopRequestEndsTheWait() {
    stop.request();

    assertThatThrownBy(policy::onRefusal).isInstanceOf(StoppedException.class);
  }

  private Action refusalAfter(long millis) {
    job.now += millis;
    return policy.onRefusal();
  }

  /** At first an unsealed Job whose two workers hold leases and run nothing. */
  static final class Job {
    long now = 1_000_000;
    long total = -1;
    long done;
    long leased = 8;
    Phase phase = Phase.ACTIVE;

    /** How many items each live worker runs. */
    List<Integer> running = List.of(0, 0);

    /** How many items each dead worker ran at its last heartbeat. */
    List<Integer> runningAtDead = List.of();

    JobSnapshot summary() {
      List<RegisteredWorker> workers = new ArrayList<>();
      running.forEach(items -> workers.add(worker(items, now)));
      runningAtDead.forEach(items -> workers.add(worker(items, now - LEASE)));
      JobView view = new JobView(phase, "", false, false, 1);
      return new JobSnapshot(
          "job",
          "uid",
          1,
          MemoryServers.SPEC,
          view,
          false,
          0,
          500,
          total,
          done,
          0,
          leased,
          0,
          0,
          0,
          0,
          0,
          "filler",
          now,
          workers,
          0,
          0,
          List.of(),
          -1,
          SoloWaiters.NONE);
    }

    private static RegisteredWorker worker(int running, long seenAt) {
      WorkerInfo info =
          new WorkerInfo("w", "host", 1, "running", 0, running, 4, Collections.emptySortedMap());
      return new RegisteredWorker(info, 0, seenAt);
    }
  }
}
