package io.gleaner.coordinator.cli.kubectl;

import io.gleaner.coordinator.applied.client.ObjectNames;
import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.applied.objects.StoredObject.Owner;
import io.gleaner.coordinator.applied.objects.WorkerRecord;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.control.ControlPlane;
import io.gleaner.coordinator.control.JobLocator;
import io.gleaner.coordinator.watch.itemlog.LogQuery;
import io.gleaner.disk.LineReader;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.redis.RedisLedgers;
import io.gleaner.notation.JobName;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "logs",
    description = {
      "Print the standard output and standard error of a Job's items.",
      "For each attempt, the first 1 MiB and the last 256 KiB of each stream are kept. With the name of a worker, or with TYPE/NAME, print the output of the workers instead."
    },
    footer = {
      "  gleaner logs train --failed",
      "  gleaner logs train --item 7 -f",
      "  gleaner logs job/pi",
      "  gleaner logs -f pi-x7k2p",
      "  gleaner logs wqj/thumbs --item 7"
    })
public final class LogsCommand extends CommonOptions implements Runnable {
  private static final Duration LOOK = Duration.ofMillis(300);

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "JOB|WORKER|TYPE/NAME",
      description = "The name of a Job or of a worker, or an applied object.")
  private @Nullable String word;

  @Option(
      names = {"-f", "--follow"},
      description = "Keep printing new output until the selected item, Job or workers have ended.")
  private boolean follow;

  @Option(
      names = "--item",
      paramLabel = "N",
      description =
          "Show only the output of item N, counted from 1. From a worker's output, show only the lines that begin with [item N …].")
  private @Nullable Long item;

  @Option(
      names = "--attempt",
      paramLabel = "K",
      description = "Show only attempts with this number, counted from 1.")
  private @Nullable Integer attempt;

  @Option(names = "--failed", description = "Show only attempts that failed or were interrupted.")
  private boolean failed;

  @Option(
      names = "--tail",
      paramLabel = "N",
      description =
          "Show only the last N lines of the Job's output. If you select workers, show the last N lines of each worker's output. Default: -1, which is all.")
  private long tail = -1;

  @Option(
      names = "--prefix",
      description =
          "Begin each line with its worker's name. This is the default for a Job with several workers.")
  private boolean prefixed;

  // Scripts that were written for kubectl may give these two.
  @Option(
      names = "--all-containers",
      hidden = true,
      description = "Has no effect, because a worker has exactly one container.")
  boolean allContainers;

  @Option(
      names = {"-c", "--container"},
      paramLabel = "NAME",
      hidden = true,
      description = "Has no effect, because a worker has exactly one container.")
  @Nullable String container;

  @Mixin private final SelectorOption selector = new SelectorOption();

  private final Map<String, Long> offsets = new HashMap<>();
  private final Set<String> reportedWaiting = new HashSet<>();

  /** False once the reader of standard output has closed the pipe. */
  private boolean read = true;

  @Override
  public void run() {
    require(
        (word == null) == selector.isGiven(),
        "Give either a Job, a worker, TYPE/NAME or -l SELECTOR.");
    ObjectKey target =
        word == null
            ? null
            : word.contains("/") ? ObjectNames.keys(List.of(word)).get(0) : resolve(word);
    boolean ofAttempts = attempt != null || failed;
    if (target != null
        && target.kind() == Kind.WORK_QUEUE_JOB
        && (ofAttempts || !String.valueOf(word).contains("/"))) {
      showAttempts(new JobName(target.name()));
      return;
    }
    require(
        !ofAttempts,
        "--attempt and --failed need the name of a Job that has items, not of a worker or another object.");
    showWorkers(target);
  }

  /**
   * Returns what a plain name refers to: a worker, or else a Job with items, or else an applied
   * batch Job. A Job with items is returned as a WorkQueueJob, even if it was not applied.
   */
  private ObjectKey resolve(String name) {
    ObjectKey withItems = new ObjectKey(Kind.WORK_QUEUE_JOB, name);
    ObjectKey worker = new ObjectKey(Kind.WORKER, name);
    if (!JobName.isValid(name)) {
      return worker;
    }
    if (!hasControlPlane()) {
      return withItems;
    }
    try (ControlPlane open = controlPlane()) {
      if (open.workers().workers().stream().anyMatch(it -> it.name().equals(name))) {
        return worker;
      }
      if (open.objects().get(withItems).isPresent() || isRun(new JobName(name))) {
        return withItems;
      }
      ObjectKey batch = new ObjectKey(Kind.JOB, name);
      return open.objects().get(batch).isPresent() ? batch : worker;
    }
  }

  /** Returns true if {@code run} or {@code fill} has created a Job of this name. */
  private boolean isRun(JobName job) {
    return endpoints()
        .map(
            servers -> RedisLedgers.peek(servers.ledger(), job.value(), "gleaner-logs").isPresent())
        .orElseGet(() -> JobLocator.hasEmbeddedData(folder(job)));
  }

  private void showAttempts(JobName job) {
    require(item == null || item >= 1, "--item must be at least 1.");
    require(attempt == null || attempt >= 1, "--attempt must be at least 1.");
    require(!prefixed, "--prefix is for the output of workers. Leave it out, or give wqj/NAME.");
    new JobLogs(context, job, new LogQuery(item, attempt, failed), follow, tail).print(locator());
  }

  /** Shows the workers of an object, or those that match the selector if there is no object. */
  private void showWorkers(@Nullable ObjectKey target) {
    try (ControlPlane open = controlPlane()) {
      Predicate<WorkerRecord> wanted = target == null ? selected(open) : wanted(open, target);
      for (boolean first = true; ; first = false) {
        List<WorkerRecord> workers = open.workers().workers().stream().filter(wanted).toList();
        if (workers.isEmpty() && target != null && target.kind() == Kind.WORKER) {
          throw ObjectNames.notFound(target);
        }
        // This is checked before reading the logs, so that nothing a worker wrote before its end is
        // missed.
        boolean ended =
            (workers.isEmpty() && target != null)
                ? open.object(target).end().isPresent()
                : workers.stream().allMatch(it -> it.phase().isEnd());
        boolean last = ended || !follow;
        boolean named = prefixed || (target != null && workers.size() > 1);
        for (WorkerRecord worker : workers) {
          showWorker(worker, named ? "[" + worker.name() + "] " : "", first, last);
        }
        if (last || !read) {
          return;
        }
        open.objects().awaitChange(Long.MAX_VALUE, LOOK);
      }
    }
  }

  /** Accepts the workers that match the selector now. */
  private Predicate<WorkerRecord> selected(ControlPlane open) {
    Set<ObjectKey> keys =
        Set.copyOf(ObjectSelection.parse(List.of("workers"), selector.parse()).keys(open));
    if (keys.isEmpty()) {
      context.err().println("No resources found");
    }
    return worker -> keys.contains(new ObjectKey(Kind.WORKER, worker.name()));
  }

  private static Predicate<WorkerRecord> wanted(ControlPlane open, ObjectKey target) {
    if (target.kind() == Kind.WORKER) {
      return worker -> worker.name().equals(target.name());
    }
    Owner owner = open.object(target).asOwner();
    GleanerException.refuseIf(
        owner.key().kind() == Kind.CRON_JOB,
        "A cronjob writes nothing itself: give one of its jobs (gleaner tree " + target + ").");
    GleanerException.refuseIf(
        owner.key().kind().holdsData(), target + " runs nothing, so it has no logs.");
    return worker -> worker.owner().equals(owner);
  }

  /** Shows what is new in a worker's log, and the last time also an unfinished line. */
  private void showWorker(WorkerRecord worker, String prefix, boolean first, boolean last) {
    if (worker.configError() != null && reportedWaiting.add(worker.uid())) {
      context.say(
          "worker %s is waiting to start: %s.".formatted(worker.name(), worker.configError()));
    }
    Path file = Path.of(worker.logFile());
    // A worker that was stopped before its first start has a run without a process.
    boolean started = worker.run() != null && worker.run().pid() != 0;
    if ((follow || !started) && !Files.exists(file)) {
      return;
    }
    try (FileChannel log = FileChannel.open(file)) {
      long from =
          first && tail >= 0
              ? startOfTail(new LineReader(file, log, 0))
              : offsets.getOrDefault(worker.uid(), 0L);
      LineReader lines = new LineReader(file, log, from);
      while (read && lines.next()) {
        show(lines.line(), prefix, "\n");
      }
      if (read && last && lines.line().length > 0) {
        show(lines.line(), prefix, "");
      }
      offsets.put(worker.uid(), lines.end());
    } catch (IOException e) {
      throw GleanerException.permanent(
          "The log %s cannot be read here: is it on another machine?".formatted(file), e);
    }
  }

  /** Returns the offset of the last {@link #tail} lines. An unfinished line counts as one. */
  private long startOfTail(LineReader lines) {
    Deque<Long> starts = new ArrayDeque<>();
    boolean whole = true;
    while (whole) {
      whole = lines.next();
      if ((whole || lines.line().length > 0)
          && isWanted(new String(lines.line(), StandardCharsets.ISO_8859_1))) {
        starts.addLast(lines.offset());
      }
      if (starts.size() > tail) {
        starts.removeFirst();
      }
    }
    return starts.isEmpty() ? lines.end() + lines.line().length : starts.getFirst();
  }

  private boolean isWanted(String line) {
    return item == null || line.startsWith("[item " + item + " ");
  }

  private void show(byte[] line, String prefix, String end) {
    // Latin-1 maps each byte to one character, which keeps the bytes unchanged.
    String text = new String(line, StandardCharsets.ISO_8859_1);
    if (isWanted(text)) {
      read = context.print((prefix + text + end).getBytes(StandardCharsets.ISO_8859_1));
    }
  }
}
