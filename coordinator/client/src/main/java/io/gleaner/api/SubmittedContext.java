package io.gleaner.api;

import io.gleaner.item.Bytes;
import io.gleaner.worker.handler.WorkContext;
import java.nio.file.Path;

/** Adds the parameters of a submitted Job to the context of an attempt. */
final class SubmittedContext implements WorkContext {
  private final WorkContext attempt;
  private final Parameters parameters;

  SubmittedContext(WorkContext attempt, Parameters parameters) {
    this.attempt = attempt;
    this.parameters = parameters;
  }

  @Override
  public <T> T parameters(Class<T> type) {
    return parameters.as(type);
  }

  @Override
  public String job() {
    return attempt.job();
  }

  @Override
  public long index() {
    return attempt.index();
  }

  @Override
  public int attempt() {
    return attempt.attempt();
  }

  @Override
  public long fencingToken() {
    return attempt.fencingToken();
  }

  @Override
  public String worker() {
    return attempt.worker();
  }

  @Override
  public void more(Bytes item) {
    attempt.more(item);
  }

  @Override
  public boolean cancelled() {
    return attempt.cancelled();
  }

  @Override
  public Path checkpoint() {
    return attempt.checkpoint();
  }

  @Override
  public boolean warned() {
    return attempt.warned();
  }
}
