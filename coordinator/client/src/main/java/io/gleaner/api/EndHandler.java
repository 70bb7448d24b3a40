package io.gleaner.api;

/** Acts on the end of a submitted Job; see {@link WorkerBuilder#onEnd}. */
@FunctionalInterface
public interface EndHandler {
  /**
   * Acts on the end of a Job. It can be called more than once for the same end.
   *
   * @param end the Job's final state, which is complete or failed
   * @throws Exception to be called again after a delay
   */
  void ended(JobSummary end) throws Exception;
}
