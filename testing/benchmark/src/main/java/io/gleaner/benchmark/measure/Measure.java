package io.gleaner.benchmark.measure;

/** A group of workloads. Each measure is one section of the report. */
public enum Measure {
  WHOLE(
      "Whole runs",
"""
Commands get their items through a pipe, as in `cat items | gleaner run -p 2 -- true` and `cat items | xargs -P 2 -n 1 true`. \
A run counts only if it exits with 0, every checksum is correct, and the other commands print nothing."""),
  PYTHON(
      "Python calls",
"""
Each program uses two processes and returns its results in order, as in `gleaner.map(f, range(n), parallelism=2, progress=False)`. \
A tiny call squares a number, and a call of 20 ms also keeps a core busy for that long. A run counts only if every square is correct. \
Dask runs once."""),
  LATENCY(
      "The latency of a Python call",
"""
These figures leave out the start of the program. Each is the median time of `executor.submit(square, n).result()`, \
on two processes that have already made 200 calls."""),
  JOBLIB(
      "Batches and the joblib backend",
"""
Each program uses two processes. The tiny calls use `gleaner.map` with `chunksize="auto"`. \
The search fits random forests through Gleaner's joblib backend, with `job=`, so that it could resume. It counts only if every run gives the same scores."""),
  RUN(
      "A short run",
      "This is the fixed cost of a run. It is short and varies much, so it is repeated five times as often as the other measures."),
  OUTPUT("Large output", "Four items print 1 GB each, one item at a time, into a pipe."),
  REFRESH(
      "Running again",
"""
Each item copies an empty file, as in `gleaner run -p 2 --job copy --refresh -a items --when-newer 'in/{}' --output 'out/{}' -- cp 'in/{}' '{output}'`. \
The peers have one pattern rule and also use two processes. \
Before each timed run, one input is changed, and the run counts only if it copies that file and no other. \
Gleaner's first run is not timed. The peers' outputs are created directly, so Snakemake has no records of earlier runs to check. Snakemake runs once."""),
  SSH(
      "SSH hosts",
      "The last rows run one item on one host, and are timed until the result is printed. A new host does not have Gleaner's files yet."),
  UNEVEN(
      "Uneven items",
"""
Each item sleeps for 1 to 25 s, drawn from a Pareto distribution, and needs 1 to 4 CPUs and 1 to 16 GiB. Gleaner gets those needs and `--longest-first`. \
The capacities are stated: 16 CPUs and 64 GiB on one machine, or hosts with 12 CPUs and 48 GiB and with 4 CPUs and 8 GiB. The small host cannot hold the largest item. \
The simulation starts the longest item that fits anywhere, at no cost. \
The five repetitions are the lists of the seeds 1 to 5. Their runs overlap, because the items only sleep.""");

  /** The number of lists of {@link #UNEVEN}. */
  public static final int UNEVEN_SEEDS = 5;

  private static final int SHORT_RUN_FACTOR = 5;

  private final String title;
  private final String method;

  Measure(String title, String method) {
    this.title = title;
    this.method = method;
  }

  /** Returns the heading of the measure's section. */
  public String title() {
    return title;
  }

  /** Returns the paragraph that tells the reader how the figures were measured. */
  public String method() {
    return method;
  }

  /** Returns true if the report shows milliseconds instead of seconds. */
  public boolean inMilliseconds() {
    return this == LATENCY;
  }

  /** Returns how often each program runs, given the value of {@code --repetitions}. */
  public int repetitions(int requested) {
    return switch (this) {
      case RUN -> requested * SHORT_RUN_FACTOR;
      case UNEVEN -> UNEVEN_SEEDS;
      default -> requested;
    };
  }
}
