package io.gleaner.coordinator.cli;

import io.gleaner.coordinator.control.Kind;
import io.gleaner.coordinator.control.ObjectKey;
import io.gleaner.coordinator.control.StoredObject.Owner;
import io.gleaner.coordinator.control.WorkerRecord;
import io.gleaner.coordinator.control.client.ObjectNames;
import io.gleaner.coordinator.durable.LineReader;
import io.gleaner.failure.GleanerException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "logs",
    description = "Show what a worker wrote, or all workers of a job.",
    footer = {
      "  gleaner logs job/pi",
      "  gleaner logs -f pi-x7k2p",
      "  gleaner logs wqj/thumbs --item 7"
    })
final class LogsCommand extends CommonOptions implements Runnable {
  private static final Duration LOOK = Duration.ofMillis(300);

  @Parameters(
      index = "0",
      paramLabel = "WORKER|TYPE/NAME",
      description = "A worker's name, or a job.")
  private String word;

  @Option(
      names = {"-f", "--follow"},
      description = "Go on until the workers have ended.")
  private boolean follow;

  @Option(
      names = "--item",
      paramLabel = "N",
      description = "Only the lines of this item: those that begin with [item N …].")
  private @Nullable Long item;

  /** Whether anybody still reads what is shown. */
  private boolean read = true;

  @Override
  public void run() {
    ObjectKey target =
        word.contains("/")
            ? ObjectNames.keys(List.of(word)).get(0)
            : new ObjectKey(Kind.WORKER, word);
    Map<String, Long> shown = new HashMap<>();
    try (ControlPlane open = ControlPlane.open(this)) {
      Predicate<WorkerRecord> wanted = wanted(open, target);
      while (true) {
        List<WorkerRecord> workers = open.workers().workers().stream().filter(wanted).toList();
        if (workers.isEmpty() && target.kind() == Kind.WORKER) {
          throw ObjectNames.notFound(target);
        }
        // Asked before reading: what a worker wrote before its end is there once its end is known.
        boolean ended =
            workers.isEmpty()
                ? open.object(target).end().isPresent()
                : workers.stream().allMatch(it -> it.phase().isEnd());
        boolean last = ended || !follow;
        for (WorkerRecord worker : workers) {
          String prefix = workers.size() > 1 ? "[" + worker.name() + "] " : "";
          long from = shown.getOrDefault(worker.uid(), 0L);
          shown.put(worker.uid(), show(Path.of(worker.logFile()), from, prefix, last));
        }
        if (last || !read) {
          return;
        }
        var unused = open.objects().awaitChange(Long.MAX_VALUE, LOOK);
      }
    }
  }

  private static Predicate<WorkerRecord> wanted(ControlPlane open, ObjectKey target) {
    if (target.kind() == Kind.WORKER) {
      return worker -> worker.name().equals(target.name());
    }
    Owner owner = open.object(target).asOwner();
    GleanerException.refuseIf(
        owner.key().kind() == Kind.CRON_JOB,
        "A cronjob writes nothing itself: give one of its jobs (gleaner tree " + target + ").");
    return worker -> worker.owner().equals(owner);
  }

  /** Shows what is new in a log, at its end also half a line; returns how far it is shown now. */
  private long show(Path file, long from, String prefix, boolean last) {
    if (follow && !Files.exists(file)) {
      return from;
    }
    try (FileChannel log = FileChannel.open(file)) {
      LineReader lines = new LineReader(file, log, from);
      while (read && lines.next()) {
        show(lines.line(), prefix, "\n");
      }
      if (read && last && lines.line().length > 0) {
        show(lines.line(), prefix, "");
      }
      return lines.end();
    } catch (IOException e) {
      throw GleanerException.permanent(
          "The log %s cannot be read here: is it on another machine?".formatted(file), e);
    }
  }

  private void show(byte[] line, String prefix, String end) {
    // One character a byte keeps them as they are.
    String text = new String(line, StandardCharsets.ISO_8859_1);
    if (item == null || text.startsWith("[item " + item + " ")) {
      read = context.print((prefix + text + end).getBytes(StandardCharsets.ISO_8859_1));
    }
  }
}
