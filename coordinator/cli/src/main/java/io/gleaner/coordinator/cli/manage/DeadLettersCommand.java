package io.gleaner.coordinator.cli.manage;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.messages.GivenUpMessages;
import io.gleaner.coordinator.watch.statistics.FailureCause;
import io.gleaner.coordinator.watch.statistics.FailureGroups;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.item.ItemNames;
import io.gleaner.ledger.DeadLetter;
import io.gleaner.ledger.FailedAttempt;
import io.gleaner.ledger.LedgerReading.NumberedDeadLetter;
import io.gleaner.ledger.LedgerReading.PendingStep;
import io.gleaner.notation.JobName;
import io.gleaner.statefolder.StateFolder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "dead-letters",
    description = "List the items that failed permanently, with their last errors.",
    footer = {"  gleaner dead-letters thumbs", "  gleaner dead-letters thumbs -o json"})
public final class DeadLettersCommand extends CommonOptions implements Runnable {
  @Parameters(index = "0", paramLabel = "NAME", description = "The Job's name.")
  private JobName job;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      description = "Output format: table or json (JSON Lines). Default: table.")
  private Format format = Format.TABLE;

  /** The index of the next dead letter to list. It is kept if the command has to reconnect. */
  private long from;

  /** The causes of the items that the table has listed. */
  private final List<FailureCause> causes = new ArrayList<>();

  @Override
  public void run() {
    locator()
        .reading()
        .attach(
            job, "dead-letters", attached -> list(attached.session(), attached.servers().folder()));
    if (causes.size() > 1) {
      context.sayVerbatim(summary());
    }
  }

  private String summary() {
    return FailureGroups.of(causes, it -> it).stream()
        .map(it -> "\n%9s × %s".formatted(Texts.number(it.members().size()), it.heading()))
        .collect(Collectors.joining("", Texts.count(causes.size(), "item") + " by cause:", ""));
  }

  private void list(JobSession session, StateFolder folder) {
    ItemNames names = JobFiles.itemNames(folder);
    Optional<GivenUpMessages> messages = GivenUpMessages.of(session);
    BitSet givenUp = messages.map(GivenUpMessages::items).orElseGet(BitSet::new);
    session.forEachDeadLetter(
        session.read(ledger -> ledger.indexesAwaiting(PendingStep.RETRY)).stream()
            .filter(index -> index >= from)
            .toList(),
        letter -> {
          boolean isGivenUp = givenUp.get(Math.toIntExact(letter.index()));
          NumberedDeadLetter shown =
              new NumberedDeadLetter(
                  session.positions().positionOf(letter.index()), letter.letter());
          context.println(
              format == Format.JSON
                  ? json(shown, isGivenUp)
                  : row(shown, names) + (isGivenUp ? " (given up)" : ""));
          from = letter.index() + 1;
          if (format != Format.JSON) {
            causes.add(FailureCause.of(letter.letter()));
          }
        });
    for (NumberedDeadLetter letter :
        messages
            .map(it -> it.withoutDeadLetter(new JobFiles(folder, session.uid())))
            .orElse(List.of())) {
      context.println(
          format == Format.JSON
              ? json(letter, /* givenUp= */ true)
              : row(letter, "attempts not recorded", names));
    }
  }

  private static String row(NumberedDeadLetter numbered, ItemNames names) {
    DeadLetter letter = numbered.letter();
    String attempts =
        "%s, exit %s%s"
            .formatted(
                Texts.count(letter.attempts(), "attempt"),
                letter.exitCode(),
                Texts.onHosts(letter.hosts()));
    return row(numbered, attempts, names);
  }

  private static String row(NumberedDeadLetter numbered, String attempts, ItemNames names) {
    DeadLetter letter = numbered.letter();
    return "%s\t%s\t%s\t%s"
        .formatted(
            numbered.index() + 1,
            names.name(letter.body(), 80),
            attempts,
            Texts.reason(letter.error(), letter.errorTail()));
  }

  private static String json(NumberedDeadLetter numbered, boolean givenUp) {
    DeadLetter letter = numbered.letter();
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("index", numbered.index()).put("number", numbered.index() + 1);
    json.put("item", letter.body().text());
    json.put("itemBase64", Base64.getEncoder().encodeToString(letter.body().array()));
    json.put("attempts", letter.attempts()).put("exitCode", letter.exitCode());
    json.put("error", letter.error()).put("errorTail", letter.errorTail());
    if (givenUp) {
      json.put("givenUp", true);
    }
    ArrayNode failures = json.putArray("failures");
    for (FailedAttempt failure : letter.failures()) {
      ObjectNode one = failures.addObject().put("attempt", failure.attempt());
      one.put("worker", failure.worker()).put("host", failure.host());
      one.put("exitCode", failure.exitCode());
      one.put("endedAt", Instant.ofEpochMilli(failure.endedAtMillis()).toString());
      one.put("durationMillis", failure.durationMillis()).put("error", failure.error());
    }
    return json.toString();
  }
}
