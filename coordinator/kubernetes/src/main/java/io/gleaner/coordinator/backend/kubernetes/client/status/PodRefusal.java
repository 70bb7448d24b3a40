package io.gleaner.coordinator.backend.kubernetes.client.status;

import io.fabric8.kubernetes.api.model.Quantity;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Interprets the message of a FailedCreate event, with which a controller says why the cluster has
 * refused its pod. This covers the rules that {@code Admission} cannot read or does not know.
 */
record PodRefusal(String message) {
  private static final Pattern QUOTA =
      Pattern.compile("exceeded quota: .*requested: (\\S+), used: \\S+, limited: (\\S+)");
  private static final Pattern RESOURCES =
      Pattern.compile(
          "must specify .*(cpu|memory)|(maximum|minimum) \\S+ usage per|limit to request ratio|must be less than or equal to \\S+ limit");
  private static final Pattern SECURITY =
      Pattern.compile("violates PodSecurity|validate against any security context constraint");
  private static final Pattern AMOUNT = Pattern.compile("([^=,]+)=([0-9.]+[a-zA-Z]*)");

  /** Returns true if a quota is used up, and would admit the pod once others have ended. */
  boolean waitsForQuota() {
    return message.contains("exceeded quota") && !exceedsWholeQuota();
  }

  /** Returns true if the pod will be refused until somebody changes it or the namespace. */
  boolean isPermanent() {
    return concernsResources()
        || SECURITY.matcher(message).find()
        || message.contains(" is invalid: ");
  }

  /** Returns true if the pod's requests or limits are the reason for a permanent refusal. */
  boolean concernsResources() {
    return RESOURCES.matcher(message).find() || exceedsWholeQuota();
  }

  private boolean exceedsWholeQuota() {
    Matcher quota = QUOTA.matcher(message);
    if (!quota.find()) {
      return false;
    }
    Map<String, Quantity> limited = amounts(quota.group(2));
    return amounts(quota.group(1)).entrySet().stream()
        .anyMatch(
            it -> it.getValue().compareTo(limited.getOrDefault(it.getKey(), it.getValue())) > 0);
  }

  /** Parses a list such as {@code limits.cpu=2,pods=1}. */
  private static Map<String, Quantity> amounts(String list) {
    Map<String, Quantity> amounts = new HashMap<>();
    AMOUNT
        .matcher(list)
        .results()
        .forEach(it -> amounts.put(it.group(1), new Quantity(it.group(2))));
    return amounts;
  }
}
