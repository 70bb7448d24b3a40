package io.gleaner.coordinator.controller.job.spec;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.coordinator.controller.job.IndexRanges;
import io.gleaner.coordinator.controller.job.JobSpec.CompletionMode;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Validates a Job's {@code podFailurePolicy} and {@code successPolicy}, and adds the problems to
 * {@code errors}.
 */
record PolicyValidation(ObjectNode spec, ErrorList errors) {
  private static final int MAX_RULES = 20;
  private static final int MAX_EXIT_CODES = 255;
  private static final int MAX_PATTERNS = 20;
  private static final int MAX_INDEXES_LENGTH = 64 * 1024;

  void policies() {
    JsonNode failureRules = spec.path("podFailurePolicy").path("rules");
    String path = "spec.podFailurePolicy.rules";
    errors.atMost(path, failureRules.size(), MAX_RULES);
    for (int i = 0; i < failureRules.size(); i++) {
      failureRule(path + "[" + i + "]", failureRules.get(i));
    }
    if (spec.has("successPolicy")) {
      successPolicy(spec.get("successPolicy"));
    }
  }

  private void failureRule(String path, JsonNode rule) {
    String action = rule.path("action").asText();
    if (!action.equals("FailIndex")) {
      oneOf(path + ".action", action, List.of("Count", "FailIndex", "FailJob", "Ignore"));
    } else if (!spec.has("backoffLimitPerIndex")) {
      errors.invalid(path + ".action", action, "requires the backoffLimitPerIndex to be set");
    }
    boolean aboutExits = rule.has("onExitCodes");
    if (aboutExits) {
      exitCodes(path + ".onExitCodes", rule.get("onExitCodes"));
    }
    JsonNode patterns = rule.path("onPodConditions");
    errors.atMost(path + ".onPodConditions", patterns.size(), MAX_PATTERNS);
    for (int i = 0; i < patterns.size(); i++) {
      String field = path + ".onPodConditions[" + i + "]";
      JsonNode pattern = patterns.get(i);
      errors.conditionType(field + ".type", pattern.path("type").asText());
      String status = pattern.path("status").asText();
      oneOf(field + ".status", status, List.of("False", "True", "Unknown"));
    }
    if (aboutExits != patterns.isEmpty()) {
      String number = aboutExits ? "both %s is not supported" : "one of %s is required";
      String fields = number.formatted("OnExitCodes and OnPodConditions");
      errors.add(path, "Invalid value: specifying " + fields);
    }
  }

  private void oneOf(String field, String value, List<String> supported) {
    if (value.isEmpty()) {
      List<String> quoted = supported.stream().map(ValidationError::quoted).toList();
      errors.required(field, "valid values: [" + String.join(" ", quoted) + "]");
    } else {
      errors.oneOf(field, value, supported);
    }
  }

  private void exitCodes(String path, JsonNode codes) {
    String operator = codes.path("operator").asText();
    oneOf(path + ".operator", operator, List.of("In", "NotIn"));
    JsonNode container = codes.get("containerName");
    if (container != null) {
      String detail = "must be one of the container or initContainer names in the pod template";
      errors.must(isInTemplate(container), path + ".containerName", container, detail);
    }
    String where = path + ".values";
    JsonNode values = codes.path("values");
    if (values.isEmpty()) {
      JsonNode shown = codes.has("values") ? values : spec.nullNode();
      errors.invalid(where, shown, "at least one value is required");
    }
    errors.atMost(where, values.size(), MAX_EXIT_CODES);
    List<Integer> all = values.valueStream().map(JsonNode::intValue).toList();
    Set<Integer> seen = new HashSet<>();
    for (int i = 0; i < all.size(); i++) {
      int value = all.get(i);
      String one = where + "[" + i + "]";
      boolean zero = value == 0 && operator.equals("In");
      errors.must(!zero, one, value, "must not be 0 for the In operator");
      if (!seen.add(value)) {
        errors.add(one, "Duplicate value: " + value);
      }
    }
    errors.must(all.stream().sorted().toList().equals(all), where, values, "must be ordered");
  }

  private boolean isInTemplate(JsonNode container) {
    JsonNode pod = spec.at("/template/spec");
    return Stream.of("containers", "initContainers")
        .flatMap(list -> pod.path(list).valueStream())
        .anyMatch(declared -> declared.path("name").asText().equals(container.textValue()));
  }

  private void successPolicy(JsonNode policy) {
    if (!spec.get("completionMode").textValue().equals(CompletionMode.INDEXED.text())) {
      Object shown = JobSpecJson.shown(spec, "successPolicy");
      errors.invalid("spec.successPolicy", shown, "requires indexed completion mode");
      return;
    }
    if (!spec.has("completions")) {
      // The missing completions field has already been reported, and the indexes cannot be checked
      // without it.
      return;
    }
    JsonNode rules = policy.get("rules");
    String path = "spec.successPolicy.rules";
    String detail = "at least one rules must be specified when the successPolicy is specified";
    errors.require(!rules.isEmpty(), path, detail);
    errors.atMost(path, rules.size(), MAX_RULES);
    for (int i = 0; i < rules.size(); i++) {
      successRule(path + "[" + i + "]", rules.get(i), spec.get("completions").intValue());
    }
  }

  private void successRule(String path, JsonNode rule, int completions) {
    JsonNode indexes = rule.get("succeededIndexes");
    JsonNode wanted = rule.get("succeededCount");
    String detail = "at least one of succeededCount or succeededIndexes must be specified";
    errors.require(indexes != null || wanted != null, path, detail);
    int total = Integer.MAX_VALUE;
    if (indexes != null) {
      String field = path + ".succeededIndexes";
      errors.notLonger(field, indexes.textValue(), MAX_INDEXES_LENGTH);
      total = indexes(field, indexes.textValue(), completions);
    }
    if (wanted == null) {
      return;
    }
    String field = path + ".succeededCount";
    errors.notNegative(field, wanted);
    notAbove(field, wanted, completions, "specified completions");
    notAbove(field, wanted, total, "indexes in the specified succeededIndexes field");
  }

  private void notAbove(String field, JsonNode count, int max, String what) {
    String detail = "must be less than or equal to %s (the number of %s)".formatted(max, what);
    errors.must(count.intValue() <= max, field, count, detail);
  }

  /**
   * Returns the number of indexes in a text such as {@code 0,4-7}. If the text is invalid, adds an
   * error and returns 0.
   */
  private int indexes(String field, String text, int completions) {
    try {
      return IndexRanges.parse(text, completions).total();
    } catch (IllegalArgumentException e) {
      errors.invalid(field, text, "error parsing succeededIndexes: " + e.getMessage());
      return 0;
    }
  }
}
