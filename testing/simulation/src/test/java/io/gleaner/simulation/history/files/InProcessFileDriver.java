package io.gleaner.simulation.history.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.control.ResultAccess;
import io.gleaner.coordinator.control.ResultReader;
import io.gleaner.coordinator.embedded.EmbeddedServers;
import io.gleaner.coordinator.input.ItemFormat;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.MemoryLedger;
import io.gleaner.ledger.MemoryLedgerServer;
import io.gleaner.notation.JobName;
import io.gleaner.prepare.Preparation;
import io.gleaner.queue.MemoryQueue;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.Settings;
import io.gleaner.simulation.history.Driver;
import io.gleaner.simulation.history.MemoryConnector;
import io.gleaner.simulation.history.StopPoints;
import io.gleaner.simulation.history.files.FileHistory.Job;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;

/** Runs the real coordinator and the real handler in this process, with servers in memory. */
final class InProcessFileDriver implements FileDriver, AutoCloseable {
  private static final Pattern LIST_OF_COPIES = Pattern.compile("xargs -0 rm -r <(\\S+)");

  private final FileHistory history;
  private final Site site;
  private final Map<Job, MemoryLedgerServer> ledgers = new HashMap<>();
  private final Map<Job, MemoryQueue> queues = new HashMap<>();
  private final List<MemoryCaller> callers = new ArrayList<>();
  private final List<Path> cached = new ArrayList<>();

  /** Leads to the working folder. An output that is sent needs a path below the current folder. */
  private final Path link = Path.of("target", "file-history-" + UUID.randomUUID());

  private final String prefix;

  InProcessFileDriver(FileHistory history, Site site) throws IOException {
    this.history = history;
    this.site = site;
    prefix = (history.sent() ? Files.createSymbolicLink(link, site.work()) : site.work()) + "/";
  }

  @Override
  public Gate gate(Job job) {
    Path folder = site.root().resolve("gate-" + job.key());
    return new Gate(folder, folder.toString());
  }

  @Override
  public Outcome run(FileHistory.Run run, Runnable meanwhile) throws IOException {
    Job job = run.job();
    if (!job.isNamed()) {
      forgetServers(job);
    }
    JobName name = job.isNamed() ? new JobName(job.name()) : JobName.generate();
    MemoryCaller caller = caller(job, run.kill());
    boolean planned =
        run.options().contains("--refresh")
            || JobFiles.wereRefreshed(caller.locator().folder(name));
    JobDescription work = describe(job, planned);
    InProcessFileRun command =
        new InProcessFileRun(
            caller,
            name,
            work,
            site.writeList(run, prefix),
            Optional.of(job.results()).filter(it -> !it.isEmpty()).map(site.work()::resolve));
    return caller.execute(() ->
        command.run(
            run.options(),
            (open, listener) ->
                new ScriptWorker(caller.connector(), open, work, gate(job), meanwhile)));
  }

  private JobDescription describe(Job job, boolean planned) {
    Patterns patterns = history.patterns();
    String input = withPrefix(patterns.input());
    Settings settings =
        Settings.NONE
            .with(JobSettings.COLUMNS, true)
            .with(JobSettings.CHUNK, 0)
            .with(JobSettings.OUTPUT, withPrefix(patterns.output()))
            .with(JobSettings.SEND_OUTPUT, history.sent())
            .with(JobSettings.PLANNED, planned);
    if (patterns.declared()) {
      settings = settings.with(JobSettings.WHEN_NEWER, List.of(input));
    }
    List<String> words = FileDriver.command(prefix + Site.SCRIPT, gate(job), input);
    return JobDescription.of(ItemFormat.CSV, words.stream().map(Bytes::utf8).toList(), settings);
  }

  /** A pattern that begins with a placeholder gets the prefix from the list. */
  private String withPrefix(String pattern) {
    return pattern.startsWith("{") ? pattern : prefix + pattern;
  }

  @Override
  public Outcome collect(Job job) {
    MemoryCaller caller = caller(job, OptionalInt.empty());
    return caller.execute(() -> {
      try (ResultReader reader =
          new ResultReader(
              caller.locator(),
              new JobName(job.name()),
              new ResultAccess.Wish(/* follow= */ false, /* takeOver= */ false),
              ResultReader.Destinations.NONE,
              (servers, session) -> {
                throw new AssertionError("only a reader that follows watches workers");
              })) {
        return reader.read(new StopSignal()).code();
      }
    });
  }

  @Override
  public Outcome delete(Job job) {
    MemoryCaller caller = caller(job, OptionalInt.empty());
    JobName name = new JobName(job.name());
    return caller.execute(() -> {
      try (MemoryLedger ledger = caller.connector().server().connect()) {
        if (ledger.summary().isPresent()) {
          caller.locator().attach(name, "delete", it -> it.delete(/* force= */ true));
        }
      }
      EmbeddedServers.forget(caller.locator().folder(name));
      forgetServers(job);
      return 0;
    });
  }

  @Override
  public void useCache() {
    Path cache = site.cache().resolve("gleaner").resolve(Preparation.CACHE_NAME);
    Path entry =
        new Preparation(cache, sentence -> {})
            .once("entry" + cached.size(), folder -> Files.writeString(folder.resolve("file"), ""));
    assertThat(cached).as("Gleaner's own expired entries").noneMatch(Files::exists);
    cached.add(entry);
  }

  private void forgetServers(Job job) {
    ledgers.remove(job);
    queues.remove(job);
  }

  private MemoryCaller caller(Job job, OptionalInt kill) {
    MemoryLedgerServer ledger = ledgers.computeIfAbsent(job, it -> new MemoryLedgerServer());
    // This ends the lead of a killed run, and keeps the ledger's clock ahead of the files' times.
    ledger.advance(Math.max(0, System.currentTimeMillis() - ledger.nowMillis()) + 60_000);
    // An odd point lies among the items, where files are written.
    Optional<Driver.Stop> stop =
        kill.stream().mapToObj(point -> new Driver.Stop(/* kill= */ true, point | 1)).findAny();
    MemoryCaller caller =
        new MemoryCaller(
            Map.of("XDG_STATE_HOME", site.state(job).toString()),
            new MemoryConnector(
                ledger,
                queues.computeIfAbsent(job, it -> new MemoryQueue("history")),
                new StopPoints(stop)),
            new CopyOnWriteArrayList<>());
    callers.add(caller);
    return caller;
  }

  /** Removes the link, and the lists of copies that runs have left in the temporary folder. */
  @Override
  public void close() throws IOException {
    Files.deleteIfExists(link);
    for (MemoryCaller caller : callers) {
      for (var list :
          LIST_OF_COPIES.matcher(String.join("\n", caller.messages())).results().toList()) {
        Files.deleteIfExists(Path.of(list.group(1)));
      }
    }
  }
}
