package io.gleaner.spring;

import io.gleaner.api.WorkerBuilder;

/** Lets code that needs an optional library follow the workers. */
interface WorkerObserver {
  /** Is called once for each builder, before its worker first starts. */
  void observe(WorkerBuilder builder, WorkerLifecycle workers);
}
