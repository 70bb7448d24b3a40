package io.gleaner.coordinator.backend.kubernetes;

import io.gleaner.coordinator.backend.kubernetes.Cluster.ClusterAddress;
import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.failure.GleanerException;
import io.gleaner.process.Executables;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Connects to Kubernetes clusters. The implementation is loaded on demand through {@link
 * java.util.ServiceLoader}. It is kept off the class path because its client library is large and
 * would slow down every other command.
 */
public interface ClusterConnector {
  /**
   * Finds the cluster's configuration without contacting it, or throws a configuration error if
   * there is none. Later calls to the cluster use {@code retry} after transient errors.
   */
  Cluster connect(ClusterAddress address, RetryLoop retry);

  /**
   * Loads the connector from the class path or from this installation's {@code lib/kubernetes}
   * folder, or throws a configuration error if it is missing.
   */
  // The class loader is never closed, because the client loads more classes later.
  @SuppressWarnings("resource")
  static ClusterConnector find(Map<String, String> env) {
    // A connector that was loaded earlier has left its class loader as the thread's.
    Optional<ClusterConnector> loaded = ServiceLoader.load(ClusterConnector.class).findFirst();
    if (loaded.isPresent()) {
      return loaded.get();
    }
    String home = env.getOrDefault(Executables.HOME_VARIABLE, "");
    GleanerException.refuseIf(
        home.isEmpty(),
        "Kubernetes support is not on the class path: add the dependency io.gleaner:gleaner-kubernetes.");
    ClassLoader loader =
        new URLClassLoader(
            "kubernetes",
            jars(Path.of(home, "lib/kubernetes")),
            ClusterConnector.class.getClassLoader());
    // The client finds its own components through the thread's context class loader.
    Thread.currentThread().setContextClassLoader(loader);
    return ServiceLoader.load(ClusterConnector.class, loader)
        .findFirst()
        .orElseThrow(() ->
            GleanerException.configuration(
                "This installation of Gleaner has no Kubernetes support: the folder"
                    + " lib/kubernetes is missing. Install Gleaner again."));
  }

  /** Returns a token with which requests wait out outages of a cluster for a minute in all. */
  static StopToken forAMinute() {
    AtomicLong waited = new AtomicLong();
    return pause -> {
      if (waited.addAndGet(pause.toMillis()) > Duration.ofMinutes(1).toMillis()) {
        throw GleanerException.permanent(
            "The cluster has been away for a minute: try again later.");
      }
      return new StopSignal().pause(pause);
    };
  }

  private static URL[] jars(Path folder) {
    List<URL> urls = new ArrayList<>();
    if (Files.isDirectory(folder)) {
      try (DirectoryStream<Path> jars = Files.newDirectoryStream(folder, "*.jar")) {
        for (Path jar : jars) {
          urls.add(jar.toUri().toURL());
        }
      } catch (IOException e) {
        throw GleanerException.configuration(
            "The folder %s cannot be read: %s".formatted(folder, e.getMessage()), e);
      }
    }
    return urls.toArray(URL[]::new);
  }
}
