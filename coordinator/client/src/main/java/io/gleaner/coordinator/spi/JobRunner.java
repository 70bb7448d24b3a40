package io.gleaner.coordinator.spi;

import io.gleaner.failure.GleanerException;
import java.util.ServiceLoader;

/**
 * Carries out {@code start()}, {@code fill()} and {@code attach()}. A mistake of the caller's is an
 * {@link IllegalArgumentException}, and any other error a {@link GleanerException} or a {@link
 * CarriedError}.
 */
public interface JobRunner {
  /** Starts or resumes a Job, and returns while it runs. */
  JobHandle start(JobRequest request, Items items);

  /** Publishes the items of a Job that has a name. */
  JobHandle fill(JobRequest request, Items items);

  /** Finds an existing Job by its name. */
  JobHandle attach(JobRequest request);

  /** Throws a configuration error if a setting of this place is invalid. */
  void check(RemotePlace place);

  /**
   * Returns the runner, or throws a configuration error if the program lacks it.
   *
   * @param need names what the program has asked for
   */
  static JobRunner find(String need) {
    return ServiceLoader.load(JobRunner.class, JobRunner.class.getClassLoader())
        .findFirst()
        .orElseThrow(() ->
            GleanerException.configuration(
                "%s needs the dependency io.gleaner:gleaner-api. This program has only the library for services, which submits Jobs and works on them."
                    .formatted(need)));
  }
}
