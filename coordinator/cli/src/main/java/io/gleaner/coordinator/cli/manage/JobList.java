package io.gleaner.coordinator.cli.manage;

import io.gleaner.coordinator.applied.display.Ages;
import io.gleaner.coordinator.applied.display.Table;
import io.gleaner.coordinator.batch.BatchRun;
import io.gleaner.coordinator.cli.context.ShellWords;
import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.control.JobLocator;
import io.gleaner.coordinator.embedded.EmbeddedServers;
import io.gleaner.coordinator.input.ItemDigest;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.files.LastProgress;
import io.gleaner.coordinator.job.files.LastSeen;
import io.gleaner.coordinator.job.policy.JobParameters;
import io.gleaner.coordinator.owner.FolderInUseException;
import io.gleaner.coordinator.owner.Ownership;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.LaterRound;
import io.gleaner.ledger.Phase;
import io.gleaner.ledger.redis.ListedJob;
import io.gleaner.ledger.redis.RedisLedger;
import io.gleaner.ledger.redis.RedisLedgers;
import io.gleaner.ledger.redis.StoredJob;
import io.gleaner.notation.JobName;
import io.gleaner.statefolder.StateEntry;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists the Jobs that have a state folder on this machine, or those on the servers. A running Job's
 * state comes from its servers, or from its noted progress if it runs on another node, and any
 * other's from the note that its last run left. Listing upgrades no Job, and starts servers only
 * for folders of release 0.1.0-SNAPSHOT (2026-11-28), which left no note.
 */
public record JobList(Map<String, String> env, Optional<Endpoints> configured) {
  private static final String CALL = StateEntry.CALL.fileName();
  private static final String INTERRUPTED = LastSeen.INTERRUPTED;
  private static final String RUNNING = "Running";
  private static final String WAITING = "Waiting";
  private static final LastSeen UNKNOWN = new LastSeen("Unknown", "-", 0);
  private static final LastSeen STARTING = new LastSeen(RUNNING, "-", 0);
  private static final LastSeen KILLED = new LastSeen(INTERRUPTED, "-", 0);

  /**
   * One Job of the list.
   *
   * @param whereabouts a sentence about the Job's owner, if that is on another node
   */
  record Entry(StateFolder folder, LastSeen seen, Optional<String> whereabouts) {}

  List<Entry> entries() {
    List<StateFolder> folders = folders();
    // Each owner on another node may have to be watched for some seconds, so all are watched at
    // once.
    Map<StateFolder, Future<Ownership>> owners = new HashMap<>();
    for (StateFolder folder : folders) {
      if (Ownership.elsewhere(folder).isPresent()) {
        owners.put(folder, Background.begin("owner", () -> Ownership.of(folder)));
      }
    }
    return folders.stream()
        .map(folder -> withQueuedRun(entry(folder, owners.get(folder))))
        .toList();
  }

  /** A Job that has no run is not interrupted if Slurm is going to start its run again. */
  private Entry withQueuedRun(Entry entry) {
    LastSeen seen = entry.seen();
    return Optional.of(entry.folder())
        .filter(folder -> Set.of(INTERRUPTED, WAITING).contains(seen.status()))
        .flatMap(folder -> BatchRun.queued(folder, env))
        .map(run ->
            new Entry(
                entry.folder(),
                new LastSeen(WAITING, seen.done(), seen.openedAt()),
                Optional.of(run.waitingSentence())))
        .orElse(entry);
  }

  private Entry entry(StateFolder folder, @Nullable Future<Ownership> elsewhere) {
    Ownership ownership = elsewhere == null ? null : Background.result(elsewhere);
    if (ownership instanceof Ownership.LiveElsewhere live) {
      LastSeen seen =
          LastProgress.read(folder, live.owner())
              .map(LastProgress::listed)
              .or(() -> known(folder))
              .orElse(STARTING);
      return new Entry(
          folder,
          seen,
          Optional.of("job %s is in use by %s.".formatted(folder.job(), live.owner().describe())));
    }
    if (ownership instanceof Ownership.Silent silent) {
      return new Entry(
          folder,
          known(folder).orElse(KILLED),
          Optional.of(
              "job %s belongs to %s, which is silent: it has died or is paused."
                  .formatted(folder.job(), silent.owner().describe())));
    }
    return new Entry(
        folder,
        known(folder).orElseGet(() -> JobFiles.keepResults(folder) ? KILLED : withoutNotes(folder)),
        Optional.empty());
  }

  /** Returns the Jobs that the servers have, whether or not they have a state folder here. */
  List<Entry> entriesOn(Endpoints servers) {
    return RedisLedgers.list(servers.ledger(), "gleaner-status").entrySet().stream()
        .map(
            job -> entryOn(servers, StateFolder.of(new JobName(job.getKey()), env), job.getValue()))
        .toList();
  }

  private static Entry entryOn(Endpoints servers, StateFolder folder, ListedJob listed) {
    StoredJob job = listed.stored();
    // Jobs that have ended may be thousands, so only those that may be open get a connection.
    boolean mayBeOpen =
        job.phase() == Phase.ACTIVE
            || listed.spec().filter(JobParameters::takesMessages).isPresent();
    Optional<LastSeen> exact = mayBeOpen ? ask(servers, folder) : Optional.empty();
    return new Entry(folder, exact.orElseGet(() -> seen(job)), Optional.empty());
  }

  private static LastSeen seen(StoredJob job) {
    return LastSeen.of(job, job.attended() ? RUNNING : INTERRUPTED);
  }

  static Table table(List<Entry> entries, long nowMillis) {
    List<List<String>> rows =
        entries.stream().map(it -> row(it.folder(), it.seen(), nowMillis)).toList();
    return new Table(List.of("NAME", "STATUS", "DONE", "AGE"), 0, rows);
  }

  /** Returns the names of the Jobs that are running or suspended. */
  List<String> running() {
    return entries().stream()
        .filter(it -> Set.of(RUNNING, "Suspended").contains(it.seen().status()) || isQueued(it))
        .map(it -> it.folder().job().value())
        .toList();
  }

  /**
   * Returns whether Slurm is going to start the Job's run, as opposed to a fill without workers.
   */
  private static boolean isQueued(Entry entry) {
    return entry.seen().status().equals(WAITING) && entry.whereabouts().isPresent();
  }

  /**
   * Records the command line of an unnamed run, and returns the latest unfinished Job with the same
   * command line and folder. A user who repeats a command after Ctrl-C may wrongly expect it to
   * resume.
   */
  public Optional<JobName> unfinishedTwin(StateFolder own, List<String> arguments) {
    // Only a digest is stored, because arguments may hold passwords.
    Bytes call = Bytes.utf8(Path.of("").toAbsolutePath() + " " + ShellWords.quoted(arguments));
    String digest = HexFormat.of().formatHex(ItemDigest.sha256(call));
    own.write(CALL, digest);
    return folders().stream()
        .filter(folder ->
            !folder.path().equals(own.path()) && folder.note(CALL).equals(Optional.of(digest)))
        .filter(folder -> LastSeen.read(folder).orElse(KILLED).status().equals(INTERRUPTED))
        .max(Comparator.comparingLong(folder -> folder.file(CALL).toFile().lastModified()))
        .map(StateFolder::job);
  }

  private List<StateFolder> folders() {
    Path jobs = StateFolder.root(env).resolve("jobs");
    try (Stream<Path> folders = Files.isDirectory(jobs) ? Files.list(jobs) : Stream.empty()) {
      return folders
          .filter(Files::isDirectory)
          .map(folder -> folder.getFileName().toString())
          .filter(JobName::isValid)
          .sorted()
          .map(name -> StateFolder.of(new JobName(name), env))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException("listing " + jobs, e);
    }
  }

  private Optional<LastSeen> known(StateFolder folder) {
    return EmbeddedServers.find(folder)
        .or(() -> JobLocator.hasEmbeddedData(folder) ? Optional.empty() : configured)
        .flatMap(servers -> ask(servers, folder))
        .or(() -> LastSeen.read(folder));
  }

  /**
   * Release 0.1.0-SNAPSHOT (2026-11-28) left only the ledger's data, or nothing if the servers were
   * configured.
   */
  private LastSeen withoutNotes(StateFolder folder) {
    if (!JobLocator.hasEmbeddedData(folder)) {
      return UNKNOWN;
    }
    if (!Files.exists(folder.file("redis/appendonlydir"))) {
      return KILLED;
    }
    try (EmbeddedServers own = EmbeddedServers.start(folder, env)) {
      Optional<StoredJob> job = peek(own.endpoints(), folder.job());
      LastSeen seen = job.map(LastSeen::ofStopped).orElse(KILLED);
      if (seen.status().equals(Phase.COMPLETE.text())) {
        // Any other Job may still be continued by the older release, which would not update this.
        seen.write(folder);
      }
      return seen;
    } catch (FolderInUseException e) {
      return STARTING;
    } catch (GleanerException e) {
      return UNKNOWN;
    }
  }

  private static List<String> row(StateFolder folder, LastSeen seen, long nowMillis) {
    Duration age = Duration.ofMillis(nowMillis - seen.openedAt());
    String shown = seen.openedAt() == 0 ? "-" : Ages.human(age);
    String done = seen.done() + (folder.remembersCalls() ? " (latest run)" : "");
    return List.of(folder.job().value(), seen.status(), done, shown);
  }

  private static Optional<StoredJob> peek(Endpoints servers, JobName job) {
    return RedisLedgers.peek(servers.ledger(), job.value(), "gleaner-status-" + job);
  }

  private static Optional<LastSeen> ask(Endpoints servers, StateFolder folder) {
    JobName job = folder.job();
    try {
      Optional<StoredJob> stored = peek(servers, job);
      if (stored.isEmpty() || stored.get().isOlder() || stored.get().isNewer()) {
        return stored.map(JobList::seen);
      }
      try (RedisLedger ledger =
          RedisLedgers.connectToRead(servers.ledger(), job.value(), "gleaner-status-" + job)) {
        return ledger
            .summary()
            .map(it -> LaterRound.include(ledger.streams(), it).toCompletableFuture().join())
            .map(summary -> LastSeen.of(folder, summary));
      }
    } catch (GleanerException | CompletionException e) {
      // The servers have just stopped or cannot be reached, so the note is used instead.
      return Optional.empty();
    }
  }
}
