package io.gleaner.coordinator.description;

import io.gleaner.coordinator.input.InputRule;
import io.gleaner.coordinator.input.ItemFormat;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.options.HandlerSettings;
import io.gleaner.options.Setting;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * What a Job does, wherever it runs. Flags, manifests and the Java API all produce this value, and
 * {@link #check} is the one place that validates it.
 *
 * @param format how the input is split into items
 * @param command the command for each item, with its placeholders; empty for a Java handler
 */
public record JobDescription(
    ItemFormat format, List<Bytes> command, HandlerSettings handler, JobPolicy policy) {
  /** Reports each invalid setting, with a phrase that completes a sentence about it. */
  public void check(BiConsumer<Setting, String> invalid) {
    handler.check(command.stream().map(Bytes::text).toList(), invalid);
    policy.check(invalid);
  }

  /** Returns what the ledger stores for a valid description whose input is read by this rule. */
  public LedgerSpec ledgerSpec(InputRule rule) {
    return policy.ledgerSpec(
        JobParameters.withInputRule(JobParameters.text(format, handler, command), rule),
        handler.chunk());
  }

  /** Returns a copy with other handler settings. */
  public JobDescription with(HandlerSettings other) {
    return new JobDescription(format, command, other, policy);
  }
}
