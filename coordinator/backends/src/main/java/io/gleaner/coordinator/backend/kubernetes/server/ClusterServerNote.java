package io.gleaner.coordinator.backend.kubernetes.server;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gleaner.coordinator.backend.kubernetes.Cluster.ClusterAddress;
import io.gleaner.coordinator.backend.kubernetes.ClusterServer.Login;
import io.gleaner.failure.GleanerException;
import io.gleaner.statefolder.StateEntry;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/**
 * The file in a Job's state folder from which later commands find the Job's private server in a
 * cluster. It contains the server's password.
 */
record ClusterServerNote(ClusterAddress address, Login login) {
  private static final String FILE = StateEntry.CLUSTER_SERVER.fileName();

  static boolean isIn(StateFolder folder) {
    return Files.exists(folder.file(FILE));
  }

  // The cause is dropped because it may quote the password.
  @SuppressWarnings("UnusedException")
  static ClusterServerNote read(StateFolder folder) {
    Path file = folder.file(FILE);
    try {
      return new JsonMapper().readValue(file.toFile(), ClusterServerNote.class);
    } catch (IOException e) {
      throw GleanerException.configuration(
          "The file %s cannot be read. It says where in Kubernetes the data of job %s is."
              .formatted(file, folder.job()));
    }
  }

  void write(StateFolder folder) {
    folder.write(FILE, new JsonMapper().valueToTree(this).toString());
  }

  /** Returns the server's namespace and context, for messages. */
  String place() {
    return "namespace "
        + address.namespace()
        + (address.context() == null ? "" : " of the Kubernetes context " + address.context());
  }

  boolean isAt(ClusterAddress other) {
    return Objects.equals(address.namespace(), other.namespace())
        && Objects.equals(address.context(), other.context());
  }
}
