package io.gleaner.benchmark.measure;

import java.util.Optional;
import java.util.Set;

/** A group of workloads. Each measure is one section of the report. */
public enum Measure {
  WHOLE(
      "Whole runs",
"""
Commands get their items through a pipe, as in `cat items | gleaner run -p 2 -- true` and `cat items | xargs -P 2 -n 1 true`. \
Every program starts one process for each item. \
A run counts only if it exits with 0, every checksum is correct, and the other commands print nothing.\
"""),
  PYTHON(
      "Python calls",
"""
Each program uses two processes and returns its results in order, as in `gleaner.map(f, range(n), parallelism=2, progress=False)`. \
A tiny call squares a number, and a call of 20 ms also keeps a core busy for that long. A run counts only if every square is correct. \
By default, Gleaner records the result of each call on disk. The other libraries send calls in batches and keep the results in memory. \
With `chunksize="auto"`, Gleaner also uses batches, and records each batch.\
"""),
  LATENCY(
      "The latency of a Python call",
"""
These figures leave out the start of the program. Each is the median time of `executor.submit(square, n).result()`, \
on two processes that have already made 200 calls.\
"""),
  ASYNC(
      "Asynchronous calls",
"""
An `async def` function asks a mock on loopback with aiohttp, through `gleaner.map` with `parallelism=200`. \
Memory is the proportional set size of the script and all that it starts, except the mock, sampled each second.\
"""),
  JOBLIB(
      "The joblib backend",
"""
Each program uses two processes. \
The search fits random forests through Gleaner's joblib backend, with `job=`, so that it could resume. It counts only if every run gives the same scores.\
"""),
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
Gleaner's first run is not timed. The peers' outputs are created directly, so Snakemake has no records of earlier runs to check. Snakemake runs once.\
"""),
  SSH(
      "SSH hosts",
      "The last rows run one item on one host, and are timed until the result is printed. A new host does not have Gleaner's files yet."),
  SOFTWARE(
      "Bringing software along",
      """
      One item starts the Python of a conda environment on one SSH host that already has Gleaner's files. \
      In the first run, `--software` sends the environment. Its peer packs, copies and unpacks it by hand, and then runs the same item. Both compress in parallel. \
      In the second run, the host has the environment in its cache, and the peer uses the copy that was made by hand.\
      """),
  DISTANCE(
      "Idle slots on a distant host",
"""
`testing/rigs/line` adds 40 ms each way to the connection to one SSH host. \
The figure is the mean time from one start in a slot to the next, less the item's 0.2 s, in round trips of 80 ms. It includes the time that starting the commands takes.\
"""),
  TRANSFER(
      "Files to and from a distant host",
"""
One file of random bytes travels over the line of the previous section. Both times leave out the login. \
Gleaner's is the time between two commands in one slot, and that of `scp` is what it needs beyond its time for a tiny file.\
"""),
  UNEVEN(
      "Uneven items",
"""
Each item sleeps for 1 to 25 s, drawn from a Pareto distribution, and needs 1 to 4 CPUs and 1 to 16 GiB. Gleaner gets those needs and `--longest-first`. \
The capacities are stated: 16 CPUs and 64 GiB on one machine, or hosts with 12 CPUs and 48 GiB and with 4 CPUs and 8 GiB. The small host cannot hold the largest item. \
GNU parallel cannot reserve resources for each item, so it gets as many slots as are safe for the largest item, and a sorted list. \
The simulation starts the longest item that fits anywhere, at no cost. \
The five repetitions are the lists of the seeds 1 to 5. Their runs overlap, because the items only sleep.\
"""),
  MEMORY(
      "Short items with resource requests",
"""
Each row states a memory between 100 and 1,000 MB, as in `cat items | gleaner run -p 2 --item-memory {} -- true`. \
Gleaner reserves that memory for each item, and `xargs` ignores it.\
"""),
  CONTAINER(
      "Items in containers",
"""
Each item runs `echo` in a new container of BusyBox, two at a time, as in `cat items | gleaner run -p 2 --container busybox -- echo`. \
`xargs` calls `docker run --rm --network host`, the same with Podman, or `apptainer exec --containall`. The image is already on the machine.\
"""),
  KUBERNETES(
      "Short items on Kubernetes",
      """
      Gleaner runs `gleaner run --on kubernetes -p 4 -- echo`, which first starts its own Redis in the namespace. \
      With an image that lacks Gleaner, it also sends its worker and Java to the pods. \
      The Indexed Jobs always use the image without Gleaner, and their results are read with `kubectl logs`. \
      One pod for each item lets Kubernetes track and retry each item, as Gleaner does. \
      Splitting the list is the usual choice for short items, but a pod that fails repeats its whole share. \
      All runs are timed from the start to the last result, which leaves out cleaning up.\
      """),
  CELERY(
      "Python calls on RabbitMQ and Redis",
      """
      `gleaner.map` and Celery use the same two servers and two worker processes, and return their results in order. A tiny call squares a number. \
      Celery acknowledges late (`task_acks_late`) and stores its results in Redis, and otherwise has its defaults. \
      The first row has the default message sizes of both. Gleaner always records each call, whereas Celery's `chunks` record only each batch. When both send batches, Celery is faster. \
      Both are timed from the start, which includes that of their workers, to the last result.\
      """),
  FILL(
      "Filling a RabbitMQ queue",
"""
`gleaner fill` and RabbitMQ's load generator PerfTest each publish 200,000 items of 64 bytes to a quorum queue, with confirms. \
The second row publishes 5,000,000 items in [chunks](../../docs/reference/benchmarks.md#short-items), which is Gleaner's default. \
Only the second half of a run is timed, which leaves out the start of the JVM, and that time is scaled to a million items.\
"""),
  DRAIN(
      "Draining a RabbitMQ queue",
"""
Two workers with an empty Java handler, or two consumers of PerfTest, drain the queues of the previous section, and are timed in the same way. \
Gleaner also commits each result to Redis, whereas PerfTest records nothing.\
"""),
  SLEEPS(
      "Items of milliseconds",
"""
Each item sleeps, as if it waited for a query. Gleaner runs `fill --follow` and workers with a Java handler. \
BullMQ uses the same Redis, adds its jobs in bulk and removes the completed ones. \
db-scheduler uses a PostgreSQL that syncs every commit, inserts in batches and polls with lock-and-fetch. \
Gleaner commits the finished items of a [chunk](../../docs/reference/benchmarks.md#short-items) in parts, twice a second, whereas the peers record each item, so a crash repeats more of Gleaner's work. \
The producer and the workers start together, and are timed until the producer has seen the end. That includes the start of Gleaner's JVMs, which the sleeping alone lacks. \
The last columns give the CPU time of the servers for one item.\
"""),
  BACKFILL(
      "A backfill on PostgreSQL",
"""
[This Job](../backfill/README.md) fills a column on a PostgreSQL that syncs every commit. Gleaner runs `fill --discard-results --on-exit 75=Wait:2s` and one worker with its handler. \
With 500 ids, an item is a list of them, and the handler passes it to `id = ANY(…)`. \
Every contender has 32 threads and 10 connections for the updates, and each library has 20 more for its own tables in the same database.

- The thread pool records no progress.
- JobRunr enqueues a stream of jobs in bulk, and then starts its server with the shortest polling interval.
- db-scheduler inserts in batches, and polls with lock-and-fetch.
- Spring Batch has a step with 32 partitions, a paging reader and a JDBC job repository. It commits 500 ids at a time, so in the first row it sends their statements as one JDBC batch. The others commit each statement.

Each run has a new table, includes the start of its JVMs, and counts only if every row is updated. Gleaner is timed until its worker has exited. The last row runs once.\
"""),
  INTAKE(
      "Taking messages from a queue",
"""
A quorum queue holds persistent messages of 64 bytes. `gleaner fill --from-queue` syncs them to its log, publishes them to the Job's queue and seals the Job. PerfTest only consumes them. \
Both are timed from their start. A run counts only if every message has become an item, and if the filler has stayed within the 512 MiB that the manifests allow. The last two rows run once.\
"""),
  SUBMITTED(
      "Submitted Jobs",
"""
One JVM with a heap of 256 MiB has two clients. One submits the Jobs, and the other has a worker with eight slots and an empty handler. \
In the first two rows, the worker has already served one Job. \
In the third, the worker starts at the seal, as does that of the filled Job, which also keeps no results. \
A run counts only if every Job that has a worker is complete. The last row runs once.\
"""),
  SMALL(
      "Small Jobs",
"""
A Job has ten empty items and a final step. Gleaner runs as in the previous section, with RabbitMQ configured, and its final step is `onEnd`. \
BullMQ runs in one Node.js process on the same Redis. Each of its flows has ten children and a parent, and each of those two kinds has a worker with a concurrency of eight. \
Both keep what has ended, which is their default, and first run 100 Jobs that are not timed. \
In the first row, eight callers submit without waiting for the ends, and the time runs until the last final step. In the second, each Job is submitted when the previous one has had its final step.\
"""),
  CALLS(
      "The calls of a client",
"""
One client makes each call at an ordinary size and at ten times that size, after an untimed round. A ratio of 10 is in proportion to the size. \
A time is the median of 41 calls, or of five for those that read all Jobs or all failures. The large Job is retried and deleted once, without a worker. \
An idle worker's commands, including those inside scripts, are counted for 5 s, from 8 s after its start.\
"""),
  WORKERS(
      "Many workers on RabbitMQ",
"""
Each worker has one slot, its own host name and its own connections to RabbitMQ and Redis. \
The workers run Gleaner's own code, but share four JVMs, each of which sends their logs together. They have a lower priority than the servers and no guard processes, and sleep instead of starting commands. \
Once all have joined, `gleaner fill --follow` publishes four items for each worker and collects the results. \
An item takes 20 s, except that the first ones are shorter so that the workers do not run in step. \
With resource requests, an item needs 1 to 16 CPUs and 0.5 to 64 GiB, and any worker can hold it.

Each row is one run, measured from 30 to 50 s after its first result. \
The window is only as long as an item, so the items a second are accurate to a few percent, and can exceed the limit of one for every 20 workers. \
In the largest runs, a tenth of the workers then gets SIGKILL, and the others finish the Job.\
"""),
  QUIET(
      "A quiet run",
"""
`gleaner run` has one worker and 5,000 long items on RabbitMQ. Redis' commands, including those inside scripts, are counted once, for 10 s in which no item starts or ends. \
Without resource requests, eight items run. With the requests of the previous section, as many run as fit into 32 CPUs and 256 GB.\
""");

  /** The number of lists of {@link #UNEVEN}. */
  public static final int UNEVEN_SEEDS = 5;

  /** The delay that {@link #DISTANCE} and {@link #TRANSFER} add, both ways together. */
  public static final int ROUND_TRIP_MILLIS = 80;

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

  /** Returns the unit in which the report shows times, unless each row names its own. */
  public Optional<String> unit() {
    return switch (this) {
      case LATENCY -> Optional.of("ms");
      case DISTANCE -> Optional.of("round trips");
      case SMALL -> Optional.empty();
      default -> Optional.of("s");
    };
  }

  /** Returns how many of the {@link #unit} make a second. */
  public double unitsPerSecond() {
    return switch (this) {
      case LATENCY, SMALL -> 1_000;
      case DISTANCE -> 1_000.0 / ROUND_TRIP_MILLIS;
      default -> 1;
    };
  }

  /** Returns true if the measure runs items on SSH hosts. */
  public boolean usesHosts() {
    return this == SSH
        || this == SOFTWARE
        || this == DISTANCE
        || this == TRANSFER
        || this == UNEVEN;
  }

  /** Returns true if the measure runs on a RabbitMQ and a Redis that the benchmark has started. */
  public boolean usesServers() {
    return Set.of(
            CELERY, FILL, DRAIN, SLEEPS, BACKFILL, INTAKE, SUBMITTED, SMALL, CALLS, WORKERS, QUIET)
        .contains(this);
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
