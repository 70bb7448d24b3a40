package io.gleaner.coordinator.backend.kubernetes.client.cluster;

import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.gleaner.coordinator.backend.kubernetes.client.cluster.Permissions.Permission;
import io.gleaner.coordinator.backend.kubernetes.client.connection.Credentials;
import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.failure.GleanerException;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Sends requests to a Kubernetes API server, retries them while it is unavailable, and translates
 * its errors into messages for the user.
 */
public final class ApiRequests {
  private static final Pattern DENIED =
      Pattern.compile(
          "User \"([^\"]*)\" cannot (\\w+) resource \"([^\"]*)\" in API group \"([^\"]*)\"");

  private final String cluster;
  private final String namespace;
  private final RetryLoop retry;
  private final Credentials credentials;
  private volatile boolean answered;

  public ApiRequests(String cluster, String namespace, RetryLoop retry, Credentials credentials) {
    this.cluster = cluster;
    this.namespace = namespace;
    this.retry = retry;
    this.credentials = credentials;
  }

  /**
   * Sends a request, and retries it after transient errors until it succeeds. The request must be
   * idempotent.
   */
  public <T> T insist(Supplier<T> request) {
    return retry.insist(() -> once(request));
  }

  /** Sends a request without retrying transient errors, for callers that poll anyway. */
  public <T> T once(Supplier<T> request) {
    try {
      T answer = authenticated(request);
      answered = true;
      return answer;
    } catch (KubernetesClientException e) {
      answered |= e.getCode() > 0;
      throw translate(e);
    }
  }

  /**
   * Sends a request. If the server rejects the token and a newer one is available, sends it once
   * more.
   */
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
    String serverMessage = all.endsWith(".") ? all.substring(0, all.length() - 1) : all;
    String subject = "The cluster at " + cluster;
    return switch (e.getCode()) {
      case -1, 0 -> {
        String unreachable =
            "%s cannot be reached (%s). Check that it runs and that the context is the right one."
                .formatted(subject, GleanerException.rootMessage(e));
        // A server that has never answered may be the wrong one, so fail at once instead of
        // retrying.
        yield answered
            ? GleanerException.unreachable(unreachable, e)
            : GleanerException.permanent(unreachable, e);
      }
      case 401 ->
          GleanerException.configuration(
              subject + " does not accept the credentials of the kubeconfig: log in again.");
      case 403 -> forbidden(serverMessage);
      case 404 ->
          GleanerException.configuration(
              subject + " says: " + serverMessage + ". Check the namespace (-n).");
      // Requests that count against one ResourceQuota race to update it, and the loser must retry.
      case 409 ->
          status != null && Objects.equals(status.getReason(), "Conflict")
              ? GleanerException.unreachable(
                  "%s reports a conflict with another change (%s)."
                      .formatted(subject, serverMessage),
                  e)
              : GleanerException.permanent(
                  subject + " refuses a change: " + serverMessage + ".", e);
      case 408, 429, 500, 502, 503, 504 ->
          GleanerException.unreachable(
              "%s answers with an error (%s %s).".formatted(subject, e.getCode(), serverMessage),
              e);
      default ->
          GleanerException.configuration(
              "%s does not take what it was given (%s): %s."
                  .formatted(subject, e.getCode(), serverMessage));
    };
  }

  private GleanerException forbidden(String serverMessage) {
    Matcher denied = DENIED.matcher(serverMessage);
    if (denied.find()) {
      if (denied.group(2).equals("impersonate")) {
        return GleanerException.configuration(
            "The cluster at %s does not let you act as the kubeconfig's 'as' user: %s."
                .formatted(cluster, serverMessage));
      }
      Permission permission = new Permission(denied.group(4), denied.group(3), denied.group(2));
      return permissionError(permission.toString(), denied.group(1));
    }
    if (serverMessage.contains("status unknown for quota")) {
      return GleanerException.unreachable(
          "The cluster at %s has not yet computed the usage of a new quota (%s)."
              .formatted(cluster, serverMessage),
          null);
    }
    if (serverMessage.contains("exceeded quota")) {
      return GleanerException.permanent(
          ("A quota of namespace %s of the cluster at %s does not allow it: %s. Free some of it, or"
                  + " have it raised, and try again.")
              .formatted(namespace, cluster, serverMessage));
    }
    return GleanerException.configuration(
        "The cluster at %s forbids it in namespace %s: %s."
            .formatted(cluster, namespace, serverMessage));
  }

  /**
   * Creates the error for missing RBAC permissions. {@code actions} lists them, as in {@code create
   * jobs.batch, list pods}, and {@code user} is empty if it is unknown.
   */
  public GleanerException permissionError(String actions, String user) {
    return GleanerException.configuration(
        ("You%s may not %s in namespace %s of the cluster at %s. Have the Role gleaner-launcher of"
                + " k8s-manifests/setup/launcher-rbac.yaml created there, and bound to you.")
            .formatted(user.isEmpty() ? "" : " (" + user + ")", actions, namespace, cluster));
  }
}
