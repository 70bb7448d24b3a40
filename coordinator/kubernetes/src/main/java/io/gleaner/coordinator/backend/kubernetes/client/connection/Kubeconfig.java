package io.gleaner.coordinator.backend.kubernetes.client.connection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.AuthInfo;
import io.fabric8.kubernetes.api.model.Cluster;
import io.fabric8.kubernetes.api.model.Context;
import io.fabric8.kubernetes.api.model.NamedContext;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.utils.Utils;
import io.gleaner.coordinator.backend.kubernetes.Cluster.ClusterAddress;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The settings for reaching a cluster and logging in to it. They come from a kubeconfig, read as
 * kubectl does, or from the service account inside a pod. This class also handles the fields that
 * the Kubernetes client ignores or misreads.
 *
 * @param config the Kubernetes client's settings
 * @param credentials renews the token that the settings provide
 * @param proxyUrl the cluster's {@code proxy-url}, or empty
 */
public record Kubeconfig(Config config, Credentials credentials, String proxyUrl) {
  /** Reads the kubeconfig and runs its credential plugin, whose warnings become notices. */
  public static Kubeconfig read(ClusterAddress address, Notices notices) {
    KubeconfigFiles files = KubeconfigFiles.find(address.kubeconfig());
    Config config = load(address, files);
    requireContext(address, config, files);
    String contextNamespace = requireNonNullElse(config.getNamespace(), "");
    config.setNamespace(
        requireNonNullElse(
            address.namespace(), contextNamespace.isEmpty() ? "default" : contextNamespace));
    if (config.getCurrentContext() == null) {
      return new Kubeconfig(config, Credentials.FIXED, "");
    }
    Context context = config.getCurrentContext().getContext();
    Cluster cluster = files.cluster(context.getCluster());
    Credentials credentials =
        files
            .user(context.getUser())
            .map(user -> logIn(config, user, cluster, notices))
            .orElse(Credentials.FIXED);
    return new Kubeconfig(config, credentials, requireNonNullElse(cluster.getProxyUrl(), ""));
  }

  private static Config load(ClusterAddress address, KubeconfigFiles files) {
    try {
      if (address.kubeconfig() == null && files.isEmpty()) {
        return Config.autoConfigure(address.context());
      }
      Config config = files.merge(address.context());
      if (address.kubeconfig() == null) {
        Config.configFromSysPropsOrEnvVars(config);
      }
      return config;
    } catch (IllegalArgumentException | KubernetesClientException e) {
      throw files.unusable(e);
    }
  }

  private static void requireContext(ClusterAddress address, Config config, KubeconfigFiles files) {
    List<String> known = config.getContexts().stream().map(NamedContext::getName).toList();
    boolean inPod = Files.isReadable(Path.of(Config.KUBERNETES_SERVICE_ACCOUNT_TOKEN_PATH));
    String wanted = address.context();
    GleanerException.refuseIf(
        address.kubeconfig() == null && known.isEmpty() && !(inPod && wanted == null),
        "There is no kubeconfig (%s): give --kubeconfig FILE, or set KUBECONFIG."
            .formatted(files.names()));
    GleanerException.refuseIf(
        wanted != null && !known.contains(wanted),
        "There is no context %s in %s. There %s: %s."
            .formatted(
                wanted,
                files.names(),
                known.size() == 1 ? "is" : "are",
                known.isEmpty() ? "none" : String.join(", ", known)));
    GleanerException.refuseIf(
        config.getCurrentContext() == null && !known.isEmpty(),
        "The kubeconfig %s has no current context: give --context.".formatted(files.names()));
  }

  private static Credentials logIn(
      Config config, KubeconfigFiles.User user, Cluster cluster, Notices notices) {
    AuthInfo fields = user.fields();
    impersonate(config, fields);
    if (Utils.isNotNullOrEmpty(config.getOauthToken())) {
      return Credentials.FIXED;
    }
    String token = requireNonNullElse(fields.getToken(), "");
    if (Utils.isNotNullOrEmpty(fields.getTokenFile())) {
      TokenFile file = new TokenFile(user.folder().resolve(fields.getTokenFile()), token);
      file.renewIfDue();
      config.setOauthTokenProvider(file);
      return file;
    }
    if (token.isEmpty() && fields.getExec() != null) {
      JsonNode clusterInfo = describe(config, cluster);
      return logIn(config, new ExecPlugin(fields.getExec(), user.folder(), clusterInfo, notices));
    }
    return Credentials.FIXED;
  }

  private static Credentials logIn(Config config, ExecPlugin plugin) {
    ExecPlugin.Credential first = plugin.run();
    if (!first.certificate().isEmpty() && !first.key().isEmpty()) {
      config.setClientCertData(first.certificate());
      config.setClientKeyData(first.key());
      config.setClientKeyAlgo(Config.getKeyAlgorithm(null, first.key()));
    }
    ExecCredentials credentials = new ExecCredentials(plugin, first);
    config.setOauthTokenProvider(credentials);
    return credentials;
  }

  private static void impersonate(Config config, AuthInfo user) {
    if (Utils.isNullOrEmpty(user.getAs())) {
      return;
    }
    config.setImpersonateUsername(user.getAs());
    if (user.getAsGroups() != null) {
      config.setImpersonateGroups(user.getAsGroups().toArray(String[]::new));
    }
    if (user.getAsUserExtra() != null) {
      // URL-encode each key, because it becomes part of an HTTP header's name.
      Map<String, List<String>> extras = new HashMap<>();
      user.getAsUserExtra()
          .forEach(
              (key, all) -> extras.put(URLEncoder.encode(key, UTF_8).replace("+", "%20"), all));
      config.setImpersonateExtras(extras);
    }
    if (Utils.isNotNullOrEmpty(user.getAsUid())) {
      config.setCustomHeaders(Map.of("Impersonate-Uid", user.getAsUid()));
    }
  }

  /** Returns the {@code spec.cluster} of an ExecCredential request. */
  private static JsonNode describe(Config config, Cluster cluster) {
    JsonMapper json = new JsonMapper();
    ObjectNode info = json.valueToTree(cluster);
    for (JsonNode extension : info.path("extensions")) {
      if (extension.path("name").asText().equals("client.authentication.k8s.io/exec")) {
        info.set("config", extension.get("extension"));
      }
    }
    info.remove(List.of("extensions", "certificate-authority"));
    if (!info.has("certificate-authority-data") && config.getCaCertFile() != null) {
      try {
        byte[] authority = Files.readAllBytes(Path.of(config.getCaCertFile()));
        info.put("certificate-authority-data", Base64.getEncoder().encodeToString(authority));
      } catch (IOException e) {
        throw GleanerException.configuration(
            "The kubeconfig's certificate-authority %s cannot be read."
                .formatted(config.getCaCertFile()),
            e);
      }
    }
    return info;
  }
}
