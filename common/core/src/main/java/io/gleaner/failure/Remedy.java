package io.gleaner.failure;

import java.util.List;
import java.util.stream.LongStream;

/**
 * Something that a user can do about a problem. A message holds it as a value, and the {@link
 * FrontEnd} that shows the message puts it into words.
 *
 * @param arguments the values that its kind needs
 */
public record Remedy(Kind kind, List<String> arguments) {
  public static final Remedy ACCEPT_LIST = of(Kind.ACCEPT_LIST);
  public static final Remedy REFRESH = of(Kind.REFRESH);
  public static final Remedy ANOTHER_NAME = of(Kind.ANOTHER_NAME);
  public static final Remedy REDO_ALL = of(Kind.REDO_ALL);
  public static final Remedy REFRESH_AND_REDO_ALL = of(Kind.REFRESH_AND_REDO_ALL);
  public static final Remedy KEEP_RESULTS = of(Kind.KEEP_RESULTS);
  public static final Remedy SEND_FILE = of(Kind.SEND_FILE);
  public static final Remedy BRING_SOFTWARE = of(Kind.BRING_SOFTWARE);
  public static final Remedy DECLARE_OUTPUT = of(Kind.DECLARE_OUTPUT);
  public static final Remedy REDO_MISSING = of(Kind.REDO_MISSING);
  public static final Remedy SHRINK_PODS = of(Kind.SHRINK_PODS);
  public static final Remedy RAISE_POD_MEMORY = of(Kind.RAISE_POD_MEMORY);
  public static final Remedy SET_POD_RESOURCES = of(Kind.SET_POD_RESOURCES);

  /** The remedies that front ends spell differently. */
  public enum Kind {
    /** Continues a Job with a list that differs from its last one. */
    ACCEPT_LIST,
    /** Runs the finished items whose results are out of date. */
    REFRESH,
    ANOTHER_NAME,
    /** Runs all finished items again, in a run that already refreshes. */
    REDO_ALL,
    REFRESH_AND_REDO_ALL,
    /** Runs the finished items with the indexes in the arguments again, in a run that refreshes. */
    REDO_ITEM,
    /** Keeps the finished results although the work has changed. */
    KEEP_RESULTS,
    /**
     * Keeps the results that separate workers with other work have made. The argument is the Job's
     * name.
     */
    ACCEPT_WORKERS,
    /**
     * Gives up all results of a Job, for a user who may not be running it. The argument is its
     * name.
     */
    START_ANEW,

    /** Passes the variables in the arguments from the caller's environment to the commands. */
    PASS_VARIABLES,
    SEND_FILE,
    BRING_SOFTWARE,
    DECLARE_OUTPUT,
    /** Runs the finished items again whose results are lost. */
    REDO_MISSING,
    /** Asks a cluster for fewer or smaller workers. */
    SHRINK_PODS,
    RAISE_POD_MEMORY,
    SET_POD_RESOURCES
  }

  private static Remedy of(Kind kind) {
    return new Remedy(kind, List.of());
  }

  /** Returns the remedy that runs finished items again. Indexes count from 0. */
  public static Remedy redoItems(long... indexes) {
    return new Remedy(Kind.REDO_ITEM, LongStream.of(indexes).mapToObj(Long::toString).toList());
  }

  /** Returns the remedy that accepts the different work of a Job's workers. */
  public static Remedy acceptWorkers(String job) {
    return new Remedy(Kind.ACCEPT_WORKERS, List.of(job));
  }

  /** Returns the remedy that makes all results of a Job again. */
  public static Remedy startAnew(String job) {
    return new Remedy(Kind.START_ANEW, List.of(job));
  }

  /** Returns the remedy that passes these variables on. */
  public static Remedy passVariables(List<String> names) {
    return new Remedy(Kind.PASS_VARIABLES, List.copyOf(names));
  }
}
