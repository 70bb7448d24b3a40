package io.gleaner.coordinator.cli.manage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.config.JobName;
import io.gleaner.coordinator.backend.kubernetes.Cluster.ClusterJobState;
import io.gleaner.coordinator.cli.backend.kubernetes.AppliedCluster;
import io.gleaner.coordinator.cli.backend.kubernetes.ClusterOptions;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.control.JobServers;
import io.gleaner.coordinator.job.session.JobFiles;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.coordinator.lifecycle.LostHosts;
import io.gleaner.coordinator.plan.ListCounts;
import io.gleaner.coordinator.service.display.Table;
import io.gleaner.coordinator.service.objects.Kind;
import io.gleaner.coordinator.terminal.Texts;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.JobSummary;
import io.gleaner.ledger.JobSummary.RegisteredWorker;
import io.gleaner.ledger.WorkerInfo;
import io.gleaner.queue.QueueAdmin;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "status",
    description = "Show a Job's progress and workers, or list this machine's Jobs.",
    footer = {
      "  gleaner status",
      "  gleaner status thumbs",
      "  gleaner status thumbs -o json | jq .done"
    })
public final class StatusCommand extends CommonOptions implements Runnable {
  @Mixin private final ClusterOptions cluster = new ClusterOptions();

  @Parameters(
      paramLabel = "NAME",
      arity = "0..1",
      description = "The job's name. Without it, the jobs of this machine are listed.")
  private @Nullable JobName job;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      description = "Output format: table or json. Default: table.")
  private Format format = Format.TABLE;

  @Override
  public void run() {
    if (job != null) {
      locator().reading().use(job, this::show);
      return;
    }
    require(format != Format.JSON, "-o json is for one job: give its name.");
    JobList jobs = new JobList(context.env(), endpoints());
    context.print(jobs.table(System.currentTimeMillis()).text(true, true, ""));
  }

  private void show(JobServers servers) {
    Optional<JobSummary> summary = servers.summary("status", new StopSignal());
    if (summary.isEmpty()) {
      servers.requireNotApplied("get", Kind.JOB, Kind.CRON_JOB);
    }
    require(summary.isPresent(), "There is no job %s in this ledger.".formatted(job));
    ObjectNode figures = figures(summary.get());
    addCluster(figures, servers);
    addQueue(figures, servers);
    addWorkers(figures, summary.get());
    ListCounts counts = new JobFiles(servers.folder(), summary.get().uid()).counts(summary.get());
    boolean json = format == Format.JSON;
    context.print(
        json
            ? figures.toPrettyString() + "\n"
            : table(figures, counts, Texts.status(summary.get())));
    if (!json) {
      LostHosts.describe(summary.get()).forEach(context::say);
      if (servers.folder().remembersCalls()) {
        context.say(
            "these are the batches of the latest run. The Job also remembers the Python calls of earlier runs, until it is deleted.");
      }
    }
  }

  private static ObjectNode figures(JobSummary job) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("job", job.job()).put("uid", job.uid());
    json.put("phase", job.view().phase().text()).put("reason", job.view().reason());
    json.put("total", job.total() < 0 ? null : job.total()).put("filled", job.filled());
    json.put("done", job.done()).put("failed", job.failed()).put("running", job.running());
    json.put("waiting", job.waiting()).put("retries", job.retries());
    json.put("waitingResults", job.waitingResults());
    json.put("waitingResultBytes", job.waitingResultBytes());
    json.put("quiescent", job.view().quiescent()).put("suspended", job.view().suspended());
    json.put("finishing", job.view().draining()).put("cancelled", job.cancelled());
    return json.put("leader", job.leader());
  }

  private static void addWorkers(ObjectNode json, JobSummary job) {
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
  private void addQueue(ObjectNode json, JobServers servers) {
    json.putNull("queue");
    if (servers.own()) {
      return;
    }
    try (QueueAccess queue = servers.queue("status")) {
      QueueAdmin.Depth depth = queue.admin().depth();
      json.putObject("queue")
          .put("messages", depth.items())
          .put("returned", depth.returned())
          .put("foreign", depth.foreign());
    } catch (GleanerException e) {
      context.say("the queue's messages are not known: " + e.getMessage());
    }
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
    String phase = job.path("phase").asText();
    boolean stands = Set.of("Suspended", "Interrupted").contains(status);
    String reason = stands ? status.toLowerCase(Locale.ROOT) : job.path("reason").asText();
    if (job.path("finishing").asBoolean()) {
      reason = "finishing its running items, then suspended";
    }
    rows.add(List.of("phase", phase + (reason.isEmpty() ? "" : " (" + reason + ")")));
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
    return new Table(List.of("", ""), 0, rows).text(false, true, "")
        + "\n"
        + new Table(heads, 0, workers).text(true, true, "");
  }
}
