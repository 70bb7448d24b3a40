package io.gleaner.coordinator.controller.job.spec;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.coordinator.controller.job.JobCondition.ConditionType;
import io.gleaner.coordinator.controller.job.JobSpec;
import io.gleaner.coordinator.controller.job.JobStatus;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the JSON {@code spec} of a batch/v1 Job and fills in its defaults. */
public final class JobSpecJson {
  /** Kubernetes' JobSpec as a client sends it, with the fields in the order of the Go struct. */
  private record SentJobSpec(
      @Nullable Integer parallelism,
      @Nullable Integer completions,
      @Nullable Long activeDeadlineSeconds,
      @Nullable SentFailurePolicy podFailurePolicy,
      @Nullable SentSuccessPolicy successPolicy,
      @Nullable Integer backoffLimit,
      @Nullable Integer backoffLimitPerIndex,
      @Nullable Integer maxFailedIndexes,
      @Nullable JsonNode selector,
      @Nullable Boolean manualSelector,
      @Nullable JsonNode template,
      @Nullable Integer ttlSecondsAfterFinished,
      @Nullable String completionMode,
      @Nullable Boolean suspend,
      @Nullable String podReplacementPolicy,
      @Nullable String managedBy) {}

  private record SentFailurePolicy(@Nullable List<SentFailureRule> rules) {}

  private record SentFailureRule(
      @Nullable String action,
      @Nullable SentExitCodes onExitCodes,
      @Nullable List<SentCondition> onPodConditions) {}

  private record SentExitCodes(
      @Nullable String containerName, @Nullable String operator, @Nullable List<Integer> values) {}

  private record SentCondition(@Nullable String type, @Nullable String status) {}

  private record SentSuccessPolicy(@Nullable List<SentSuccessRule> rules) {}

  private record SentSuccessRule(
      @Nullable String succeededIndexes, @Nullable Integer succeededCount) {}

  /**
   * The template fields that may be changed while a Job is suspended, in addition to each
   * container's resources. See {@code validatePodTemplateUpdate} in Kubernetes 1.36 (KEP 2926, KEP
   * 5440).
   */
  private static final List<String> MUTABLE_TEMPLATE_FIELDS =
      List.of(
          "/metadata/labels",
          "/metadata/annotations",
          "/spec/affinity/nodeAffinity",
          "/spec/nodeSelector",
          "/spec/tolerations",
          "/spec/schedulingGates");

  private JobSpecJson() {}

  /**
   * Returns a copy of the spec with all defaults filled in, as the API server would store it. This
   * corresponds to Kubernetes' {@code SetDefaults_Job}. A malformed spec causes the same exception
   * as in {@link GoJson#read}.
   */
  public static ObjectNode withDefaults(JsonNode sent) {
    JsonNodeFactory json = JsonNodeFactory.instance;
    ObjectNode spec = GoJson.write(GoJson.read("spec", sent, SentJobSpec.class));
    fillCounts(spec);
    // With backoffLimitPerIndex, the Job-wide backoffLimit is unlimited by default.
    int limit =
        spec.has("backoffLimitPerIndex") ? Integer.MAX_VALUE : JobSpec.DEFAULT_BACKOFF_LIMIT;
    spec.putIfAbsent("backoffLimit", json.numberNode(limit));
    spec.putIfAbsent("manualSelector", json.booleanNode(false));
    spec.putIfAbsent("completionMode", json.textNode("NonIndexed"));
    spec.putIfAbsent("suspend", json.booleanNode(false));
    // A podFailurePolicy needs to know how a worker ended, so the replacement must wait until then.
    String replacement = spec.has("podFailurePolicy") ? "Failed" : "TerminatingOrFailed";
    spec.putIfAbsent("podReplacementPolicy", json.textNode(replacement));
    for (String policy : List.of("podFailurePolicy", "successPolicy")) {
      if (spec.get(policy) instanceof ObjectNode policyJson) {
        policyJson.putIfAbsent("rules", json.arrayNode());
      }
    }
    for (JsonNode rule : spec.path("podFailurePolicy").path("rules")) {
      for (JsonNode pattern : rule.path("onPodConditions")) {
        if (pattern.path("status").asText().isEmpty()) {
          ((ObjectNode) pattern).put("status", "True");
        }
      }
    }
    return spec;
  }

  /**
   * Fills in the defaults of parallelism and completions, which must be stored with the Job.
   * Completions defaults to 1 only if neither field is given, so without storing it, setting
   * parallelism later would change it.
   */
  public static void fillCounts(ObjectNode spec) {
    if (!spec.has("parallelism")) {
      spec.putIfAbsent("completions", spec.numberNode(1));
      spec.put("parallelism", 1);
    }
  }

  static Object shown(ObjectNode spec, String field) {
    return GoJson.shown(GoJson.read("spec", spec, SentJobSpec.class))
        .get(Character.toUpperCase(field.charAt(0)) + field.substring(1));
  }

  /**
   * Converts a JSON spec to the controller's {@link JobSpec}. The spec must have passed {@link
   * JobValidation}.
   */
  public static JobSpec read(JsonNode sent) {
    ObjectNode spec = withDefaults(sent);
    spec.set("restartPolicy", spec.at("/template/spec/restartPolicy"));
    return GoJson.read(
        "spec", spec.without(List.of("selector", "manualSelector", "template")), JobSpec.class);
  }

  /**
   * Returns whether the Job's template may be changed: either the Job has not started, or it is
   * suspended and has no active worker.
   */
  public static boolean isTemplateOpen(JobStatus status) {
    return status.startTime() == null
        || (status.is(ConditionType.SUSPENDED) && status.active() == 0);
  }

  /**
   * Returns a copy of {@code before} in which the template fields that a suspended Job may change
   * have their values from {@code after}. Any remaining difference between the two templates is a
   * forbidden change.
   */
  public static JsonNode carried(JsonNode before, JsonNode after) {
    ObjectNode spec = before.deepCopy();
    if (!(spec.path("template") instanceof ObjectNode template)) {
      return spec;
    }
    List<String> mutable = new ArrayList<>(MUTABLE_TEMPLATE_FIELDS);
    for (String list : List.of("/spec/containers/", "/spec/initContainers/")) {
      for (int i = 0; template.at(list + i).isObject(); i++) {
        mutable.add(list + i + "/resources/requests");
        mutable.add(list + i + "/resources/limits");
      }
    }
    mutable.forEach(field -> copyField(template, after.path("template"), field));
    return spec;
  }

  private static void copyField(ObjectNode template, JsonNode wanted, String field) {
    int slash = field.lastIndexOf('/');
    String parent = field.substring(0, slash);
    ObjectNode object = template.withObject(parent);
    if (wanted.at(field).isMissingNode()) {
      object.remove(field.substring(slash + 1));
    } else {
      object.set(field.substring(slash + 1), wanted.at(field).deepCopy());
    }
    if (object.isEmpty() && wanted.at(parent).isMissingNode()) {
      int above = parent.lastIndexOf('/');
      template.withObject(parent.substring(0, above)).remove(parent.substring(above + 1));
    }
  }
}
