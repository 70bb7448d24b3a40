package io.gleaner.coordinator.job.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.coordinator.job.JobSpec.CompletionMode;
import io.gleaner.coordinator.job.JobSpec.PodReplacementPolicy;
import io.gleaner.item.KubernetesWord;
import java.util.Comparator;
import java.util.List;

/**
 * What the API server refuses in a Job, in its order and its words. Kubernetes: {@code ValidateJob}
 * and {@code ValidateJobUpdate}.
 */
public final class JobValidation {
  /** So many indexes may run at once, and fail; with more completions there are other limits. */
  private static final int MANY = 100_000;

  private static final int MOST_WITH_MANY_COMPLETIONS = 10_000;
  private static final String RESTART_POLICY = "spec.template.spec.restartPolicy";

  private final ObjectNode spec;
  private final ErrorList errors = new ErrorList();

  private JobValidation(JsonNode sent) {
    this.spec = JobSpecJson.withDefaults(sent);
  }

  /** What is wrong with a new Job, if anything; throws as {@link JobSpecJson#withDefaults}. */
  public static List<ValidationError> ofNew(String name, JsonNode sent) {
    JobValidation validation = new JobValidation(sent);
    validation.errors.name(name);
    validation.spec(name);
    validation.hostname(name);
    return validation.errors.errors();
  }

  /**
   * What is wrong with a change, if anything: whatever is refused of a new Job, but its name, and
   * changes of fields that stay as they are. Throws as {@link JobSpecJson#withDefaults}.
   */
  public static List<ValidationError> ofChanged(String name, JsonNode before, JsonNode after) {
    JobValidation validation = new JobValidation(after);
    validation.spec(name);
    validation.changes(JobSpecJson.withDefaults(before));
    return validation.errors.errors();
  }

  private void spec(String name) {
    numbers();
    if (spec.has("managedBy")) {
      errors.managedBy("spec.managedBy", spec.get("managedBy").textValue());
    }
    completionMode();
    new PolicyValidation(spec, errors).policies();
    podReplacementPolicy();
    restartPolicy();
    if (spec.get("manualSelector").booleanValue() && !spec.has("selector")) {
      // Whoever makes the selector has to make one; without, none of the pods would be the Job's.
      errors.required("spec.selector", "");
      String detail = "`selector` does not match template `labels`";
      errors.invalid("spec.template.metadata.labels", spec.nullNode(), detail);
    }
    errors.label("spec.template.labels", name);
  }

  private void numbers() {
    String counts =
        "parallelism completions activeDeadlineSeconds backoffLimit ttlSecondsAfterFinished"
            + " backoffLimitPerIndex maxFailedIndexes";
    for (String field : counts.split(" ", -1)) {
      errors.notNegative("spec." + field, spec.get(field));
    }
    boolean bounded = spec.has("backoffLimitPerIndex") || !spec.has("maxFailedIndexes");
    errors.require(bounded, "spec.backoffLimitPerIndex", "when maxFailedIndexes is specified");
  }

  private boolean isIndexed() {
    return spec.path("completionMode").asText().equals(CompletionMode.INDEXED.text());
  }

  private void completionMode() {
    String mode = spec.path("completionMode").asText();
    List<String> modes = KubernetesWord.texts(CompletionMode.values());
    if (isIndexed()) {
      indexed();
    } else if (modes.contains(mode)) {
      for (String field : List.of("backoffLimitPerIndex", "maxFailedIndexes")) {
        if (spec.has(field)) {
          errors.invalid("spec." + field, spec.get(field), "requires indexed completion mode");
        }
      }
    } else {
      errors.oneOf("spec.completionMode", mode, modes);
    }
  }

  private void indexed() {
    boolean counted = spec.has("completions");
    int completions = spec.path("completions").intValue();
    int maxFailed = spec.path("maxFailedIndexes").intValue();
    String most = "spec.maxFailedIndexes";
    errors.require(counted, "spec.completions", "when completion mode is Indexed");
    atMost("parallelism", MANY, " when completion mode is Indexed");
    boolean borne = !counted || !spec.has("maxFailedIndexes") || maxFailed <= completions;
    errors.must(borne, most, maxFailed, "must be less than or equal to completions");
    atMost("maxFailedIndexes", MANY, "");
    if (completions > MANY && spec.has("backoffLimitPerIndex")) {
      String above = "must be specified when completions is above " + MANY;
      errors.require(spec.has("maxFailedIndexes"), most, above);
      String when =
          " when completions are above " + MANY + " and used with backoff limit per index";
      atMost("parallelism", MOST_WITH_MANY_COMPLETIONS, when);
      atMost("maxFailedIndexes", MOST_WITH_MANY_COMPLETIONS, when);
    }
  }

  private void atMost(String field, int limit, String when) {
    int value = spec.path(field).intValue();
    String detail = "must be less than or equal to " + limit + when;
    errors.must(value <= limit, "spec." + field, value, detail);
  }

  private void podReplacementPolicy() {
    List<String> supported =
        spec.has("podFailurePolicy")
            ? List.of(PodReplacementPolicy.FAILED.text())
            : KubernetesWord.texts(PodReplacementPolicy.values());
    String policy = spec.path("podReplacementPolicy").asText();
    errors.oneOf("spec.podReplacementPolicy", policy, supported);
  }

  private void restartPolicy() {
    List<String> known = List.of("OnFailure", "Never");
    String policy = spec.at("/template/spec/restartPolicy").asText();
    if (policy.isEmpty() || policy.equals("Always")) {
      // A pod's own default is Always.
      errors.required(RESTART_POLICY, "valid values: \"OnFailure\", \"Never\"");
    } else if (!known.contains(policy)) {
      // No pod has it, and no Job's pod has it.
      errors.oneOf(RESTART_POLICY, policy, List.of("Always", "OnFailure", "Never"));
      errors.oneOf(RESTART_POLICY, policy, known);
    } else if (spec.has("podFailurePolicy") && !policy.equals("Never")) {
      errors.invalid(
          RESTART_POLICY, policy, "only \"Never\" is supported when podFailurePolicy is specified");
    }
  }

  /** The pods of an Indexed Job are called by its name and their index. */
  private void hostname(String name) {
    int completions = spec.path("completions").intValue();
    String longest = name + "-" + (completions - 1);
    boolean fits = !isIndexed() || completions <= 0 || ErrorList.isLabel(longest);
    String detail = "will not able to create pod with invalid DNS label: " + longest;
    errors.must(fits, "metadata.name", name, detail);
  }

  private void changes(ObjectNode before) {
    JsonNode completions = spec.path("completions");
    if (!isIndexed()) {
      immutable(before, "completions");
    } else if (spec.has("completions")
        && !completions.equals(before.get("completions"))
        && !completions.equals(spec.get("parallelism"))) {
      // Both may change together, to the same number.
      String detail = "can only be modified in tandem with spec.parallelism";
      errors.invalid("spec.completions", completions, detail);
    }
    String fixed =
        "selector template completionMode podFailurePolicy backoffLimitPerIndex managedBy"
            + " successPolicy";
    for (String field : fixed.split(" ", -1)) {
      immutable(before, field);
    }
  }

  private void immutable(ObjectNode before, String field) {
    // By their texts: Jackson tells equal numbers apart by the types that hold them.
    Comparator<JsonNode> values = Comparator.comparing(JsonNode::toString);
    if (!before.path(field).equals(values, spec.path(field))) {
      errors.invalid("spec." + field, JobSpecJson.shown(spec, field), "field is immutable");
    }
  }
}
