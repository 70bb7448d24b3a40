package io.gleaner.benchmark.measure;

import java.util.Locale;

/** A row of {@link Measure#CALLS}. */
public enum ClientCall {
  FIND("`find` among %,d ended Jobs, ms", Size.ENDED_JOBS),
  NEWEST_JOBS("`jobs` with a limit of 20, among %,d ended Jobs, ms", Size.ENDED_JOBS),
  ALL_JOBS("`jobs` for all of %,d ended Jobs, ms", Size.ENDED_JOBS),
  DELETE_SMALL("`delete` of one among %,d ended Jobs, ms", Size.ENDED_JOBS),
  FAILURES("`failures` of a Job with %,d failed items, ms", Size.FAILED_ITEMS),
  RETRY("`retry` of %,d failed items, ms", Size.FAILED_ITEMS),
  DELETE_LARGE("`delete` of a Job with %,d retried items, ms", Size.FAILED_ITEMS),
  IDLE_WITH_ENDED("An idle worker with %,d ended Jobs, Redis commands a second", Size.ENDED_JOBS),
  IDLE_WITH_OPEN("An idle worker with %,d suspended Jobs, Redis commands a second", Size.OPEN_JOBS);

  /** How many times the larger size is the ordinary one. */
  public static final int GROWTH = 10;

  private final String description;
  private final Size size;

  /** What a row counts. */
  public enum Size {
    ENDED_JOBS(5),
    OPEN_JOBS(0.5),
    FAILED_ITEMS(50);

    private final double perUnit;

    Size(double perUnit) {
      this.perUnit = perUnit;
    }

    /** Returns the count at a scale, which is 100 for the ordinary size. */
    public int at(int scale) {
      return (int) (perUnit * scale);
    }
  }

  ClientCall(String description, Size size) {
    this.description = description;
    this.size = size;
  }

  /** Returns the row's heading, with its size at a scale. */
  public String description(int scale) {
    return String.format(Locale.ROOT, description, size.at(scale));
  }
}
