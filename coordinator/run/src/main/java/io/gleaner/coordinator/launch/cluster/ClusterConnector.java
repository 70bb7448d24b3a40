package io.gleaner.coordinator.launch.cluster;

import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.coordinator.launch.cluster.Cluster.ClusterAddress;
import io.gleaner.coordinator.launch.process.WorkerProgram;
import io.gleaner.failure.GleanerException;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;

/**
 * What knows how to reach clusters of one kind; a service of {@link java.util.ServiceLoader}. It is
 * not on the class path: its client is large, and no other command is to pay for it.
 */
public interface ClusterConnector {
  /**
   * Finds the cluster, and asks it nothing; a configuration error if there is none. What it does
   * not answer for now is tried again by the loop.
   */
  Cluster connect(ClusterAddress address, RetryLoop retry);

  /** That of this program's distribution; a configuration error if it is without one. */
  // The loader is for the rest of the program: what it loaded is still to load more.
  @SuppressWarnings("resource")
  static ClusterConnector find(Map<String, String> env) {
    Path folder = Path.of(env.getOrDefault(WorkerProgram.HOME_VARIABLE, ""), "lib/kubernetes");
    ClassLoader loader =
        new URLClassLoader("kubernetes", jars(folder), ClusterConnector.class.getClassLoader());
    // The client looks for its own parts by the thread's loader.
    Thread.currentThread().setContextClassLoader(loader);
    return ServiceLoader.load(ClusterConnector.class, loader)
        .findFirst()
        .orElseThrow(
            () ->
                GleanerException.configuration(
                    "This installation of Gleaner is without its part for Kubernetes: the folder"
                        + " lib/kubernetes is missing. Install it again."));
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
