package io.gleaner.coordinator.standstill;

import io.gleaner.coordinator.job.policy.JobParameters;
import io.gleaner.coordinator.job.session.MessagePositions;
import io.gleaner.coordinator.standstill.Facts.Idle;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.failure.FrontEnd;
import io.gleaner.ledger.FailingHost;
import io.gleaner.ledger.Installation;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LaterRound;
import io.gleaner.ledger.PauseReport;
import io.gleaner.ledger.SoloWaiters;
import io.gleaner.ledger.Submission;
import io.gleaner.ledger.WaitingWorker;
import io.gleaner.ledger.WorkerInfo;
import io.gleaner.ledger.WriteConditions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Puts each cause of a standstill into words: first the facts, and then the remedy. */
record Explanations(JobSnapshot job, MessagePositions positions, FrontEnd frontEnd) {
  /** After this time without a success, a pause is explained together with the ways to end it. */
  private static final long LONG_PAUSE_MILLIS = 10_000;

  Explanations(JobSnapshot job) {
    this(job, MessagePositions.NONE, FrontEnd.RUN);
  }

  private Commands commands() {
    return new Commands(job.job(), positions, frontEnd);
  }

  private long numberOf(long index) {
    return positions.positionOf(index) + 1;
  }

  StandstillReport suspended() {
    return of(Cause.SUSPENDED, "job %s is suspended. To continue it, %s", commands().resume());
  }

  StandstillReport ledgerFull(WriteConditions server) {
    String results =
        job.waitingResultBytes() < server.maxBytes() / 20
            ? ""
            : " The Job's own uncollected results take %s. %s"
                .formatted(Texts.size(job.waitingResultBytes()), howToCollect());
    return of(
        Cause.LEDGER_FULL,
        "job %s stands still, because Redis is out of memory and refuses writes: it uses %s, and its maxmemory is %s. Raise maxmemory, or remove other data from Redis.%s",
        Texts.size(server.usedBytes()),
        Texts.size(server.maxBytes()),
        results);
  }

  StandstillReport ledgerDisk(WriteConditions server) {
    return of(
        Cause.LEDGER_DISK,
        "job %s stands still, because Redis has a problem with its disk: %s. Free some space there, or repair the disk.",
        server.diskError());
  }

  StandstillReport replicasMissing(WriteConditions server) {
    return of(
        Cause.REPLICAS_MISSING,
        "job %s stands still, because its writes must reach %s, and Redis has %s online. Start the missing replicas. If Redis is not meant to have them, correct durability= in the ledger's URI, or Redis' min-replicas-to-write.",
        Texts.count(server.replicasWanted(), "replica"),
        server.replicasOnline());
  }

  StandstillReport resultsFull() {
    return of(
        Cause.RESULTS_WAITING,
        "job %s starts no more items, because its uncollected results have reached the limit of %s (%s in %s). %s",
        commands().limitOfResults(),
        Texts.size(job.waitingResultBytes()),
        Texts.count(job.waitingResults(), "result"),
        howToCollect());
  }

  StandstillReport outputWaits() {
    return of(
        Cause.RESULTS_WAITING,
        "an output of job %s is too large to keep in Redis, and its item waits for a collector. %s",
        howToCollect());
  }

  private String howToCollect() {
    return "%s, %s"
        .formatted(
            job.leader().isEmpty()
                ? "To collect the results"
                : "If %s is not collecting the results".formatted(job.leader()),
            commands().collectResults());
  }

  StandstillReport itemsWaiting(Optional<PauseReport> latest) {
    SoloWaiters items = job.soloWaiters();
    boolean isOne = items.count() == 1;
    String example =
        latest
            .filter(it -> items.indexes().contains(it.index()))
            .map(it -> " (%s: %s)".formatted(it.item(), reason(it)))
            .orElse("");
    long others = job.unfinished() - items.count();
    String template =
        others > 0
            ? "all remaining items of job %1$s ask to wait, which ends by itself if a service is down. Of them, %2$s kept asking while other items succeeded%4$s."
            : "job %1$s has only %2$s left, which %3$s asking to wait although other items have succeeded%4$s.";
    return of(
        Cause.ITEMS_WAITING,
        template + " To give up %5$s, %6$s",
        Texts.count(items.count(), "item"),
        isOne ? "keeps" : "keep",
        example,
        isOne
            ? "that item"
            : items.count() > items.indexes().size()
                ? "the first " + Texts.number(items.indexes().size())
                : "these items",
        commands().cancelItems(items.indexes()));
  }

  StandstillReport retriesWaiting() {
    return of(
        Cause.RETRIES_WAITING,
        "job %s starts no new items, because each of its workers holds as many failed items as it can while they wait for their retries. It continues when those are due. If some items have not been tried yet, start more workers to run those sooner.");
  }

  StandstillReport paused(Optional<PauseReport> report, long unchangedMillis) {
    String message =
        report
            .map(it ->
                "%s has paused the Job for %s: %s".formatted(it.item(), lengthOf(it), reason(it)))
            .orElse("an item has paused the Job, and its log has the error");
    if (unchangedMillis >= LONG_PAUSE_MILLIS) {
      message +=
          ". Nothing has succeeded for at least %s. %s"
              .formatted(Texts.duration(unchangedMillis), howToEndPause(report));
    }
    return new StandstillReport(Cause.PAUSED, message);
  }

  private String howToEndPause(Optional<PauseReport> report) {
    String ending = "To end the Job, " + commands().cancel();
    if (report.isEmpty()) {
      return ending;
    }
    String givingUp = commands().cancelItems(List.of(report.get().index()));
    return job.unfinished() == 1
        ? "To give up that item, %s. %s".formatted(givingUp, ending)
        : "If a service is down, the Job continues by itself when it is back. %s. To give up only that item, %s"
            .formatted(ending, givingUp);
  }

  private static String lengthOf(PauseReport pause) {
    return pause.millis() < 1_000 ? pause.millis() + " ms" : Texts.about(pause.millis());
  }

  private static String reason(PauseReport report) {
    return Texts.reason(report.error(), report.lastLine());
  }

  StandstillReport brokerBlocked() {
    return of(
        Cause.BROKER_BLOCKED,
        "job %s gets no more items, because the broker has a memory or disk alarm and blocks its filler, %s. Free memory or disk space on the broker; rabbitmq-diagnostics alarms says which.",
        job.leader());
  }

  StandstillReport workerError(WorkerInfo worker) {
    return of(
        Cause.WORKER_ERROR,
        "no item of job %s is running, and worker %s on %s reports: %s It continues by itself when that is resolved.",
        worker.id(),
        worker.host(),
        sentence(worker.error()));
  }

  StandstillReport workerCannotJoin(WaitingWorker worker) {
    return of(
        Cause.WORKER_ERROR,
        "no worker has joined job %s, and one on %s reports: %s It joins by itself when that is resolved.",
        worker.host(),
        sentence(worker.error()));
  }

  StandstillReport lostHost() {
    List<LostHost> hosts = LostHost.all(job);
    return new StandstillReport(
        Cause.LOST_HOST,
        "job %s waits, because %s"
            .formatted(
                job.job(),
                hosts.stream()
                    .map(host ->
                        "%s If you know that it is dead, end the wait with: %s"
                            .formatted(host.describe(), host.declareDeadCommand()))
                    .collect(Collectors.joining("\n  "))));
  }

  StandstillReport laterRound(LaterRound round) {
    String taken = Texts.count(round.taken(), "message");
    return round.isBeingTaken(job)
        ? of(
            Cause.NOT_SEALED,
            "job %s has taken %s in round %s. They run once that round has ended, which %s is waiting for.",
            taken,
            round.number(),
            round.holder())
        : of(
            Cause.NOT_SEALED,
            "job %s has taken %s in round %s, which was interrupted before they ran. Repeat its run or fill with --from-queue, and leave --until out to run them now.",
            taken,
            round.number());
  }

  StandstillReport notSealed() {
    if (job.submission().isPresent()) {
      return job.leader().isEmpty()
          ? of(
              Cause.NOT_SEALED,
              "the submitter of job %s stopped before it had sent all items, and nothing has run. A worker of its service will remove the Job, and the next submit() starts over.")
          : of(
              Cause.NOT_SEALED,
              "job %s is being submitted by %s, and has %s so far. None runs before the list is complete.",
              job.leader(),
              Texts.count(job.mark(), "item"));
    }
    if (JobParameters.takesMessages(job.spec())) {
      return job.leader().isEmpty()
          ? of(
              Cause.NOT_SEALED,
              "job %s cannot end, because its round of messages has not ended and nothing is taking them. Repeat its run or fill with --from-queue, and leave --until out to end the round once the waiting messages are taken.")
          : of(
              Cause.NOT_SEALED,
              "job %s is not sealed, and waits for more messages. They are taken by %s, until the end message or the silence that its --until asks for.",
              job.leader());
    }
    return job.leader().isEmpty()
        ? of(
            Cause.NOT_SEALED,
            "job %1$s cannot end, because it is not sealed and nothing is filling it. If its run or fill was interrupted, repeat that command. If its list of %2$s is complete, run: gleaner seal %1$s",
            Texts.count(job.mark(), "item"))
        : of(
            Cause.NOT_SEALED,
            "job %s is not sealed, and waits for more items after its first %s. It is led by %s, so check whether that process is still getting input.",
            Texts.number(job.mark()),
            job.leader());
  }

  StandstillReport itemsMissing(QueueState queue) {
    String reason =
        queue instanceof QueueState.Deleted
            ? " The queue has been deleted."
            : DroppedMessages.advice(queue.returned());
    return of(
        Cause.ITEMS_MISSING,
        "job %1$s has %2$s that %3$s neither in the queue nor with a worker.%4$s %5$s",
        Texts.count(job.unfinished(), "unfinished item"),
        job.unfinished() == 1 ? "is" : "are",
        reason,
        remedyForMissing(queue));
  }

  private String remedyForMissing(QueueState queue) {
    if (job.submission().isEmpty()) {
      return "To publish the missing items again, repeat the Job's run, or repeat its fill with --missing.";
    }
    return queue.returned() > 0
        ? "A worker of a GleanerClient whose pattern matches the Job puts those messages back."
        : "The Job will fail, because nobody has its list. To run it again, delete it and submit it anew.";
  }

  StandstillReport brokerUnreachable(String error) {
    return of(
        Cause.BROKER_UNREACHABLE,
        "no item of job %s is running, and the broker cannot be reached from here: %s If the workers cannot reach it either, they continue when it is back.",
        sentence(error));
  }

  StandstillReport noWorker(Idle idle) {
    StringBuilder details = new StringBuilder();
    idle.gaveUp()
        .ifPresent(it ->
            details.append(
                " The last one that gave up, on %s, said: %s"
                    .formatted(it.worker(), sentence(it.sentence()))));
    if (idle.queue() instanceof QueueState.Unreachable queue) {
      details.append(" The broker cannot be reached from here: ").append(sentence(queue.error()));
    }
    if (job.submission().isPresent()) {
      details.append(
          " It was submitted, so it needs a worker whose pattern matches its name. Start one, or read the log of one that is running.");
      return of(Cause.NO_WORKER, "no worker is running for job %s.%s", details);
    }
    details.append(idle.howToGetWorkers());
    return of(Cause.NO_WORKER, "no worker is running for job %s.%s", details);
  }

  /**
   * Returns sentences, with a leading space, on how a Job gets workers. They depend on what has
   * started the Job, if that is known, and otherwise on where they are shown.
   *
   * @param howToResume how to start the Job's run again, or an empty text if there is no such run
   */
  static String howToGetWorkers(JobSnapshot job, String howToResume, FrontEnd frontEnd) {
    Optional<Installation> installation = Installation.of(job.spec());
    if (installation.isPresent()) {
      return " Its workers are pods of an overlay. To see why none is running, use: kubectl -n %s get jobs,pods -l app.kubernetes.io/component=worker. If their Kubernetes Job has ended or is gone, start it again with k8s-manifests/run-job."
          .formatted(installation.get().namespace());
    }
    if (!howToResume.isEmpty()) {
      return howToResume;
    }
    return switch (frontEnd) {
      case COMPOSE ->
          " To see why its workers have exited, use: docker compose logs worker. To start them, set the Job's variables and run: docker compose up -d worker";
      case OVERLAY, NIGHTLY, POD ->
          " Check the pods of its workers, or start some as in \"Standing workers\" in docs/guides/kubernetes.md.";
      case RUN, FILL, JAVA, PYTHON ->
          " If you or a run have started workers, check their output. Otherwise start one with: gleaner worker --job %s -- COMMAND"
              .formatted(job.job());
    };
  }

  StandstillReport noWorkerFits(SortedMap<Long, String> reasons) {
    long first = reasons.firstKey();
    return of(
        Cause.NO_WORKER_FITS,
        "item %2$s of job %1$s %3$s. It waits for a larger worker, as does any other that is too large. Start such a worker, or to give the item up, %4$s",
        numberOf(first),
        reasons.values().iterator().next(),
        commands().cancelItems(List.of(first)));
  }

  StandstillReport endFails(Submission.End end) {
    return of(
        Cause.END_UNHANDLED,
        "job %s has ended, but its onEnd has thrown %s%s It is called again until it returns, and the service's log has the stack trace.",
        Texts.count(end.failures(), "time"),
        end.error().isEmpty() ? "." : ", most recently: " + sentence(end.error()));
  }

  StandstillReport endHangs(long millis) {
    return of(
        Cause.END_UNHANDLED,
        "job %s has ended, but its onEnd has not returned after %s. If it hangs, restart its replica, and another one calls it again.",
        Texts.about(millis));
  }

  StandstillReport endHasNoWorker() {
    return of(
        Cause.END_UNHANDLED,
        "job %s has ended, and waits for its onEnd, but no running worker that matches its name has one. Start such a worker.");
  }

  StandstillReport unknown(long idleMillis, QueueState queue) {
    List<String> facts = new ArrayList<>();
    job.responsiveWorkers().stream()
        .collect(
            Collectors.groupingBy(it -> it.info().state(), TreeMap::new, Collectors.counting()))
        .forEach((state, count) -> facts.add(Texts.count(count, "worker") + " " + state));
    facts.add(Texts.count(job.leased(), "lease"));
    facts.add(
        queue instanceof QueueState.Counted counted
            ? Texts.count(counted.depth().items(), "message") + " ready in the queue"
            : "the queue could not be read");
    facts.add(job.leader().isEmpty() ? "no leader" : "led by " + job.leader());
    for (FailingHost host : job.failingHosts()) {
      facts.add("items fail on " + host.name());
    }
    return of(
        Cause.UNKNOWN,
        "job %s has %s, but none has started for %s, and no cause is known: %s. Check the workers' output, and run: gleaner doctor",
        Texts.count(job.unfinished(), "unfinished item"),
        Texts.about(idleMillis),
        String.join(", ", facts));
  }

  private static String sentence(String text) {
    return text.endsWith(".") ? text : text + ".";
  }

  /** Formats a message whose first argument is the Job's name. */
  private StandstillReport of(Cause cause, String template, Object... further) {
    List<Object> arguments = new ArrayList<>(List.of(job.job()));
    arguments.addAll(List.of(further));
    return new StandstillReport(cause, template.formatted(arguments.toArray()));
  }
}
