package io.gleaner.api;

import io.gleaner.coordinator.spi.Checked;
import io.gleaner.coordinator.spi.JobRunner;
import io.gleaner.coordinator.spi.RemotePlace;

/** A place other than this machine where a Job's workers run. See {@link JobBuilder#on}. */
public abstract class Workers {
  Workers() {}

  /** Returns the settings as they are now. */
  abstract RemotePlace place();

  /** Returns the place, or throws an IllegalArgumentException that says what is wrong with it. */
  static <T extends RemotePlace> T checked(T place, String type) {
    JobRunner runner = JobException.translating(() -> JobRunner.find(type));
    return Checked.argument(() -> {
      runner.check(place);
      return place;
    });
  }
}
