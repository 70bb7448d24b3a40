package io.gleaner.coordinator.backend.kubernetes.client.connection;

/** The credentials of a kubeconfig's user, which may expire during a run. */
public interface Credentials {
  /** Credentials that never change, or that the Kubernetes client renews by itself. */
  Credentials FIXED =
      new Credentials() {
        @Override
        public void renewIfDue() {}

        @Override
        public boolean renew() {
          return false;
        }
      };

  /**
   * Renews the credentials if necessary; called before each request. Throws a {@code
   * GleanerException} if none can be obtained.
   */
  void renewIfDue();

  /**
   * Renews the credentials after the server has rejected them. Returns true if they have changed.
   */
  boolean renew();
}
