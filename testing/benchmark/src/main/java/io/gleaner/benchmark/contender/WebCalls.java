package io.gleaner.benchmark.contender;

import io.gleaner.benchmark.process.InstalledPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Requests that a coroutine function makes to a mock, beside plain asyncio. */
final class WebCalls {
  private final Site site;

  WebCalls(Site site) {
    this.site = site;
  }

  Workload workload() throws IOException {
    int calls = site.size(4_000);
    Optional<String> missing = InstalledPrograms.missingModule(site.python(), "aiohttp");
    Script gleaner = script(calls, "gleaner");
    return Workload.of(
        calls,
        "requests of 1 s, 200 at once",
        site.gleaners(missing, each -> gleaner.time(site, each)),
        site.peer("`asyncio.gather` with a semaphore", missing, script(calls, "asyncio")));
  }

  /** Describes the memory that the runs have used, if there were any. */
  Optional<String> memory() throws IOException {
    Path gleaner = site.folder().resolve("megabytes-gleaner");
    Path peer = site.folder().resolve("megabytes-asyncio");
    if (!Files.exists(gleaner) || !Files.exists(peer)) {
      return Optional.empty();
    }
    return Optional.of(
        "All of Gleaner's processes together used at most %s MB, and the peer %s MB"
            .formatted(highest(gleaner), highest(peer)));
  }

  private static int highest(Path file) throws IOException {
    return Files.readAllLines(file).stream().mapToInt(Integer::parseInt).max().orElseThrow();
  }

  private Script script(int calls, String library) throws IOException {
    return new Script(
        "exec \"$PYTHON\" %s %s %s"
            .formatted(site.resource("web_calls.py").getFileName(), calls, library),
        Script.NO_INPUT,
        List.of(calls + " correct results"));
  }
}
