package io.gleaner.coordinator.items.fill;

import io.gleaner.queue.QueueAdmin;

/** Passes calls on, so that a test can change one of them. */
class ForwardingAdmin implements QueueAdmin {
  private final QueueAdmin admin;

  ForwardingAdmin(QueueAdmin admin) {
    this.admin = admin;
  }

  @Override
  public boolean create() {
    return admin.create();
  }

  @Override
  public void verifyRedelivery() {
    admin.verifyRedelivery();
  }

  @Override
  public Depth depth() {
    return admin.depth();
  }

  @Override
  public void delete() {
    admin.delete();
  }

  @Override
  public void close() {
    admin.close();
  }
}
