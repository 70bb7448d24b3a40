package io.gleaner.coordinator.backend;

import io.gleaner.coordinator.input.ItemDigest;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.coordinator.job.sources.Surroundings;
import io.gleaner.coordinator.job.sources.WorkSources;
import io.gleaner.disk.FileDigests;
import io.gleaner.item.Bytes;
import io.gleaner.platform.RawArguments;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.PythonHandler;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Identifies the work that workers do. A run adopts only workers that have its own digest. */
public final class WorkDigest {
  private WorkDigest() {}

  /** Returns a digest of each file that the Python package sends for its function. */
  private static List<String> pythonFiles(HandlerSettings handler) {
    List<String> digests = new ArrayList<>();
    for (String file : handler.send().files()) {
      try {
        if (PythonHandler.isOwnFile(handler.handler(), file)) {
          digests.add(FileDigests.ofCode(Path.of(file)));
        }
      } catch (IOException e) { // A later step reports that it cannot be read.
      }
    }
    return digests;
  }

  /**
   * Returns a digest of the command, its folder, scripts, variables and sent files, and the
   * workers' settings. The number of slots, the longest lease and the key columns are left out,
   * because no result depends on them.
   *
   * @param backendTerms what else must be the same, such as the version of the program
   */
  public static String of(
      JobDescription job, Map<String, String> env, Surroundings around, List<String> backendTerms) {
    List<String> terms = new ArrayList<>(job.handler().withConcurrency(1).workerOptions());
    terms.removeIf(
        option -> option.startsWith("--max-lease=") || option.startsWith("--key-column="));
    terms.add(Path.of("").toAbsolutePath().toString());
    terms.addAll(WorkSources.of(job, env, around).ofRunningWorkers(job));
    terms.addAll(pythonFiles(job.handler()));
    terms.addAll(backendTerms);
    List<Bytes> words =
        Stream.concat(job.command().stream(), terms.stream().map(Bytes::utf8)).toList();
    return HexFormat.of().formatHex(ItemDigest.sha256(Bytes.wrap(RawArguments.join(words))));
  }
}
