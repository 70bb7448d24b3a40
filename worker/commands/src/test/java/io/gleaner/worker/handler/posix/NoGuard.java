package io.gleaner.worker.handler.posix;

/** Guards nothing: for handlers that run without a worker. */
public record NoGuard() implements ProcessGuard {
  @Override
  public void add(int group) {}

  @Override
  public void remove(int group) {}
}
