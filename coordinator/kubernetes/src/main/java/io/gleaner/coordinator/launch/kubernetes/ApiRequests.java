package io.gleaner.coordinator.launch.kubernetes;

import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.coordinator.launch.kubernetes.Permissions.Permission;
import io.gleaner.failure.GleanerException;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Makes requests of an API server, again if it is away, and has sentences for what goes wrong. */
final class ApiRequests {
  private static final Pattern DENIED =
      Pattern.compile(
          "User \"([^\"]*)\" cannot (\\w+) resource \"([^\"]*)\" in API group \"([^\"]*)\"");

  private final String cluster;
  private final String namespace;
  private final RetryLoop retry;
  private final Credentials credentials;
  private volatile boolean answered;

  ApiRequests(String cluster, String namespace, RetryLoop retry, Credentials credentials) {
    this.cluster = cluster;
    this.namespace = namespace;
    this.retry = retry;
    this.credentials = credentials;
  }

  /** Asks until there is an answer; the request must bear being made twice. */
  <T> T insist(Supplier<T> request) {
    return retry.insist(() -> once(request));
  }

  /** Asks once, for who asks again anyway. */
  <T> T once(Supplier<T> request) {
    try {
      T answer = authenticated(request);
      answered = true;
      return answer;
    } catch (KubernetesClientException e) {
      answered |= e.getCode() > 0;
      throw translate(e);
    }
  }

  /** Repeats a request whose token was rejected, if there is a newer token. */
  private <T> T authenticated(Supplier<T> request) {
    credentials.renewIfDue();
    try {
      return request.get();
    } catch (KubernetesClientException e) {
      if (e.getCode() == 401 && credentials.renew()) {
        return request.get();
      }
      throw e;
    }
  }

  private GleanerException translate(KubernetesClientException e) {
    Status status = e.getStatus();
    String all = status == null ? "" : Objects.toString(status.getMessage(), "");
    String said = all.endsWith(".") ? all.substring(0, all.length() - 1) : all;
    String it = "The cluster at " + cluster;
    return switch (e.getCode()) {
      case -1, 0 -> {
        String away =
            "%s cannot be reached (%s). Check that it runs and that the context is the right one."
                .formatted(it, GleanerException.rootMessage(e));
        // One that has never answered may be the wrong one, and is not waited for.
        yield answered
            ? GleanerException.unreachable(away, e)
            : GleanerException.permanent(away, e);
      }
      case 401 ->
          GleanerException.configuration(
              it + " does not accept the credentials of the kubeconfig: log in again.");
      case 403 -> forbidden(said);
      case 404 ->
          GleanerException.configuration(it + " says: " + said + ". Check the namespace (-n).");
      // Requests that count against one ResourceQuota race to update it, and the loser must retry.
      case 409 ->
          status != null && Objects.equals(status.getReason(), "Conflict")
              ? GleanerException.unreachable(
                  "%s reports a conflict with another change (%s).".formatted(it, said), e)
              : GleanerException.permanent(it + " refuses a change: " + said + ".", e);
      case 408, 429, 500, 502, 503, 504 ->
          GleanerException.unreachable(
              "%s answers with an error (%s %s).".formatted(it, e.getCode(), said), e);
      default ->
          GleanerException.configuration(
              "%s does not take what it was given (%s): %s.".formatted(it, e.getCode(), said));
    };
  }

  private GleanerException forbidden(String said) {
    Matcher denied = DENIED.matcher(said);
    if (denied.find()) {
      if (denied.group(2).equals("impersonate")) {
        return GleanerException.configuration(
            "The cluster at %s does not let you act as the kubeconfig's 'as' user: %s."
                .formatted(cluster, said));
      }
      Permission right = new Permission(denied.group(4), denied.group(3), denied.group(2));
      return noRight(right.toString(), denied.group(1));
    }
    if (said.contains("status unknown for quota")) {
      return GleanerException.unreachable(
          "The cluster at %s has not yet computed the usage of a new quota (%s)."
              .formatted(cluster, said),
          null);
    }
    if (said.contains("exceeded quota")) {
      return GleanerException.permanent(
          ("A quota of namespace %s of the cluster at %s does not allow it: %s. Free some of it, or"
                  + " have it raised, and try again.")
              .formatted(namespace, cluster, said));
    }
    return GleanerException.configuration(
        "The cluster at %s forbids it in namespace %s: %s.".formatted(cluster, namespace, said));
  }

  /** What is said of rights that are missing, as {@code create jobs.batch, list pods}. */
  GleanerException noRight(String actions, String user) {
    return GleanerException.configuration(
        ("You%s may not %s in namespace %s of the cluster at %s. Have the Role gleaner-launcher of"
                + " k8s-manifests/launcher-rbac.yaml created there, and bound to you.")
            .formatted(user.isEmpty() ? "" : " (" + user + ")", actions, namespace, cluster));
  }
}
