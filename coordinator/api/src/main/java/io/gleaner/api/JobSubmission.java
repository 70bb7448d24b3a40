package io.gleaner.api;

import io.gleaner.coordinator.input.InputRule;
import io.gleaner.coordinator.input.ItemFormat;
import io.gleaner.coordinator.job.description.JobParameters;
import io.gleaner.coordinator.job.description.JobPolicy;
import io.gleaner.coordinator.submitted.HandedOverItems;
import io.gleaner.coordinator.submitted.Submitter;
import io.gleaner.failure.Notices;
import io.gleaner.item.Chunk;
import io.gleaner.ledger.ColumnRecord;
import io.gleaner.ledger.LedgerParameters;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.notation.JobName;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.Setting;
import io.gleaner.settings.Settings;

/**
 * Carries out {@link JobBuilder#submit} for valid settings.
 *
 * @param keepMillis how long the Job is kept after its end, or {@link LedgerSpec#UNSET}
 */
record JobSubmission(
    JobName name, Items items, Settings settings, long keepMillis, Notices notices) {
  /** Submits the Job, and returns a handle that closes the client if it owns it. */
  Job submit(GleanerClient client, boolean ownsClient) {
    InputRule rule = items.wantedRule();
    boolean columns = items.format() == ItemFormat.CSV || settings.get(JobSettings.COLUMNS);
    try (HandedOverItems list =
        new HandedOverItems(() -> items.read(rule, notices), items.canReadAgain())) {
      Submitter.Order order =
          new Submitter.Order(
              name,
              spec(columns),
              keepMillis,
              columns ? ColumnRecord.Kind.ROWS : ColumnRecord.Kind.WHOLE,
              list);
      Submitter.Outcome outcome =
          client.call(call -> new Submitter(client.servers(), order, call).submit());
      return new ClientJob(client, outcome.job(), outcome.created(), ownsClient);
    }
  }

  private LedgerSpec spec(boolean columns) {
    Settings policy =
        settings.appliedBy(Setting.Applier.LEDGER).with(JobSettings.DISCARD_RESULTS, true);
    String parameters =
        LedgerParameters.parse(
                JobParameters.withInputRule(JobParameters.text(items.format()), items.wantedRule()))
            .asSubmitted()
            .text();
    return new JobPolicy(policy).ledgerSpec(parameters, Chunk.SIZE, columns);
  }
}
