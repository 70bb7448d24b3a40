package io.gleaner.benchmark.contender;

import io.gleaner.benchmark.measure.Timing;
import io.gleaner.benchmark.process.InstalledPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Workloads that call Python functions, beside Python's process pools. */
final class PythonCalls {
  private static final String TINY = "square";
  private static final String SLOW = "slow_square";
  private static final String POOL = "`multiprocessing.Pool.map`";
  private static final String DASK = "Dask distributed";

  private final Site site;
  private final Path source;

  PythonCalls(Site site) throws IOException {
    this.site = site;
    this.source = site.resource("python_calls.py");
  }

  List<Workload> maps() {
    int many = site.size(1_000_000);
    int slow = site.size(2_000);
    Contender joblib = peer("joblib", "joblib", TINY, many);
    Contender pool = peer(POOL, "multiprocessing", TINY, many);
    return List.of(
        Workload.of(
            many,
            "tiny Python calls",
            gleaners("gleaner", TINY, many),
            joblib,
            pool,
            peer(
                "`ProcessPoolExecutor.map` with `chunksize=512`", "concurrent.futures", TINY, many),
            peer(DASK + " with arrays of 512", "distributed", TINY, many)),
        Workload.of(
            many,
            "tiny Python calls with `chunksize=\"auto\"`",
            gleaners("gleaner-batches", TINY, many),
            joblib,
            pool),
        Workload.of(
            slow,
            "Python calls of 20 ms",
            gleaners("gleaner", SLOW, slow),
            peer(POOL, "multiprocessing", SLOW, slow)));
  }

  List<Workload> latencies() {
    int quietSeconds = site.size(10);
    return List.of(
        latency(site.size(1_000), "calls, one after another", 0),
        latency(3, "calls, each after " + quietSeconds + " s of quiet", quietSeconds));
  }

  Workload gridSearch() {
    int fits = site.size(120);
    Optional<String> noScikitLearn = missing("sklearn");
    return Workload.of(
        fits,
        "fits of a `GridSearchCV`",
        site.gleaners(noScikitLearn, each -> script("search", fits, "gleaner").time(site, each)),
        site.peer("joblib's loky", noScikitLearn, script("search", fits, "loky")));
  }

  List<Workload> againstCelery() {
    int calls = site.size(20_000);
    Contender celery = celery("Celery, one call in each message", "celery", calls);
    return List.of(
        Workload.of(
            calls,
            "tiny Python calls, up to 512 in each message",
            gleanersOnServers("gleaner", calls),
            celery,
            celery("Celery's `chunks` of 512", "celery-chunks", calls)),
        Workload.of(
            calls,
            "tiny Python calls, one in each message (`--chunk 0`)",
            gleanersOnServers("gleaner-single", calls),
            celery));
  }

  private Stream<Contender> gleanersOnServers(String library, int calls) {
    return site.gleaners(missing("cloudpickle"), each -> timeOnServers(each, library, calls));
  }

  private Contender celery(String name, String library, int calls) {
    return new Contender(
        name,
        missing("celery").or(() -> missing("redis")),
        () -> timeOnServers(site.current(), library, calls));
  }

  private Timing timeOnServers(Checkout checkout, String library, int calls)
      throws IOException, InterruptedException {
    Script script = script("announced-map", calls, library, TINY);
    List<String> expected = List.of("last result", calls + " correct results");
    return new Script(script.line(), script.input(), expected, /* onServers= */ true)
        .timeToLine(1, site, checkout);
  }

  /** Returns the versions of Python and of the libraries, or nothing if Python does not run. */
  Optional<String> versions() {
    return InstalledPrograms.output(List.of(site.python(), source.toString(), "versions"))
        .lines()
        .filter(line -> line.startsWith("Python "))
        .findFirst();
  }

  private Workload latency(int calls, String what, int quietSeconds) {
    return Workload.of(
        calls,
        what,
        site.gleaners(
            missing("cloudpickle"), each -> medianCall(each, "gleaner", calls, quietSeconds)),
        latencyPeer("`ProcessPoolExecutor`", "concurrent.futures", calls, quietSeconds),
        latencyPeer(DASK, "distributed", calls, quietSeconds));
  }

  private Contender latencyPeer(String name, String library, int calls, int quietSeconds) {
    return new Contender(
        name, missing(library), () -> medianCall(site.current(), library, calls, quietSeconds));
  }

  /** Returns the time that the script has measured, instead of the time of the whole script. */
  private Timing medianCall(Checkout checkout, String library, int calls, int quietSeconds)
      throws IOException, InterruptedException {
    script("latency", calls, library, String.valueOf(quietSeconds)).time(site, checkout);
    String seconds = Files.readString(site.folder().resolve("seconds"));
    return new Timing(Double.parseDouble(seconds), /* stopped= */ false);
  }

  private Stream<Contender> gleaners(String library, String function, int items) {
    Script script = script("map", items, library, function);
    return site.gleaners(missing("cloudpickle"), each -> script.time(site, each));
  }

  private Contender peer(String name, String library, String function, int items) {
    return site.peer(name, missing(library), script("map", items, library, function));
  }

  private Script script(String run, int items, String... arguments) {
    return new Script(
        "exec \"$PYTHON\" %s %s %s %s"
            .formatted(source.getFileName(), run, items, String.join(" ", arguments)),
        Script.NO_INPUT,
        List.of(items + " correct results"));
  }

  private Optional<String> missing(String module) {
    return InstalledPrograms.missingModule(site.python(), module);
  }
}
