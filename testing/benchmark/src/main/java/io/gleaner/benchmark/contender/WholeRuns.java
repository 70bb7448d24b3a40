package io.gleaner.benchmark.contender;

import io.gleaner.benchmark.measure.Column;
import io.gleaner.benchmark.measure.Sample;
import io.gleaner.benchmark.process.InstalledPrograms;
import io.gleaner.benchmark.process.Running;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** Commands and Python calls, timed from program start to exit on the embedded server. */
final class WholeRuns {
  private static final double NANOS = 1e9;
  private static final Duration TIME_LIMIT = Duration.ofMinutes(5);
  private static final String SCRIPT = "python_calls.py";
  private static final String OUTPUT = "whole.out";
  private static final String TINY = "square";
  private static final String SLOW = "slow_square";

  private final Site site;

  WholeRuns(Site site) {
    this.site = site;
  }

  /** Returns Gleaner and then its peers, for each kind of work. */
  List<Contender> all() {
    return Stream.concat(commands(), calls()).flatMap(List::stream).toList();
  }

  Optional<String> pythonVersions() throws IOException {
    List<String> command = List.of(site.python(), site.resource(SCRIPT).toString(), "versions");
    return InstalledPrograms.output(command)
        .lines()
        .filter(line -> line.startsWith("Python "))
        .findFirst();
  }

  private Stream<List<Contender>> commands() {
    int trues = site.some(10_000);
    int files = site.some(5_000);
    int tenths = site.some(2_000);
    int seconds = site.some(1_000);
    return Stream.of(
        work(
            trues,
            "× `true`, 2 at once",
            besideXargs("true", 2, () -> silent(trues, "item"), 0.85)),
        work(
            files,
            "× `sha256sum` of a small file, 2 at once",
            besideXargs("sha256sum", 2, () -> smallFiles(files), 0.8)),
        work(
            tenths,
            "× `sleep 0.1`, 64 at once",
            besideXargs("sleep", 64, () -> silent(tenths, "0.1"), 0.75)),
        work(
            seconds,
            "× `sleep 1`, 200 at once",
            besideXargs("sleep", 200, () -> silent(seconds, "1"), 0.8)));
  }

  private Stream<List<Contender>> calls() {
    int many = site.some(1_000_000);
    int fewer = site.some(100_000);
    int slow = site.some(2_000);
    String pool = "`multiprocessing.Pool.map`";
    return Stream.of(
        work(
            many,
            "tiny Python calls",
            List.of(
                python("Gleaner", "gleaner", TINY, many),
                python("joblib", "joblib", TINY, many).times(0.7),
                python(pool, "multiprocessing", TINY, many))),
        work(
            fewer,
            "tiny Python calls",
            List.of(
                python("Gleaner", "gleaner", TINY, fewer),
                python("`ProcessPoolExecutor.map`", "concurrent.futures", TINY, fewer).times(6),
                python("Dask distributed", "distributed", TINY, fewer).times(5).once())),
        work(
            slow,
            "Python calls of 20 ms",
            List.of(
                python("Gleaner", "gleaner", SLOW, slow),
                python(pool, "multiprocessing", SLOW, slow).times(0.9))));
  }

  private static List<Contender> work(int items, String what, List<Contender> contenders) {
    String description = String.format(Locale.ROOT, "%,d %s", items, what);
    return contenders.stream().map(each -> each.running(description)).toList();
  }

  private List<Contender> besideXargs(
      String program, int slots, Callable<Input> input, double target) {
    String gleaner = "cat | \"$GLEANER_PROGRAM\" run -p %s -- %s".formatted(slots, program);
    String xargs = "cat | xargs -P %s -n 1 %s".formatted(slots, program);
    return List.of(
        new Contender("Gleaner", () -> finished(time(gleaner, input.call(), TIME_LIMIT))),
        new Contender(
                "`xargs`",
                InstalledPrograms.missing("xargs"),
                () -> time(xargs, input.call(), TIME_LIMIT))
            .times(target));
  }

  private Contender python(String name, String library, String function, int items) {
    boolean own = library.equals("gleaner");
    Duration limit = library.equals("distributed") ? site.daskLimit() : TIME_LIMIT;
    String script = "exec \"$PYTHON\" %s %s %s %s".formatted(SCRIPT, library, function, items);
    Input input = new Input(items, Path.of("/dev/null"), List.of(items + " correct results"));
    return new Contender(
        name,
        InstalledPrograms.missingModule(site.python(), own ? "cloudpickle" : library),
        () -> {
          Path unused = site.resource(SCRIPT);
          Sample sample = time(script, input, limit);
          return own ? finished(sample) : sample;
        });
  }

  /** Rejects a run that was stopped, since only a peer's time may be a lower bound. */
  private static Sample finished(Sample sample) {
    if (sample.has(Column.STOPPED_AFTER)) {
      throw new IllegalStateException("it did not end within " + TIME_LIMIT.toSeconds() + " s");
    }
    return sample;
  }

  /** Times a shell script, and throws if it fails or prints anything but the expected lines. */
  Sample time(String script, Input input, Duration limit) throws IOException, InterruptedException {
    List<String> command =
        List.of("sh", "-c", "unset GLEANER_BROKER GLEANER_LEDGER; " + script + " >" + OUTPUT);
    Map<String, String> environment =
        Map.of(
            "GLEANER_PROGRAM",
            site.gleaner().toString(),
            "PYTHON",
            site.python(),
            "PYTHONPATH",
            site.pythonSources().toString());
    long began = System.nanoTime();
    try (Running running = site.start("whole", command, environment, input.file())) {
      boolean ended = running.endsWithin(limit);
      double seconds = (System.nanoTime() - began) / NANOS;
      Sample rate = Sample.of(Column.RATE, input.items() / seconds);
      if (!ended) {
        return rate.and(Column.STOPPED_AFTER, seconds);
      }
      running.await();
      List<String> printed = Files.readAllLines(site.folder().resolve(OUTPUT));
      if (!printed.stream().sorted().toList().equals(input.expected().stream().sorted().toList())) {
        throw running.failed("its results are wrong");
      }
      return rate.and(Column.SECONDS, seconds);
    }
  }

  private Input silent(int count, String item) throws IOException {
    return new Input(count, site.lines(count, item), List.of());
  }

  private Input smallFiles(int count) throws IOException, NoSuchAlgorithmException {
    Files.createDirectories(site.folder().resolve("small"));
    MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
    List<String> names = new ArrayList<>();
    List<String> checksums = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      String name = "small/" + i;
      byte[] content = name.repeat(100).getBytes(StandardCharsets.UTF_8);
      if (!Files.exists(site.folder().resolve(name))) {
        Files.write(site.folder().resolve(name), content);
      }
      names.add(name);
      checksums.add(HexFormat.of().formatHex(sha256.digest(content)) + "  " + name);
    }
    return new Input(count, Files.write(site.folder().resolve("small-files"), names), checksums);
  }

  /** A program's standard input, and the lines that the program must print, in any order. */
  record Input(int items, Path file, List<String> expected) {}
}
