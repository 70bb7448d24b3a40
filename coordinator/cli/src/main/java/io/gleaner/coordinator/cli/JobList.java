package io.gleaner.coordinator.cli;

import io.gleaner.config.Endpoints;
import io.gleaner.config.JobName;
import io.gleaner.config.StateFolder;
import io.gleaner.coordinator.display.Ages;
import io.gleaner.coordinator.display.Table;
import io.gleaner.coordinator.embedded.EmbeddedServers;
import io.gleaner.coordinator.fill.ItemDigest;
import io.gleaner.coordinator.report.Texts;
import io.gleaner.coordinator.runtime.JobFiles;
import io.gleaner.coordinator.runtime.JobSession;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.JobSummary;
import io.gleaner.ledger.redis.RedisLedger;
import io.gleaner.ledger.redis.RedisLedgers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The Jobs that were run on this machine, from their state folders: as their servers say where they
 * run, else as the last run left them. Nothing is started.
 */
record JobList(Map<String, String> env, Optional<Endpoints> configured) {
  private static final String CALL = "call";
  private static final String INTERRUPTED = "Interrupted";
  private static final LastSeen KILLED = new LastSeen(INTERRUPTED, "-", 0);

  Table table(long nowMillis) {
    List<List<String>> rows = folders().stream().map(folder -> row(folder, nowMillis)).toList();
    return new Table(List.of("NAME", "STATUS", "DONE", "AGE"), 0, rows);
  }

  /** The names of those that have not ended, and that somebody works on. */
  List<String> running() {
    return folders().stream()
        .filter(folder -> Set.of("Running", "Suspended").contains(seen(folder).status()))
        .map(folder -> folder.job().value())
        .toList();
  }

  /**
   * Notes how an unnamed run was called, and returns the last that was called so in this folder and
   * has not ended: whoever repeats a command after Ctrl-C may believe that it goes on.
   */
  Optional<JobName> unfinishedTwin(StateFolder own, List<String> arguments) {
    // Arguments may hold passwords.
    Bytes call = Bytes.utf8(Path.of("").toAbsolutePath() + " " + ShellWords.quoted(arguments));
    String digest = HexFormat.of().formatHex(ItemDigest.sha256(call));
    own.write(CALL, digest);
    return folders().stream()
        .filter(
            folder ->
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

  private LastSeen seen(StateFolder folder) {
    return EmbeddedServers.find(folder)
        .or(() -> JobServers.wereStarted(folder) ? Optional.empty() : configured)
        .flatMap(servers -> ask(servers, folder.job()))
        .map(job -> LastSeen.of(folder, job))
        .or(() -> LastSeen.read(folder))
        .orElse(KILLED);
  }

  private List<String> row(StateFolder folder, long nowMillis) {
    LastSeen seen = seen(folder);
    Duration age = Duration.ofMillis(nowMillis - seen.openedAt());
    String shown = seen.openedAt() == 0 ? "-" : Ages.human(age);
    return List.of(folder.job().value(), seen.status(), seen.done(), shown);
  }

  private static Optional<JobSummary> ask(Endpoints servers, JobName job) {
    try (RedisLedger ledger =
        RedisLedgers.connect(servers.ledger(), job.value(), "gleaner-status-" + job)) {
      return ledger.summary();
    } catch (GleanerException e) {
      // It has just ended, or is not to be reached: what was written down will do.
      return Optional.empty();
    }
  }

  /**
   * A Job as a list shows it, its items as in {@code 56/100}. A run that ends writes it into the
   * Job's folder, as does {@code retry} afterwards; a run that begins removes it, so that a killed
   * one leaves nothing that is wrong.
   */
  record LastSeen(String status, String done, long openedAt) {
    private static final String FILE = "last-seen";

    static LastSeen of(StateFolder folder, JobSummary job) {
      int before = new JobFiles(folder, job.uid()).doneBefore();
      String total = job.total() < 0 ? "?" : Long.toString(before + job.total());
      return new LastSeen(Texts.status(job), (before + job.done()) + "/" + total, job.openedAt());
    }

    static Optional<LastSeen> read(StateFolder folder) {
      return folder
          .note(FILE)
          .filter(text -> text.matches("\\S+ \\S+ [0-9]{1,18}"))
          .map(text -> text.split(" ", 3))
          .map(words -> new LastSeen(words[0], words[1], Long.parseLong(words[2])));
    }

    static void write(StateFolder folder, JobSession session) {
      try {
        JobSummary job = session.summary();
        LastSeen seen = of(folder, job);
        String status = job.ended() ? seen.status : INTERRUPTED;
        folder.write(FILE, status + " " + seen.done + " " + seen.openedAt + "\n");
      } catch (GleanerException e) {
        // Only the list misses it: the run has its result.
      }
    }

    static void remove(StateFolder folder) {
      folder.delete(FILE);
    }
  }
}
