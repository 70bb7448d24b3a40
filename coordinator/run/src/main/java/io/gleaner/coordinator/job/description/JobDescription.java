package io.gleaner.coordinator.job.description;

import io.gleaner.command.CommandReading;
import io.gleaner.coordinator.input.ItemFormat;
import io.gleaner.coordinator.job.policy.JobParameters;
import io.gleaner.coordinator.job.policy.JobPolicy;
import io.gleaner.coordinator.job.policy.StartOrder;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.InputRule;
import io.gleaner.ledger.LedgerParameters;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.Naming;
import io.gleaner.settings.Setting.Applier;
import io.gleaner.settings.Settings;
import io.gleaner.settings.SettingsCheck;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a Job does, wherever it runs. Flags, manifests and the Java API all produce this value, and
 * {@link #check} is the one place that validates it.
 *
 * @param format how the input is split into items
 * @param command the command for each item, with its placeholders; empty for a Java handler
 * @param knownReading what the command names, or null if {@link #read} has not been called
 */
public record JobDescription(
    ItemFormat format,
    List<Bytes> command,
    HandlerSettings handler,
    JobPolicy policy,
    @Nullable CommandReading knownReading) {
  /** Describes a Job whose command has not been read. */
  public JobDescription(
      ItemFormat format, List<Bytes> command, HandlerSettings handler, JobPolicy policy) {
    this(format, command, handler, policy, null);
  }

  /** Describes a Job with these settings, which may be invalid. */
  public static JobDescription of(ItemFormat format, List<Bytes> command, Settings settings) {
    return new JobDescription(
        format,
        command,
        new HandlerSettings(settings.appliedBy(Applier.WORKERS)),
        new JobPolicy(settings.appliedBy(Applier.LEDGER)));
  }

  /**
   * Reports each invalid setting.
   *
   * @param invalid receives a setting's name, and a phrase that completes a sentence about it
   */
  public void check(Naming naming, BiConsumer<String, String> invalid) {
    List<String> words = command.stream().map(Bytes::text).toList();
    SettingsCheck.run(handler.values().withAll(policy.values()), words, naming, invalid);
  }

  /** Returns what the ledger stores for a valid description whose input is read by this rule. */
  public LedgerSpec ledgerSpec(InputRule rule) {
    return ledgerSpec(rule, Optional::empty);
  }

  /**
   * Returns what the ledger stores, in a form that also shows whether an earlier release expanded
   * the command in another way.
   *
   * @param first supplies the first item, if it is known. It is asked only if {@link
   *     HandlerSettings#mayHaveCounts} is true.
   */
  public LedgerSpec ledgerSpec(InputRule rule, Supplier<Optional<Bytes>> first) {
    String parameters = JobParameters.text(format, handler, command);
    if (handler.mayHaveCounts(command)) {
      boolean matters =
          first.get().map(handler.words(command)::hasCountInPlaceOfColumn).orElse(true);
      parameters = LedgerParameters.parse(parameters).withCounts(matters).text();
    }
    return policy.ledgerSpec(
        JobParameters.withInputRule(parameters, rule), handler.chunk(), handler.columns());
  }

  /**
   * Returns this description for a run, which learns when its workers die. Their leases therefore
   * grow, unless the user has chosen a fixed one.
   */
  public JobDescription forRun() {
    boolean chosen =
        policy.values().has(JobSettings.LEASE) || handler.values().has(JobSettings.MAX_LEASE);
    return chosen ? this : with(handler.with(JobSettings.MAX_LEASE, JobSettings.RUN_MAX_LEASE));
  }

  /** Returns the rule by which the Job sorts its items, if it does. */
  public Optional<StartOrder> order() {
    return StartOrder.of(policy.values(), handler.columns());
  }

  /**
   * Returns a copy that keeps the {@link #reading} of its command, so that all steps of a run share
   * one. The description must be valid.
   */
  public JobDescription read(Map<String, String> env) {
    return new JobDescription(format, command, handler, policy, reading(env));
  }

  /** Returns what the command names. It is read now, unless {@link #read} has done that. */
  public CommandReading reading(Map<String, String> env) {
    return knownReading != null ? knownReading : CommandReading.of(handler, command, env);
  }

  /** Returns a copy with other handler settings, which must give the command the same meaning. */
  public JobDescription with(HandlerSettings other) {
    return new JobDescription(format, command, other, policy, knownReading);
  }
}
