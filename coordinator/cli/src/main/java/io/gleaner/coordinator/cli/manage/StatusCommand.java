package io.gleaner.coordinator.cli.manage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.coordinator.applied.display.Table;
import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.backend.kubernetes.Cluster.ClusterJobState;
import io.gleaner.coordinator.batch.BatchRun;
import io.gleaner.coordinator.cli.backend.kubernetes.AppliedCluster;
import io.gleaner.coordinator.cli.backend.kubernetes.ClusterOptions;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.cli.context.RemoteCommand;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.control.JobAttachment;
import io.gleaner.coordinator.control.JobServers;
import io.gleaner.coordinator.control.RunElsewhereException;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.files.LastProgress;
import io.gleaner.coordinator.job.files.ResultSources;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.LedgerCalls;
import io.gleaner.coordinator.job.sources.SourceRecord;
import io.gleaner.coordinator.owner.Ownership;
import io.gleaner.coordinator.plan.ListCounts;
import io.gleaner.coordinator.standstill.Cause;
import io.gleaner.coordinator.standstill.LostHost;
import io.gleaner.coordinator.standstill.QueueState;
import io.gleaner.coordinator.standstill.StandstillReport;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.JobSnapshot.RegisteredWorker;
import io.gleaner.ledger.LaterRound;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.ledger.Provenance;
import io.gleaner.ledger.WorkerInfo;
import io.gleaner.notation.JobName;
import io.gleaner.notation.Quantities;
import io.gleaner.statefolder.StateEntry;
import io.gleaner.statefolder.StateFolder;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "status",
    description = "Show a Job's progress and workers, or list Jobs.",
    footer = {
      "  gleaner status",
      "  gleaner status --servers",
      "  gleaner status thumbs",
      "  gleaner status thumbs -o json | jq .done"
    })
public final class StatusCommand extends CommonOptions implements Runnable {
  /** The field with the Slurm job as which the Job's run waits to start again. */
  private static final String QUEUED_AS = "waitingForSlurmJob";

  @Mixin private final ClusterOptions cluster = new ClusterOptions();

  @Parameters(
      paramLabel = "NAME",
      arity = "0..1",
      description = "The Job's name. Default: list the Jobs of this machine.")
  private @Nullable JobName job;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      description = "Output format: table or json. Default: table.")
  private Format format = Format.TABLE;

  @Option(
      names = "--servers",
      description =
          "List all Jobs on the configured servers, including those without a state folder on this machine. The Redis user needs permission for SCAN, and in a Redis Cluster also for CLUSTER NODES.")
  private boolean onServers;

  /** Lets the Python package, which is about to run the Job, replace a silent owner. */
  @Option(names = "--take-over", hidden = true)
  private boolean takeOver;

  @Override
  public void run() {
    require(
        job == null || !onServers, "--servers lists all Jobs: leave out the name, or the option.");
    if (job != null) {
      try {
        (takeOver ? locator() : locator().reading()).use(job, this::show);
      } catch (RunElsewhereException e) {
        showLastProgress(job, e);
      }
      return;
    }
    require(format != Format.JSON, "-o json is for one job: give its name.");
    JobList jobs = new JobList(context.env(), endpoints());
    List<JobList.Entry> entries = onServers ? jobs.entriesOn(configuredServers()) : jobs.entries();
    context.print(JobList.table(entries, System.currentTimeMillis()).text(true, true, ""));
    entries.forEach(entry -> entry.whereabouts().ifPresent(context::say));
    if (!onServers && endpoints().isPresent()) {
      context.say(
          "these Jobs have a state folder here. To list all Jobs on the servers, run: gleaner status --servers");
    }
  }

  private Endpoints configuredServers() {
    return endpoints()
        .orElseThrow(
            refusal(
                "--servers needs configured servers: give --broker and --ledger, or set GLEANER_BROKER and GLEANER_LEDGER."));
  }

  private void show(JobServers servers) {
    Optional<JobSnapshot> summary;
    Optional<LaterRound> round;
    Optional<Provenance> provenance;
    QueueState queue;
    Optional<StandstillReport> standstill;
    try (LedgerCalls ledger = servers.ledger("status", new StopSignal())) {
      summary = ledger.read(LedgerReading::summary);
      provenance =
          summary.map(it -> ledger.streams(streams -> Provenance.read(streams, it.spec())));
      boolean hasQueue = summary.isPresent() && !servers.own();
      QueueState seen =
          hasQueue ? servers.queueState(summary.get(), "status") : new QueueState.NotRead();
      queue = seen;
      // A copy does not show what the Job is doing now, and a client is about to run the Job.
      standstill =
          summary
              .filter(it -> !servers.areCopied() && context.events() == null)
              .flatMap(servers.facts(ledger, () -> seen)::diagnose);
      round = summary.flatMap(it -> ledger.streams(streams -> LaterRound.read(streams, it)));
    }
    summary = summary.map(it -> round.map(open -> open.applyTo(it)).orElse(it));
    if (summary.isEmpty()) {
      servers.requireNotApplied("get", Kind.JOB, Kind.CRON_JOB);
    }
    require(summary.isPresent(), "There is no job %s in this ledger.".formatted(job));
    ObjectNode figures = new JsonMapper().valueToTree(LastProgress.figuresOf(summary.get()));
    addCluster(figures, servers);
    addQueue(figures, queue);
    addStandstill(figures, standstill);
    addWorkers(figures, summary.get());
    long step = summary.get().spec().stepMicros();
    figures.put("rate", step == 0 ? null : Quantities.rate(step));
    if (context.events() != null) {
      if (summary.get().submission().isPresent()) {
        // After a usage error, the Python package would delete the Job in order to start it anew.
        throw GleanerException.permanent(JobSession.refusalOfSubmitted(servers.job()));
      }
      addForClient(figures, servers, summary.get());
    }
    Ownership.elsewhere(servers.folder()).ifPresent(owner -> figures.put("node", owner.node()));
    ListCounts counts = new JobFiles(servers.folder(), summary.get().uid()).counts(summary.get());
    if (round.isPresent()) {
      figures
          .putObject("round")
          .put("number", round.get().number())
          .put("taken", round.get().taken());
      counts =
          new ListCounts(
              OptionalLong.empty(),
              counts.filled(),
              counts.done(),
              counts.waiting(),
              counts.kept());
    }
    boolean silent = servers.areCopied() && !summary.get().ended();
    Optional<BatchRun> queued = summary.filter(it -> !it.ended()).flatMap(servers::queuedRun);
    queued.ifPresent(run -> figures.put(QUEUED_AS, run.id()));
    print(figures, counts, silent ? "Silent" : Texts.status(summary.get()));
    provenance
        .flatMap(it -> it.notice(servers.job().value(), context.frontEnd()))
        .ifPresent(context::say);
    if (format != Format.JSON) {
      standstill.map(StandstillReport::message).ifPresent(context::say);
      if (standstill.filter(it -> it.cause() == Cause.LOST_HOST).isEmpty()) {
        LostHost.all(summary.get()).forEach(host -> context.say(host.describe()));
      }
      if (servers.folder().remembersCalls()) {
        context.say(
            "these are the items of the latest run. The Job also remembers the Python calls of earlier runs, until it is deleted.");
      }
    }
  }

  /** Shows what a run that is out of reach has noted, which lacks its queue and its workers. */
  private void showLastProgress(JobName name, RunElsewhereException run) {
    LastProgress last = run.progress().orElseThrow(() -> run);
    ObjectNode figures = new JsonMapper().valueToTree(last.figures());
    figures.putNull("queue").putNull("standstill").putNull("rate").putArray("workers");
    figures.put("node", run.owner().node()).put("reachable", false);
    print(figures, last.counts(), last.status());
    if (format != Format.JSON) {
      context.say(run.getMessage() + " This is the progress that it has last noted.");
      RemoteCommand.suggest(context, run, List.of("status", name.value()));
    }
  }

  private void print(ObjectNode figures, ListCounts counts, String status) {
    context.print(
        format == Format.JSON ? figures.toPrettyString() + "\n" : table(figures, counts, status));
  }

  /** Adds what the Python package needs in order to resume the Job. */
  private static void addForClient(ObjectNode json, JobServers servers, JobSnapshot job) {
    SourceRecord images = new SourceRecord();
    images.addImages(ResultSources.read(new JobFiles(servers.folder(), job.uid())));
    json.put("images", images.text());
    try (JobAttachment attached = servers.attach("status")) {
      BitSet succeeded = attached.session().endedItems();
      succeeded.andNot(attached.session().failedItems());
      json.put("succeeded", Base64.getEncoder().encodeToString(succeeded.toByteArray()));
    }
    StateFolder folder = servers.folder();
    json.put("collected", Files.exists(folder.file(StateEntry.RESULTS.fileName("", job.uid()))));
    json.put("checkpoints", !folder.names(StateEntry.CHECKPOINT_FOLDERS::equals).isEmpty());
    json.put(
        "remoteWorkers",
        !folder.names(it -> it == StateEntry.SSH_WORKERS || it == StateEntry.SLURM_RUN).isEmpty());
  }

  private static void addWorkers(ObjectNode json, JobSnapshot job) {
    ArrayNode workers = json.putArray("workers");
    for (RegisteredWorker worker : job.workers()) {
      WorkerInfo info = worker.info();
      ObjectNode one = workers.addObject().put("id", info.id()).put("host", info.host());
      one.put("pid", info.pid()).put("state", info.state());
      one.put("done", info.done()).put("running", info.running());
      one.put("seenMillisAgo", Math.max(0, job.now() - worker.seenAt()));
      one.put("lost", job.isSilent(worker));
    }
  }

  /**
   * Adds the queue's depth. If the broker cannot be reached, it is left out and the rest is still
   * shown.
   */
  private void addQueue(ObjectNode json, QueueState queue) {
    json.putNull("queue");
    if (queue instanceof QueueState.Counted counted) {
      json.putObject("queue")
          .put("messages", counted.depth().items())
          .put("returned", counted.depth().returned())
          .put("foreign", counted.depth().foreign());
    } else if (!queue.error().isEmpty()) {
      context.say("the queue's messages are not known: " + queue.error());
    }
  }

  private static void addStandstill(ObjectNode json, Optional<StandstillReport> standstill) {
    json.putNull("standstill");
    standstill.ifPresent(it ->
        json.putObject("standstill").put("cause", it.cause().word()).put("message", it.message()));
  }

  private void addCluster(ObjectNode json, JobServers servers) {
    Optional<AppliedCluster> applied = cluster.applied(servers, json.path("uid").asText());
    try {
      applied.ifPresent(there -> json.put("cluster", said(there.look())));
    } catch (GleanerException e) {
      context.say("the cluster's workers are not known: " + e.getMessage());
    } finally {
      applied.ifPresent(AppliedCluster::close);
    }
  }

  private static String said(ClusterJobState cluster) {
    if (!cluster.there()) {
      return "the Kubernetes Job is gone";
    }
    return cluster.failure().map("Failed (%s)"::formatted).orElse(cluster.active() + " pods")
        + (cluster.suspended() ? ", suspended" : "");
  }

  private static String table(ObjectNode job, ListCounts counts, String status) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("job", job.path("job").asText()));
    if (job.has("node")) {
      rows.add(List.of("node", job.path("node").asText()));
    }
    String phase = job.path("phase").asText();
    boolean stands = Set.of("Suspended", "Interrupted", "Silent", "Waiting").contains(status);
    String reason = stands ? status.toLowerCase(Locale.ROOT) : job.path("reason").asText();
    if (job.path("finishing").asBoolean()) {
      reason = "finishing its running items, then suspended";
    }
    if (job.has(QUEUED_AS)) {
      reason =
          (job.path("suspended").asBoolean() ? "suspended, and " : "")
              + "waiting for Slurm job "
              + job.path(QUEUED_AS).asText();
    }
    rows.add(List.of("phase", phase + (reason.isEmpty() ? "" : " (" + reason + ")")));
    if (job.hasNonNull("standstill")) {
      rows.add(List.of("stands still", job.path("standstill").path("cause").asText()));
    }
    String filled = counts.filled() + " so far, not sealed";
    rows.add(
        List.of(
            "items",
            counts.total().isEmpty() ? filled : Long.toString(counts.total().getAsLong())));
    String kept = counts.kept() == 0 ? "" : " (" + counts.kept() + " kept from earlier runs)";
    rows.add(List.of("done", counts.done() + kept));
    rows.add(List.of("failed", job.path("failed").asText()));
    rows.add(List.of("running", job.path("running").asText()));
    rows.add(List.of("waiting", Long.toString(counts.waiting())));
    rows.add(List.of("retries", job.path("retries").asText()));
    if (job.hasNonNull("rate")) {
      rows.add(List.of("rate", "at most " + job.path("rate").asText()));
    }
    String bytes = " waiting (" + job.path("waitingResultBytes") + " bytes)";
    rows.add(List.of("results", job.path("waitingResults") + bytes));
    JsonNode queue = job.path("queue");
    if (queue.isObject()) {
      rows.add(List.of("queue", queue.path("messages") + " messages ready"));
    }
    if (queue.path("foreign").asLong() + queue.path("returned").asLong() > 0) {
      String aside = "%s messages that are not this job's, %s that the broker returned";
      rows.add(
          List.of("set aside", aside.formatted(queue.path("foreign"), queue.path("returned"))));
    }
    if (job.has("cluster")) {
      rows.add(List.of("cluster", job.path("cluster").asText()));
    }
    String summary = new Table(List.of("", ""), 0, rows).text(false, true, "");
    return job.path("reachable").asBoolean(true) ? summary + "\n" + workerTable(job) : summary;
  }

  private static String workerTable(ObjectNode job) {
    List<String> columns = List.of("id", "host", "pid", "state", "done", "running");
    List<List<String>> workers = new ArrayList<>();
    for (JsonNode worker : job.path("workers")) {
      ObjectNode shown = worker.deepCopy();
      if (worker.path("lost").asBoolean()) {
        shown.put("state", "silent");
      }
      workers.add(columns.stream().map(column -> shown.path(column).asText()).toList());
    }
    List<String> heads = List.of("WORKER", "HOST", "PID", "STATE", "DONE", "RUNNING");
    return new Table(heads, 0, workers).text(true, true, "");
  }
}
