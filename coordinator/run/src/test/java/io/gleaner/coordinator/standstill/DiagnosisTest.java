package io.gleaner.coordinator.standstill;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.LedgerCalls;
import io.gleaner.coordinator.job.session.MemoryServers;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.ClaimOutcome;
import io.gleaner.ledger.Commit;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.PauseReport;
import io.gleaner.ledger.PlaceInLine;
import io.gleaner.ledger.Samples;
import io.gleaner.ledger.Specs;
import io.gleaner.ledger.SubmissionTraffic;
import io.gleaner.ledger.WaitingWorker;
import io.gleaner.ledger.WorkerInfo;
import io.gleaner.ledger.WorkerReport;
import io.gleaner.ledger.WriteConditions;
import io.gleaner.queue.QueueAdmin;
import io.gleaner.retry.RetryPolicy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Checks what is said and when, on a ledger in memory whose clock the test moves. */
@NullMarked
class DiagnosisTest {
  private static final long HOUR = 3_600_000;

  private final MemoryServers servers = new MemoryServers();
  private final LedgerCalls ledger = servers.connect();
  private final FactReader reader = new FactReader(ledger, this::lookAtQueue, job -> "");
  private final Observation observation = new Observation();
  private final Announcements announcements = new Announcements();
  private final List<LedgerRequest.Held> held = new ArrayList<>();
  private QueueState queue = new QueueState.Counted(new QueueAdmin.Depth(3, 0, 0));
  private int looksAtQueue;
  private @Nullable WorkerInfo worker;
  private long watchedMillis;

  @AfterEach
  void close() {
    ledger.close();
  }

  @Test
  void aMissingWorkerIsNamedAtOnceAndAnnouncedWithinThirtySeconds() {
    fill(MemoryServers.SPEC);
    tell(new WorkerReport(WorkerReport.Kind.MISCONFIGURED, "box", "no such command"));

    assertThat(causeNow()).contains(Cause.NO_WORKER);
    assertThat(watch(30))
        .singleElement()
        .asString()
        .contains("no worker is running", "on box, said: no such command.");
  }

  @Test
  void aSubmittedJobLacksNoWorkerForAsLongAsItHasAPlaceInALine() {
    submit();
    assertThat(causeNow()).contains(Cause.NO_WORKER);

    PlaceInLine.keep(servers.server.streams(), servers.server.nowMillis() + 100_000);
    assertThat(watch(99)).isEmpty();
    assertThat(causeNow()).isEmpty();

    assertThat(watch(30)).singleElement().asString().contains("no worker is running");
  }

  @Test
  void aPlaceInALineHidesNoFaultOfTheQueue() {
    submit();
    PlaceInLine.keep(servers.server.streams(), servers.server.nowMillis() + HOUR);
    servers.server.advance(60_000);

    queue = new QueueState.Unreachable("The queue does not answer.");
    assertThat(causeNow()).contains(Cause.BROKER_UNREACHABLE);
    queue = new QueueState.Deleted("The queue is gone.");
    assertThat(causeNow()).contains(Cause.ITEMS_MISSING);
  }

  @Test
  void anEndIsAStandstillIfItsCallbackHasNoWorkerOrDoesNotReturn() {
    submit();
    ledger.send(new LedgerRequest.Fail(0, "Cancelled"));
    assertThat(watch(60)).isEmpty();

    ledger.send(new LedgerRequest.OfferCallback(0));
    assertThat(causeNow()).isEmpty();
    assertThat(watch(40)).singleElement().asString().contains("no running worker");

    ledger.send(new LedgerRequest.ClaimEnd(1, "replica", HOUR, /* hasCallback= */ true));
    assertThat(causeNow()).isEmpty();
    servers.server.advance(61_000);
    assertThat(causeNow()).contains(Cause.END_UNHANDLED);

    ledger.send(new LedgerRequest.EndHandled(1));
    assertThat(causeNow()).isEmpty();
  }

  @Test
  void aWorkerThatCannotJoinIsQuoted() {
    fill(MemoryServers.SPEC);
    new WaitingWorker("box", "The broker refuses", servers.server.nowMillis())
        .storeIn(servers.server.streams());

    assertThat(watch(25)).singleElement().asString().contains("box reports: The broker refuses.");
  }

  @Test
  void aFullRedisIsAnnouncedWithinThirtySecondsAlthoughTheLastHeartbeatShowsAnItem() {
    fill(MemoryServers.SPEC);
    run(0);
    worker = null;
    servers.server.report(new WriteConditions(true, 2_048, 1_024, "", 0, 0, 0));

    assertThat(causeNow()).contains(Cause.LEDGER_FULL);
    assertThat(watch(30)).singleElement().asString().contains("uses 2.0 KiB", "Raise maxmemory");
  }

  @Test
  void purgedItemsAreAnnouncedWithinAMinuteButNotWhileADeliveryMayBeUnderWay() {
    fill(MemoryServers.SPEC);
    join(WorkerInfo.IDLE, 0);
    queue = new QueueState.Counted(new QueueAdmin.Depth(0, 0, 0));

    assertThat(watch(29)).isEmpty();
    assertThat(watch(31))
        .singleElement()
        .asString()
        .contains("3 unfinished items that are neither in the queue nor with a worker");
  }

  @Test
  void itemsThatThePolicyHasDroppedAreNamedAtOnce() {
    fill(MemoryServers.SPEC);
    servers.server.advance(3_000);
    queue = new QueueState.Counted(new QueueAdmin.Depth(0, 3, 0));

    assertThat(causeNow()).contains(Cause.ITEMS_MISSING);
  }

  @Test
  void aStandstillWithoutAKnownCauseIsAnnouncedAfterAMinuteWithItsFacts() {
    fill(MemoryServers.SPEC);
    join(WorkerInfo.IDLE, 0);

    assertThat(watch(59)).isEmpty();
    assertThat(watch(3))
        .singleElement()
        .asString()
        .contains("no cause is known: 1 worker idle, 0 leases, 3 messages ready in the queue");
    assertThat(causeNow()).contains(Cause.UNKNOWN);
  }

  @Test
  void aDeletedQueueGetsItsRemedyAlthoughTheWorkersReportAnError() {
    fill(MemoryServers.SPEC);
    ledger.send(new LedgerRequest.Register(Samples.worker("w").withError("404")));
    queue = new QueueState.Deleted("The queue is not there.");

    assertThat(watch(14)).singleElement().asString().contains("has been deleted", "--missing");
  }

  @Test
  void aRedisThatIsNearlyFullIsTheCauseOnlyIfNothingRuns() {
    fill(MemoryServers.SPEC);
    servers.server.report(new WriteConditions(true, 1_000, 1_024, "", 0, 0, 0));
    run(0);
    assertThat(causeNow()).isEmpty();

    join("working", 0);
    assertThat(watch(25)).singleElement().asString().contains("Redis is out of memory");
  }

  @Test
  void refusedWritesAreTheCauseAlthoughRedisIsBelowItsLimitAndAnItemSeemsToRun() {
    fill(MemoryServers.SPEC);
    run(0);
    servers.server.report(new WriteConditions(false, 900, 1_024, "", 0, 0, 7));
    assertThat(watch(30)).as("earlier refusals").isEmpty();

    List<String> said = new ArrayList<>();
    for (int refused = 8; refused < 28; refused++) {
      servers.server.report(new WriteConditions(false, 900, 1_024, "", 0, 0, refused));
      said.addAll(watch(1));
    }
    assertThat(said).singleElement().asString().contains("Redis is out of memory");
  }

  @Test
  void aLongItemIsNoStandstillAndCostsNoLookAtTheQueue() {
    fill(MemoryServers.SPEC);
    run(0);

    assertThat(watch(600)).isEmpty();
    assertThat(causeNow()).isEmpty();
    assertThat(looksAtQueue).isZero();
  }

  @Test
  void anItemThatHasStartedSinceTheLastHeartbeatCountsAsRunning() {
    fill(MemoryServers.SPEC);
    join(WorkerInfo.IDLE, 0);
    claim(0);
    servers.server.advance(4_000);
    queue = new QueueState.Unreachable("The broker is away.");

    assertThat(causeNow()).isEmpty();
  }

  @Test
  void aRetryDelayIsNoStandstillEvenWithoutAccessToTheBroker() {
    fill(Specs.of("{}", 15_000, new RetryPolicy(3, HOUR, HOUR), -1, -1, -1, -1, false));
    join("working", 0);
    ledger.send(new LedgerRequest.Exchange("w", List.of(Samples.failed(claim(0), 1)), List.of()));
    queue = new QueueState.Unreachable("The broker is away.");

    assertThat(watch(1_500)).isEmpty();
    assertThat(causeNow()).isEmpty();
    assertThat(watch(2_200)).first().asString().contains("cannot be reached from here");
  }

  @Test
  void aLowRateIsNoStandstill() {
    fill(MemoryServers.SPEC.withStepMicros(HOUR * 1_000));
    join("working", 0);
    ledger.send(new LedgerRequest.Exchange("w", List.of(Samples.commit(claim(0))), List.of()));

    assertThat(watch(3_590)).isEmpty();
    assertThat(causeNow()).isEmpty();
  }

  @Test
  void aPauseQuotesItsItemAndLaterSaysHowToEndIt() {
    fill(MemoryServers.SPEC);
    PauseReport report = new PauseReport(6, 5_000, "item 7", "exited with 75", "HTTP 429");
    Explanations say = new Explanations(ledger.reading().summary().orElseThrow());

    assertThat(say.paused(Optional.of(report), 0).message())
        .isEqualTo("item 7 has paused the Job for 5 s: exited with 75: HTTP 429");
    assertThat(say.paused(Optional.of(report), 60_000).message())
        .contains("Nothing has succeeded for at least 1 min", "gleaner cancel memory", "--item 7");
    assertThat(say.paused(Optional.empty(), 0).message()).startsWith("an item has paused the Job");
  }

  @Test
  void itemsThatWaitAloneAreReportedOnlyAfterAWholeWaitWithoutASuccess() {
    fill(MemoryServers.SPEC);
    join("working", 0);
    for (int good = 1; good <= 2; good++) {
      askToWait(0);
      servers.server.advance(60_000);
      join("working", 0);
      commit(Samples.commit(claim(good)));
    }
    askToWait(0);
    assertThat(causeNow()).isEmpty();

    servers.server.advance(60_000);
    askToWait(0);
    assertThat(causeNow()).contains(Cause.ITEMS_WAITING);
  }

  @Test
  void aPauseByTheLastItemLeadsWithGivingUpThatItem() {
    fill(MemoryServers.SPEC);
    join("working", 0);
    commit(Samples.commit(claim(0)));
    commit(Samples.commit(claim(1)));
    askToWait(2);
    servers.server.advance(60_000);
    askToWait(2);
    PauseReport report = new PauseReport(2, 5_000, "item 3", "exited with 75", "");
    Explanations say = new Explanations(ledger.reading().summary().orElseThrow());

    assertThat(say.paused(Optional.of(report), 60_000).message())
        .contains(". To give up that item, run: gleaner cancel memory --item 3");
  }

  @Test
  void aLateBadItemDoesNotHideThoseThatWaitAlone() {
    fill(MemoryServers.SPEC, 4);
    join("working", 0);
    for (int good = 1; good <= 2; good++) {
      askToWait(0);
      servers.server.advance(60_000);
      join("working", 0);
      commit(Samples.commit(claim(good)));
    }
    for (long index : List.of(0L, 3L, 0L, 3L)) {
      servers.server.advance(60_000);
      askToWait(index);
    }
    Explanations say = new Explanations(ledger.reading().summary().orElseThrow());

    assertThat(causeNow()).contains(Cause.ITEMS_WAITING);
    assertThat(say.itemsWaiting(Optional.empty()).message())
        .startsWith("all remaining items")
        .endsWith("gleaner cancel memory --item 1");
  }

  @Test
  void anOutageIsNamedBetweenPausesAndNoGoodItemIsToBeCancelled() {
    fill(MemoryServers.SPEC);
    join("working", 0);
    commit(Samples.commit(claim(0)));
    for (long index : List.of(1L, 2L, 1L, 2L)) {
      askToWait(index);
      servers.server.advance(60_000);
    }
    join("working", 0);
    PauseReport report = new PauseReport(2, 100, "item 3", "exited with 75", "");
    Explanations say = new Explanations(ledger.reading().summary().orElseThrow());

    assertThat(causeNow()).contains(Cause.PAUSED);
    assertThat(say.paused(Optional.of(report), 60_000).message())
        .contains("for 100 ms", "continues by itself")
        .doesNotContain("To give up that item");
  }

  @Test
  void waitingRetriesAreAStandstillOnlyIfTheyLeaveNoRoomForOtherItems() {
    RetryPolicy slow = new RetryPolicy(3, 600_000, 600_000);
    fill(Specs.of(MemoryServers.SPEC.parameters(), 15_000, slow, -1, -1, -1, -1, false));
    join("working", 0);
    commit(Samples.failed(claim(0), 1, AttemptOutcome.Kind.FAILED));
    servers.server.advance(10_000);
    join("working", 0);
    assertThat(causeNow()).isEmpty();

    join(WorkerInfo.FULL, 0);

    assertThat(causeNow()).contains(Cause.RETRIES_WAITING);
  }

  private void askToWait(long index) {
    Commit it = Samples.failed(claim(index), 1, AttemptOutcome.Kind.IGNORED);
    commit(new Commit(it.grant(), 1, it.item(), it.outcome(), 0, 5_000));
  }

  private void commit(Commit commit) {
    ledger.send(new LedgerRequest.Exchange("w", List.of(commit), List.of()));
  }

  private void fill(LedgerSpec spec) {
    fill(spec, 3);
  }

  private void fill(LedgerSpec spec, int items) {
    try (JobSession session = servers.open("fill", spec, false)) {
      servers.filler(session, MemoryServers.input(items)).fill(true);
    }
  }

  private void submit() {
    LedgerSpec spec = SubmissionTraffic.specWithLease(15_000);
    ledger.send(new LedgerRequest.Submit("uid", spec, "submitter", 1, -1));
    ledger.send(new LedgerRequest.Filled(0, 3, "digest"));
    ledger.send(new LedgerRequest.Seal(0, 3));
  }

  private void join(String state, int running) {
    worker = new WorkerInfo("w", "host", 1, state, 0, running, 1, Collections.emptySortedMap());
    ledger.send(new LedgerRequest.Register(worker));
  }

  private void run(long index) {
    join("working", 1);
    held.add(new LedgerRequest.Held(claim(index), 1, false, true));
  }

  private Grant claim(long index) {
    var reply =
        (LedgerReply.Exchanged)
            ledger.send(new LedgerRequest.Exchange("w", List.of(), List.of(Samples.claim(index))));
    return new Grant(index, ((ClaimOutcome.Granted) reply.claims().get(0)).token());
  }

  private void tell(WorkerReport report) {
    report.sendTo(servers.server.streams());
  }

  private QueueState lookAtQueue() {
    looksAtQueue++;
    return queue;
  }

  private Optional<Cause> causeNow() {
    return reader.diagnose(ledger.reading().summary().orElseThrow()).map(StandstillReport::cause);
  }

  /** Lets time pass, with a heartbeat every five seconds, and returns the notices. */
  private List<String> watch(int seconds) {
    List<String> notices = new ArrayList<>();
    for (int i = 0; i < seconds; i++) {
      var job = ledger.reading().summary().orElseThrow();
      if (worker != null && watchedMillis % 5_000 == 0) {
        ledger.send(new LedgerRequest.Renew(worker, held, true, job.view().epoch()));
      }
      Facts facts = observation.next(reader, job, watchedMillis);
      announcements
          .next(Diagnosis.of(facts), facts.unchangedMillis().orElseThrow(), watchedMillis)
          .ifPresent(notices::add);
      servers.server.advance(1_000);
      watchedMillis += 1_000;
    }
    return notices;
  }
}
