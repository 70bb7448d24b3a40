package io.gleaner.coordinator.job.files;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gleaner.coordinator.owner.Owner;
import io.gleaner.coordinator.plan.ListCounts;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.disk.OwnPath;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.Phase;
import io.gleaner.platform.ThisHost;
import io.gleaner.statefolder.StateEntry;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * What a run has last noted of its progress in the state folder, for commands on nodes that cannot
 * reach its embedded Redis.
 *
 * @param figures the result of {@link #figuresOf}
 * @param slurmNode Slurm's name for the run's node, or an empty string if Slurm has not started the
 *     run
 */
public record LastProgress(
    Map<String, @Nullable Object> figures,
    ListCounts counts,
    String status,
    long openedAt,
    String slurmNode) {
  private static final String FILE = StateEntry.PROGRESS.fileName();

  /** Describes a Job that this process runs. */
  public static LastProgress of(JobSnapshot job, ListCounts counts) {
    return new LastProgress(
        figuresOf(job),
        counts,
        Texts.status(job),
        job.openedAt(),
        System.getenv().getOrDefault("SLURMD_NODENAME", ""));
  }

  /** Returns the simple fields of {@code gleaner status -o json}, in their order. */
  public static Map<String, @Nullable Object> figuresOf(JobSnapshot job) {
    Map<String, @Nullable Object> figures = new LinkedHashMap<>();
    figures.put("job", job.job());
    figures.put("uid", job.uid());
    figures.put("phase", job.view().phase().text());
    figures.put("reason", job.view().reason());
    figures.put("total", job.total() < 0 ? null : job.total());
    figures.put("filled", job.filled());
    figures.put("done", job.done());
    figures.put("failed", job.failed());
    figures.put("running", job.running());
    figures.put("waiting", job.waiting());
    figures.put("retries", job.retries());
    figures.put("waitingResults", job.waitingResults());
    figures.put("waitingResultBytes", job.waitingResultBytes());
    figures.put("quiescent", job.view().quiescent());
    figures.put("suspended", job.view().suspended());
    figures.put("finishing", job.view().draining());
    figures.put("cancelled", job.cancelled());
    figures.put("leader", job.leader());

    return figures;
  }

  /** Returns the note if this owner of the folder has written it. */
  public static Optional<LastProgress> read(StateFolder folder, Owner owner) {
    try {
      JsonMapper mapper = new JsonMapper();
      JsonNode json = mapper.readTree(folder.note(FILE).orElse("{}"));
      if (json.path("pid").asLong() != owner.pid()
          || !json.path("node").asText().equals(owner.node())) {
        return Optional.empty();
      }
      long total = json.path("total").asLong();
      return Optional.of(
          new LastProgress(
              mapper.readerForMapOf(Object.class).readValue(json.path("figures")),
              new ListCounts(
                  total < 0 ? OptionalLong.empty() : OptionalLong.of(total),
                  json.path("filled").asLong(),
                  json.path("done").asLong(),
                  json.path("waiting").asLong(),
                  json.path("kept").asLong()),
              json.path("status").asText(),
              json.path("openedAt").asLong(),
              json.path("slurmNode").asText()));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Replaces the note atomically. It neither syncs nor waits for space on a full disk. */
  public void write(StateFolder folder) throws IOException {
    folder.requireNotReplaced();
    OwnPath draft = folder.own().child(FILE + ".new");
    try (JsonGenerator json =
        new JsonFactory().createGenerator(Files.newOutputStream(draft.path()))) {
      json.writeStartObject();
      json.writeNumberField("pid", ProcessHandle.current().pid());
      json.writeStringField("node", ThisHost.name());
      json.writeStringField("slurmNode", slurmNode);
      json.writeStringField("status", status);
      json.writeNumberField("openedAt", openedAt);
      json.writeNumberField("total", counts.total().orElse(-1));
      json.writeNumberField("filled", counts.filled());
      json.writeNumberField("done", counts.done());
      json.writeNumberField("waiting", counts.waiting());
      json.writeNumberField("kept", counts.kept());
      json.writeObjectFieldStart("figures");
      for (Map.Entry<String, @Nullable Object> figure : figures.entrySet()) {
        json.writeObjectField(figure.getKey(), figure.getValue());
      }
      json.writeEndObject();
      json.writeEndObject();
    }
    draft.moveTo(folder.own().child(FILE));
  }

  /** Returns whether the Job had ended. */
  public boolean ended() {
    return status.equals(Phase.COMPLETE.text()) || status.equals(Phase.FAILED.text());
  }

  /** Returns the Job's row in the list of Jobs. */
  public LastSeen listed() {
    return LastSeen.of(status, counts, openedAt);
  }
}
