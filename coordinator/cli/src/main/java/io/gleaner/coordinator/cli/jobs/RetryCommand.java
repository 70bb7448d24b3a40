package io.gleaner.coordinator.cli.jobs;

import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.cli.context.ControlPlane;
import io.gleaner.coordinator.cli.context.JobServers;
import com.fasterxml.jackson.databind.JsonNode;
import io.gleaner.config.JobName;
import io.gleaner.coordinator.control.ObjectKey;
import io.gleaner.coordinator.session.JobSession;
import io.gleaner.coordinator.session.QueueAccess;
import io.gleaner.coordinator.fill.Republisher;
import io.gleaner.ledger.JobSummary;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.ledger.Phase;
import io.gleaner.queue.amqp.QueueType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "retry",
    description = "Put items that failed for good back into the queue.",
    footer = {"  gleaner retry thumbs", "  gleaner retry frames 17 42"})
public final class RetryCommand extends CommonOptions implements Runnable {
  private static final int PAGE = 1_000;
  private static final Duration LOOK = Duration.ofSeconds(5);
  private static final Duration UNHEARD = Duration.ofSeconds(10);

  @Parameters(index = "0", paramLabel = "NAME", description = "The job's name.")
  private JobName job;

  @Parameters(
      index = "1..*",
      paramLabel = "NUMBER",
      description = "Which items, as dead-letters numbers them. Default: all that failed.")
  private final List<Long> numbers = new ArrayList<>();

  @Option(
      names = "--queue-type",
      paramLabel = "TYPE",
      description = "The type that the job was filled with. Default: quorum.")
  private QueueType type = QueueType.QUORUM;

  @Override
  public void run() {
    require(
        numbers.stream().allMatch(number -> number >= 1),
        "Items are numbered from 1, as dead-letters shows them.");
    List<Long> indexes = numbers.stream().map(number -> number - 1).toList();
    JobServers.use(job, this, servers -> context.say(retry(servers, indexes)));
  }

  /** Its coordinator leads it, and does it when asked; says what came of it. */
  private String ask(JobServers servers, List<Long> indexes) {
    ObjectKey key = ControlPlane.key(job);
    try (ControlPlane control = servers.control()) {
      String id = control.editor().retry(key, indexes);
      long version = 0;
      long asked = System.nanoTime();
      boolean told = false;
      while (true) {
        JsonNode status = control.object(key).status();
        JsonNode answer = status.path("retried");
        if (answer.path("request").asText().equals(id)) {
          return answer.path("message").asText();
        }
        if (!told && System.nanoTime() - asked > UNHEARD.toNanos()) {
          told = true;
          String trouble = status.path("trouble").asText("");
          context.say(
              "asked the coordinator, which has not answered yet"
                  + (trouble.isEmpty() ? " (does one run?): waiting." : ": " + trouble));
        }
        version = control.objects().awaitChange(version, LOOK);
      }
    }
  }

  /** Of a retry that was interrupted they are on their way back. */
  private void requireFailed(JobServers servers, List<Long> indexes) {
    try (JobSession session = servers.attach("retry")) {
      Set<Long> failed = new HashSet<>(session.read(LedgerReading::indexesToRepublish));
      for (long index : indexes.stream().sorted().toList()) {
        if (!failed.contains(index)) {
          session.read(it -> it.deadLetters(index, PAGE)).forEach(dead -> failed.add(dead.index()));
        }
        require(
            failed.contains(index),
            "Item %s is not among those that failed: gleaner dead-letters %s lists them."
                .formatted(index + 1, job));
      }
    }
  }

  private String retry(JobServers servers, List<Long> indexes) {
    if (!indexes.isEmpty()) {
      requireFailed(servers, indexes);
    }
    if (servers.haveApplied()) {
      return ask(servers, indexes);
    }
    try (JobSession session = servers.attach("retry");
        QueueAccess queue = servers.queue(type, "retry")) {
      JobSummary seen = session.summary();
      if (seen.view().phase() == Phase.COMPLETE && seen.failed() == 0) {
        return "job %s is complete, and no item has failed.".formatted(job);
      }
      session.lead();
      String outcome = new Republisher(session, queue, session.calls().retry()).retry(indexes);
      if (servers.own()) {
        JobList.LastSeen.write(folder(job), session);
      }
      return outcome + servers.toGoOn();
    }
  }
}
