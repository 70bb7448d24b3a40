package io.gleaner.benchmark.measure;

/** What is measured. Each is a race: the contenders of a measure take turns. */
public enum Measure {
  /** What a user waits for: the whole command. */
  WHOLE(
      "Whole runs",
"""
Each program is timed from its start to its exit, with its default settings, so Gleaner's time includes starting its embedded server. \
Gleaner and its peers take turns. The ratio is the median over those pairs of runs; above 1, Gleaner is faster.

Commands get their items through a pipe, as in `cat items | gleaner run -p 2 -- true` and `cat items | xargs -P 2 -n 1 true`. \
Python programs use two processes and return their results in order, as in `gleaner.map(f, range(n), parallelism=2, progress=False)`. \
A tiny call squares a number, and a call of 20 ms also keeps a core busy for that long. \
A run counts only if it exits with 0, every checksum or square is correct, and the other commands print nothing. \
Dask runs once. A figure after > is a lower bound, from a run that was stopped at its time limit."""),
  /** Publishing. */
  FILL(
      "Fill",
      "Publishing 5,000,000 items of 64 bytes, with confirms, to a quorum queue (BullMQ: to Redis). Slower programs get fewer items. The second half is timed."),
  /** Taking out with nothing to do. */
  DRAIN(
      "Drain",
      "Consuming and acknowledging the same items; Gleaner runs an empty Java handler. The second half is timed."),
  /** The rest of an item's way. */
  RESULTS(
      "Results",
      "3,000,000 items with an empty Java handler, timed from program start to exit. The first row only collects waiting results; the others are whole runs."),
  /** Programs started. */
  COMMANDS(
      "Commands",
      "The program `true` runs for each item, two at once. For Gleaner, only the second half of a worker's run is timed, so a whole run is slower."),
  /** What a person waits for who tries it. */
  RUN("A short run", "`echo` for ten lines, two at once, from program start to exit."),
  /** Outputs that do not fit in memory. */
  OUTPUT(
      "Large output",
      "Four items print 1 GB each, one item at a time, into a pipe. Timed from program start to exit, on the embedded servers."),
  /** Many items for each start of a program. */
  STREAM(
      "One program for many items",
      "A Python echo program, two at once. Gleaner tracks every item; the peers track only whole batches."),
  /** Other machines. */
  SSH(
      "SSH hosts",
      "The program `true` runs 1,000 times on two hosts, two at once on each, timed from program start to exit on the embedded servers. The last rows run one item on one host; a new host does not have Gleaner's files yet."),
  /** A disk that is waited for. */
  SYNC(
      "A Redis that syncs once a second",
      "6,000 items of 30 ms, eight at once. The second half is timed."),
  /** Long items. */
  COARSE(
      "Coarse items",
      "100 items of a second, ± 50 %, on 8 workers. The ideal is a schedule made with every duration known in advance."),
  /** The last seconds. */
  END("End", "From the end of the last item's handler to the last worker's decision to exit."),
  /** The first second. */
  START(
      "Start",
      "From program start to the first item (plain JVM: until both servers have answered)."),
  /** Waiting. */
  IDLE(
      "Idle",
      "Workers that wait for the last item, compared with JVMs that only hold a connection to each server."),
  /** What becomes of items of all lengths. */
  LENGTHS(
      "Item duration",
      "Items of up to 0.1 ms run 2 at once, items of up to 10 ms run 16 at once, and longer ones 64. The ideal is the rate without any overhead. The second half is timed."),
  /** What an item costs as there are more of them. */
  ITEMS(
      "Number of items",
      "The queue is filled, then drained by 2 workers. The rate includes their start-up, and the CPU time covers the second half. Results stay in Redis; the ledger column excludes them."),
  /** What the servers spend on many workers. */
  WORKERS(
      "Number of workers",
      "The simulated workers run in two processes. They idle first, then drain items as these are published. The second half is timed.");

  private final String title;
  private final String method;

  Measure(String title, String method) {
    this.title = title;
    this.method = method;
  }

  /** Its heading in the report. */
  public String title() {
    return title;
  }

  /** Whether it shows how a figure changes with size, without peers. */
  public boolean curve() {
    return this == LENGTHS || this == ITEMS || this == WORKERS;
  }

  /** Returns true if Gleaner runs only on its embedded server, and no peer needs a server. */
  public boolean embedded() {
    return this == WHOLE || this == OUTPUT || this == SSH;
  }

  /** How it is measured, in a few sentences. */
  public String method() {
    return method;
  }
}
