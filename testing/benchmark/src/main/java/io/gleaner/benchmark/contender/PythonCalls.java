package io.gleaner.benchmark.contender;

import io.gleaner.benchmark.process.InstalledPrograms;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Workloads that map a Python function over a range, beside Python's process pools. */
final class PythonCalls {
  private static final String TINY = "square";
  private static final String SLOW = "slow_square";
  private static final String POOL = "`multiprocessing.Pool.map`";

  private final Site site;
  private final Path source;

  PythonCalls(Site site) throws IOException {
    this.site = site;
    this.source = site.resource("python_calls.py");
  }

  List<Workload> all() {
    int many = site.size(1_000_000);
    int fewer = site.size(100_000);
    int slow = site.size(2_000);
    return List.of(
        Workload.of(
            many,
            "tiny Python calls",
            gleaners(TINY, many),
            peer("joblib", "joblib", TINY, many),
            peer(POOL, "multiprocessing", TINY, many)),
        Workload.of(
            fewer,
            "tiny Python calls",
            gleaners(TINY, fewer),
            peer("`ProcessPoolExecutor.map`", "concurrent.futures", TINY, fewer),
            dask(fewer)),
        Workload.of(
            slow,
            "Python calls of 20 ms",
            gleaners(SLOW, slow),
            peer(POOL, "multiprocessing", SLOW, slow)));
  }

  /** Returns the versions of Python and of the libraries, or nothing if Python does not run. */
  Optional<String> versions() {
    return InstalledPrograms.output(List.of(site.python(), source.toString(), "versions"))
        .lines()
        .filter(line -> line.startsWith("Python "))
        .findFirst();
  }

  private Stream<Contender> gleaners(String function, int items) {
    Script script = script("gleaner", function, items);
    return site.gleaners(missing("cloudpickle"), each -> script.time(site, each));
  }

  private Contender peer(String name, String library, String function, int items) {
    return site.peer(name, missing(library), script(library, function, items));
  }

  private Contender dask(int items) {
    Script script = script("distributed", TINY, items);
    return new Contender(
        "Dask distributed",
        missing("distributed"),
        () -> script.timeUpTo(site.daskLimit(), site, site.current()),
        /* once= */ true);
  }

  private Script script(String library, String function, int items) {
    return new Script(
        "exec \"$PYTHON\" %s %s %s %s".formatted(source.getFileName(), library, function, items),
        Script.NO_INPUT,
        List.of(items + " correct results"));
  }

  private Optional<String> missing(String module) {
    return InstalledPrograms.missingModule(site.python(), module);
  }
}
