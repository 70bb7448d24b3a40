package io.gleaner.coordinator.launch.kubernetes;

/** Credentials of a kubeconfig's user, which may expire while a run lasts. */
interface Credentials {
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

  /** Called before each request. Throws a {@code GleanerException} if there are none to be had. */
  void renewIfDue();

  /** Called when the server has rejected the credentials. Returns whether there are new ones. */
  boolean renew();
}
