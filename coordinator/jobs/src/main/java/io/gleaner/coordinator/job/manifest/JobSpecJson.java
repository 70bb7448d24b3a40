package io.gleaner.coordinator.job.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.coordinator.job.JobCondition.ConditionType;
import io.gleaner.coordinator.job.JobSpec;
import io.gleaner.coordinator.job.JobStatus;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The {@code spec} of a batch/v1 Job as JSON: as its author wrote it, or with defaults. */
public final class JobSpecJson {
  /** Kubernetes' JobSpec as it is sent, in the order that Go has it in. */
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
   * What may change in the template of a suspended Job, beside the resources of each container.
   * Kubernetes 1.36: {@code validatePodTemplateUpdate} (KEP 2926, KEP 5440).
   */
  private static final List<String> OPEN_IN_TEMPLATE =
      List.of(
          "/metadata/labels",
          "/metadata/annotations",
          "/spec/affinity/nodeAffinity",
          "/spec/nodeSelector",
          "/spec/tolerations",
          "/spec/schedulingGates");

  private JobSpecJson() {}

  /**
   * A copy of the spec as the API server stores it: with every field set that has a default. Throws
   * as {@link GoJson#read}. Kubernetes: {@code SetDefaults_Job}.
   */
  public static ObjectNode withDefaults(JsonNode sent) {
    JsonNodeFactory json = JsonNodeFactory.instance;
    ObjectNode spec = GoJson.write(GoJson.read("spec", sent, SentJobSpec.class));
    fillCounts(spec);
    // With a limit of its own for each index, the limit for all is as good as none.
    int limit =
        spec.has("backoffLimitPerIndex") ? Integer.MAX_VALUE : JobSpec.DEFAULT_BACKOFF_LIMIT;
    spec.putIfAbsent("backoffLimit", json.numberNode(limit));
    spec.putIfAbsent("manualSelector", json.booleanNode(false));
    spec.putIfAbsent("completionMode", json.textNode("NonIndexed"));
    spec.putIfAbsent("suspend", json.booleanNode(false));
    // A podFailurePolicy wants to know how a worker ended before it is replaced.
    String replacement = spec.has("podFailurePolicy") ? "Failed" : "TerminatingOrFailed";
    spec.putIfAbsent("podReplacementPolicy", json.textNode(replacement));
    for (String policy : List.of("podFailurePolicy", "successPolicy")) {
      if (spec.get(policy) instanceof ObjectNode there) {
        there.putIfAbsent("rules", json.arrayNode());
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
   * Fills in defaults that must be kept with a Job, as the API server keeps them: completions is 1
   * only if neither it nor parallelism was given, so it would change when parallelism is set later.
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

  /** What the controller is to do, of a spec without an error by {@link JobValidation}. */
  public static JobSpec read(JsonNode sent) {
    ObjectNode spec = withDefaults(sent);
    spec.set("restartPolicy", spec.at("/template/spec/restartPolicy"));
    return GoJson.read(
        "spec", spec.without(List.of("selector", "manualSelector", "template")), JobSpec.class);
  }

  /** Whether the template may change: the Job never started, or is suspended and has stopped. */
  public static boolean isTemplateOpen(JobStatus status) {
    return status.startTime() == null
        || (status.is(ConditionType.SUSPENDED) && status.active() == 0);
  }

  /**
   * A copy of the spec before a change, with all that may change as it is after it: what then still
   * differs must not.
   */
  public static JsonNode carried(JsonNode before, JsonNode after) {
    ObjectNode spec = before.deepCopy();
    if (!(spec.path("template") instanceof ObjectNode template)) {
      return spec;
    }
    List<String> open = new ArrayList<>(OPEN_IN_TEMPLATE);
    for (String list : List.of("/spec/containers/", "/spec/initContainers/")) {
      for (int i = 0; template.at(list + i).isObject(); i++) {
        open.add(list + i + "/resources/requests");
        open.add(list + i + "/resources/limits");
      }
    }
    open.forEach(field -> take(template, after.path("template"), field));
    return spec;
  }

  private static void take(ObjectNode template, JsonNode wanted, String field) {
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
