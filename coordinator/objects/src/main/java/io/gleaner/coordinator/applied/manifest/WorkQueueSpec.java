package io.gleaner.coordinator.applied.manifest;

import static io.gleaner.settings.JobSettings.ACTIVE_DEADLINE;
import static io.gleaner.settings.JobSettings.AS_MANY_AS_FIT;
import static io.gleaner.settings.JobSettings.CLASSPATH;
import static io.gleaner.settings.JobSettings.COLUMNS;
import static io.gleaner.settings.JobSettings.CONCURRENCY;
import static io.gleaner.settings.JobSettings.HANDLER;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.config.SizeLimits;
import io.gleaner.coordinator.controller.job.JobSpec;
import io.gleaner.coordinator.controller.job.PodFailurePolicy;
import io.gleaner.coordinator.controller.job.spec.GoJson;
import io.gleaner.coordinator.controller.job.spec.JobSpecJson;
import io.gleaner.coordinator.input.Cleaning;
import io.gleaner.coordinator.input.InputNotices;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemCut;
import io.gleaner.coordinator.input.ItemFormat;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.input.TableRule;
import io.gleaner.coordinator.input.UsedKeys;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.coordinator.job.policy.JobParameters;
import io.gleaner.coordinator.revision.OutputClashes;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.InputRule;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.notation.Quantities;
import io.gleaner.placeholder.NumericHeader;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JsonFields;
import io.gleaner.settings.Settings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The spec of a WorkQueueJob, parsed and with defaults filled in.
 *
 * @param job the batch/v1 spec that governs its workers
 * @param command the command for each item, with placeholders; empty for a Java handler
 * @param rule the input rule that the ledger stores
 */
public record WorkQueueSpec(
    JobSpec job,
    Items items,
    List<String> command,
    JobDescription description,
    InputRule rule,
    @Nullable String onEnd,
    @Nullable String onEndUrl) {
  /** The fields that a WorkQueueJob shares with a batch/v1 Job. */
  public static final Set<String> JOB_FIELDS =
      Set.of(
          ("activeDeadlineSeconds backoffLimit managedBy parallelism podFailurePolicy"
                  + " podReplacementPolicy suspend template ttlSecondsAfterFinished")
              .split(" ", -1));

  /** The default podFailurePolicy, which interprets the exit codes of Gleaner's workers. */
  private static final JsonNode WORKER_POLICY = GoJson.write(PodFailurePolicy.GLEANER_WORKERS);

  /** The source of the items: either a file, with an empty list, or a list, with a null file. */
  public record Items(@Nullable String file, List<String> list, ItemCut cut) {}

  /**
   * Reads a spec without a mistake, and fills in defaults. Where it is watched, a controller and
   * not the ledger looks after its deadline, which does not run while the Job is suspended.
   */
  public static WorkQueueSpec read(ObjectNode json, boolean watched) {
    JobSpec job = JobSpecJson.read(job(json));
    JsonNode items = json.path("items");
    String named = items.path("format").asText("lines");
    ItemFormat format = ItemFormat.valueOf(named.toUpperCase(Locale.ROOT));
    int most = (int) bytes(json.path("maxItemBytes"), SizeLimits.DEFAULT);
    JobDescription description =
        describe(json, format, watched ? null : job.activeDeadlineSeconds());
    Set<String> usedNames = description.handler().columnNames(description.command());
    List<String> command = command(json);
    boolean cleaned = items.has("file") && format.isText() && !items.path("raw").asBoolean();
    InputRule rule = InputRule.forNewJob(cleaned, 0);
    ItemCut cut =
        new ItemCut(format, most)
            .with(cleaning(rule))
            .with(TableRule.forCommand(null, false, usedNames, command));
    return new WorkQueueSpec(
        job,
        new Items(items.path("file").textValue(), texts(items.path("list")), cut),
        command,
        description,
        rule,
        json.path("onEnd").textValue(),
        json.path("onEndUrl").textValue());
  }

  /** Returns how the workers run the items. */
  public HandlerSettings handler() {
    return description.handler();
  }

  /** Returns what the ledger stores for this Job. */
  public LedgerSpec ledger() {
    return description.ledgerSpec(rule);
  }

  /** Returns what the ledger stores, for a comparison with a Job that may exist already. */
  public LedgerSpec ledger(ItemSource source) {
    return description.ledgerSpec(rule, () -> firstItem(source));
  }

  private static Cleaning cleaning(InputRule rule) {
    return Cleaning.of(rule, new InputNotices("spec.items.raw: true"));
  }

  /**
   * Returns a copy for a Job whose file is read each time it is applied. The copy follows the input
   * rule of the Job that exists, if one does.
   */
  public WorkQueueSpec continuing(Optional<LedgerSpec> existing) {
    InputRule kept = existing.map(spec -> JobParameters.inputRule(spec.parameters())).orElse(rule);
    return new WorkQueueSpec(
        job,
        new Items(items.file(), items.list(), items.cut().with(cleaning(kept))),
        command,
        description,
        kept,
        onEnd,
        onEndUrl);
  }

  /**
   * Returns a copy whose workers know the keys that the command names and some item has.
   *
   * @param isStrict returns false for a Job that fills in keys only if its spec asks for columns
   */
  public WorkQueueSpec withKeysOf(ItemSource source, BooleanSupplier isStrict) {
    JsonFields fields = new JsonFields(handler(), description.command());
    HandlerSettings handler =
        fields.arePossible() && UsedKeys.haveAny(fields, source) && isStrict.getAsBoolean()
            ? fields.withColumns()
            : handler();
    if (!handler.columns() || handler.isStream() || items.cut().format() == ItemFormat.CSV) {
      return this;
    }
    UsedKeys keys = new UsedKeys(handler.columnNames(description.command()));
    try (ItemCursor cursor = source.items()) {
      keys.addAll(cursor);
    }
    return new WorkQueueSpec(
        job,
        items,
        command,
        description.with(handler.withKeys(keys.found())),
        rule,
        onEnd,
        onEndUrl);
  }

  /** Checks what each item needs, and the command against the first item. Returns any warnings. */
  public List<String> check(ItemSource source, BooleanSupplier isStrict) {
    List<String> warnings = new ArrayList<>(source.check(handler().needs()));
    OutputClashes.refuse(handler(), description.command(), source::items);
    Optional<Bytes> first = firstItem(source);
    if (first.isPresent()) {
      if (items.cut().format() == ItemFormat.CSV && !handler().isStream()) {
        NumericHeader.check(
            handler().textsWithPlaceholders(description.command()), first.get(), isStrict);
      }
      warnings.addAll(handler().checkFirst(description.command(), first.get(), isStrict));
    }
    return warnings;
  }

  /** Checks only the braces of a new Job's command against the first item. Returns any warnings. */
  public List<String> checkBraces(ItemSource source) {
    return firstItem(source)
        .filter(first -> handler().columns() && !handler().isStream())
        .map(first -> handler().words(description.command()).checkBraces(first, () -> true))
        .orElse(List.of());
  }

  private static Optional<Bytes> firstItem(ItemSource source) {
    try (ItemCursor cursor = source.items()) {
      return Optional.ofNullable(cursor.next()).map(WorkItem::body);
    }
  }

  /**
   * Returns the batch/v1 spec for the workers: a Job with a work queue, whose pods are never
   * restarted in place.
   */
  public static ObjectNode job(ObjectNode json) {
    ObjectNode job = json.deepCopy().retain(JOB_FIELDS);
    // Without parallelism or completions, Kubernetes would default to a Job with one completion.
    job.putIfAbsent("parallelism", job.numberNode(1));
    job.putIfAbsent("podFailurePolicy", WORKER_POLICY);
    if (job.path("template").path("spec") instanceof ObjectNode pod) {
      pod.putIfAbsent("restartPolicy", pod.textNode("Never"));
    }
    return job;
  }

  /**
   * Returns the description of a spec whose values are well-formed. It may be invalid.
   *
   * @param deadlineSeconds the deadline that the ledger applies, or null for none
   */
  static JobDescription describe(JsonNode spec, ItemFormat format, @Nullable Long deadlineSeconds) {
    Settings settings = SettingFields.read(spec);
    if (deadlineSeconds != null) {
      settings = settings.with(ACTIVE_DEADLINE, Duration.ofSeconds(deadlineSeconds));
    }
    if (spec.at("/items/format").asText().equals("csv")) {
      settings = settings.with(COLUMNS, true);
    }
    if (spec.at("/handler/stream").asBoolean()) {
      settings = settings.with(HANDLER, HandlerSettings.STREAM);
    }
    boolean counted = spec.has("parallelism") || settings.has(CONCURRENCY);
    boolean needsStated = new HandlerSettings(settings).resources().isStated();
    settings = settings.with(AS_MANY_AS_FIT, needsStated && !counted && !settings.has(CLASSPATH));
    return JobDescription.of(format, command(spec).stream().map(Bytes::utf8).toList(), settings);
  }

  static List<String> command(JsonNode spec) {
    JsonNode container = spec.at("/template/spec/containers/0");
    return Stream.of("command", "args")
        .flatMap(part -> texts(container.path(part)).stream())
        .toList();
  }

  static long bytes(JsonNode value, long fallback) {
    return value.isMissingNode() ? fallback : Quantities.bytes(value.asText());
  }

  static List<String> texts(JsonNode values) {
    return values.valueStream().map(JsonNode::asText).toList();
  }
}
