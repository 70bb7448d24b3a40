package io.gleaner.coordinator.backend.kubernetes;

import io.gleaner.coordinator.backend.kubernetes.Cluster.WorkerProblem;
import io.gleaner.failure.Notices;
import io.gleaner.notation.JobName;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * A Redis in a cluster's namespace that holds the ledger and the queue of one Job. Failures are
 * reported as by {@link Cluster}.
 */
public interface ClusterServer {
  /** Returns the name of a Job's server, which is also its host name in the namespace. */
  static String name(JobName job) {
    return ClusterNames.of("gleaner-server", job);
  }

  /**
   * Creates the server, or updates and starts the one that exists. It does not wait for the server
   * to answer. The server's pod takes its pull secrets and tolerations from the workers'.
   *
   * @param notices is warned if the server gets no volume
   */
  void deploy(ClusterJob workers, RunSettings settings, Notices notices);

  /** Starts a server that exists but was stopped. */
  void start();

  /** Returns the server's state without waiting for an unreachable cluster. */
  State look();

  /** Returns whether the Job has workers in the cluster. */
  Workers workers();

  /** Opens a loopback port that leads to the server, also after its pod has been replaced. */
  Forward forward();

  /** Stops the server if its data is on a volume. Otherwise it keeps running. */
  void stop();

  /** Deletes the Job's workers and the server with its data, unless they are gone already. */
  void delete();

  /** Whether a Job has workers in the cluster. */
  enum Workers {
    NONE,
    /** Their Kubernetes Job has ended or was deleted, but some pods have not ended yet. */
    LEAVING,
    /** Their Kubernetes Job keeps pods running, or may start them. */
    ACTIVE
  }

  /**
   * Identifies a server and gives access to it.
   *
   * @param id distinguishes the server from one that somebody else started for a Job of this name
   */
  record Login(String id, String password) {
    /** Returns a login for a new server. The password needs no escaping in a URI or a file. */
    public static Login random() {
      SecureRandom random = new SecureRandom();
      byte[] password = new byte[24];
      random.nextBytes(password);
      return new Login(
          HexFormat.of().toHexDigits(random.nextLong()), HexFormat.of().formatHex(password));
    }

    @Override
    public String toString() {
      return id;
    }
  }

  /**
   * The state of a server.
   *
   * @param exists whether the server exists, running or not
   * @param running whether its pod runs, and is not about to be replaced
   * @param problems what keeps its pod from running
   */
  record State(boolean exists, boolean running, List<WorkerProblem> problems) {
    public static final State GONE = new State(false, false, List.of());
  }

  /** A port on 127.0.0.1 whose connections are carried through the cluster's API server. */
  interface Forward extends AutoCloseable {
    int port();

    /** Returns why the latest connection could not be made, or nothing if it was made. */
    Optional<String> failure();

    @Override
    void close();
  }
}
