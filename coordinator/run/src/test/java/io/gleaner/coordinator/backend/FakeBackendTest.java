package io.gleaner.coordinator.backend;

import java.util.Set;

class FakeBackendTest extends WorkerBackendContract {
  private final FakeBackend fake = new FakeBackend(WORKERS);

  @Override
  protected WorkerBackend backend() {
    return fake;
  }

  @Override
  protected Set<String> running() {
    return fake.running();
  }

  @Override
  protected void kill(String worker) {
    fake.exit(worker, KILLED);
  }

  @Override
  protected boolean cutOff(String worker) {
    fake.cutOff(worker);
    return true;
  }
}
