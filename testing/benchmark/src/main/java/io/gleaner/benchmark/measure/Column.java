package io.gleaner.benchmark.measure;

import java.util.Locale;

/** What a figure says, and how it is written. */
public enum Column {
  /** Items, or commands. */
  RATE("items/s", "%,.0f"),
  /** Megabytes of output a second. */
  THROUGHPUT("MB/s", "%,.0f"),
  /** Processor time of everybody. */
  CPU("CPU µs/item", "%.1f"),
  /** RabbitMQ's part of it. */
  CPU_BROKER("broker", "%.1f"),
  /** Redis' part of it. */
  CPU_LEDGER("Redis", "%.1f"),
  /** The part of the programs that are measured. */
  CPU_OWN("its own", "%.1f"),
  /** Items a second of another version of Gleaner's. */
  BEFORE("before", "%,.0f"),
  /** Gleaner's items a second by those of the other version. */
  GAIN("÷ before", "%.2f"),
  /** The ideal time by the measured one. */
  EFFICIENCY("ideal ÷ measured", "%.3f"),
  /** Milliseconds to the decision to exit. */
  END("ms to the exit", "%.0f"),
  /** Milliseconds to the first item. */
  START("ms to the first claim", "%.0f"),
  /** Milliseconds from a program's start to its end. */
  RUN("elapsed ms", "%,.0f"),
  /** Seconds from a program's start to its exit. */
  SECONDS("s", "%.2f"),
  /** The time limit in seconds, for a program that had not finished by then. */
  STOPPED_AFTER("s until it was stopped", "%.0f"),
  /** Its processor time in milliseconds, with all that it has started. */
  RUN_CPU("CPU ms", "%,.0f"),
  /** Milliseconds from a program's start until it prints a result. */
  FIRST_RESULT("ms to the first result", "%,.0f"),
  /** Resident memory of one process with its children. */
  MEMORY("MB each", "%.1f"),
  /** Processor time of all, in milliseconds a second. */
  IDLE("total CPU ms/s", "%.1f"),
  /** Seconds until all is published. */
  FILLING("s to fill", "%,.1f"),
  /** Seconds from the start of the workers to their end. */
  DRAINING("s to drain", "%,.1f"),
  /** RabbitMQ's memory when all waits in it. */
  BROKER_MEMORY("broker MB when full", "%,.0f"),
  /** Redis' memory at the end, with all results. */
  LEDGER_MEMORY("final Redis MB", "%,.0f"),
  /** Redis' memory for the Job without its results. */
  LEDGER("ledger bytes/item", "%.3f"),
  /** RabbitMQ's and Redis' processor time. */
  SERVERS("server CPU µs/item", "%.2f"),
  /** RabbitMQ's processor time for a worker that waits. */
  WAITING_BROKER("broker CPU µs/s per idle worker", "%.0f"),
  /** Redis' processor time for a worker that waits. */
  WAITING_LEDGER("Redis CPU µs/s per idle worker", "%.0f"),
  /** RabbitMQ's memory for a worker that waits. */
  WAITING_MEMORY("broker kB per idle worker", "%.0f");

  private final String title;
  private final String format;

  Column(String title, String format) {
    this.title = title;
    this.format = format;
  }

  /** Its heading in a table. */
  public String title() {
    return title;
  }

  /** A figure as it is written. */
  public String show(double figure) {
    return String.format(Locale.ROOT, format, figure);
  }
}
