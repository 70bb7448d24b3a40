package io.gleaner.coordinator.backend.kubernetes.client.connection;

import io.fabric8.kubernetes.api.model.AuthInfo;
import io.fabric8.kubernetes.api.model.AuthInfoBuilder;
import io.fabric8.kubernetes.api.model.Cluster;
import io.fabric8.kubernetes.api.model.Config;
import io.fabric8.kubernetes.api.model.NamedAuthInfo;
import io.fabric8.kubernetes.api.model.NamedCluster;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.internal.KubeConfigUtils;
import io.gleaner.failure.GleanerException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The parsed files of a kubeconfig. If several files define the same name, the first definition
 * wins.
 */
final class KubeconfigFiles {
  /** A user's entry, with the folder against which its relative paths are resolved. */
  record User(AuthInfo fields, Path folder) {}

  private final String names;
  private final List<Config> files = new ArrayList<>();
  private final Map<String, User> users = new HashMap<>();
  private final Map<String, Cluster> clusters = new HashMap<>();

  private KubeconfigFiles(String names) {
    this.names = names;
  }

  /** Reads the given file, or else those of {@code KUBECONFIG} or {@code ~/.kube/config}. */
  static KubeconfigFiles find(@Nullable Path given) {
    GleanerException.refuseIf(
        given != null && !Files.isReadable(given),
        "The kubeconfig %s is not there, or cannot be read.".formatted(given));
    Collection<String> names =
        given == null
            ? io.fabric8.kubernetes.client.Config.getKubeconfigFilenames()
            : List.of(given.toString());
    KubeconfigFiles found = new KubeconfigFiles(String.join(", ", names));
    for (String name : names) {
      Path file = Path.of(name).toAbsolutePath();
      if (given != null || (Files.isRegularFile(file) && file.toFile().length() > 0)) {
        found.add(file);
      }
    }
    return found;
  }

  private void add(Path file) {
    Config parsed;
    try {
      parsed = KubeConfigUtils.parseConfig(file.toFile());
    } catch (IllegalArgumentException | KubernetesClientException e) {
      throw unusable(e);
    }
    files.add(parsed);
    for (NamedCluster cluster : orNone(parsed.getClusters())) {
      if (cluster.getCluster() != null) {
        clusters.putIfAbsent(cluster.getName(), cluster.getCluster());
      }
    }
    Path folder = Objects.requireNonNull(file.getParent());
    for (NamedAuthInfo user : orNone(parsed.getUsers())) {
      if (user.getUser() != null) {
        users.putIfAbsent(user.getName(), new User(user.getUser(), folder));
        // The client would run the plugin while merging; ExecPlugin runs it instead.
        user.setUser(new AuthInfoBuilder(user.getUser()).withExec(null).build());
      }
    }
  }

  private static <T> List<T> orNone(@Nullable List<T> list) {
    return list == null ? List.of() : list;
  }

  /** Returns the files' names, for messages. */
  String names() {
    return names;
  }

  boolean isEmpty() {
    return files.isEmpty();
  }

  /** Returns the client's settings for a context, or for the current one. */
  io.fabric8.kubernetes.client.Config merge(@Nullable String context) {
    var config = io.fabric8.kubernetes.client.Config.empty();
    KubeConfigUtils.merge(config, context, files.toArray(Config[]::new));
    return config;
  }

  Optional<User> user(@Nullable String name) {
    return Optional.ofNullable(users.get(name));
  }

  Cluster cluster(@Nullable String name) {
    Cluster cluster = clusters.get(name);
    if (cluster == null) {
      throw GleanerException.configuration(
          "The context names the cluster '%s', which the kubeconfig %s does not define."
              .formatted(Objects.toString(name, ""), names));
    }
    return cluster;
  }

  GleanerException unusable(RuntimeException e) {
    return GleanerException.configuration(
        "The kubeconfig %s cannot be used: %s"
            .formatted(names, String.valueOf(e.getMessage()).lines().findFirst().orElse("")),
        e);
  }
}
