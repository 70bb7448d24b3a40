package io.gleaner.coordinator.cli.overlay;

import io.gleaner.config.OptionWords;
import io.gleaner.failure.GleanerException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the files of a nightly Job's ConfigMap that its workers must be sent, because they do not
 * mount it. A refresh takes each sent file for code, so no other file may be sent.
 */
record NightlyFiles(Path folder, OptionWords options) {
  private static final Set<String> OWN_FILES =
      Set.of(
          "JOB",
          "ITEMS",
          "COMMAND",
          "PARALLELISM",
          "SCHEDULE",
          "FILL_OPTIONS",
          "WORKER_OPTIONS",
          "gleaner-common.sh",
          "gleaner-coordinator.sh",
          "gleaner-nightly.sh",
          "gleaner-release.sh",
          "gleaner-worker.sh");

  /** Returns the files that the command, the workers' options or another such file names. */
  List<Path> usedByWorkers() {
    String command = read(folder.resolve("COMMAND"));
    List<String> texts = new ArrayList<>(List.of(command, read(folder.resolve("WORKER_OPTIONS"))));
    List<Path> files = files();
    List<Path> used = new ArrayList<>();
    int before;
    do {
      before = used.size();
      for (Path file : files) {
        if (!used.contains(file) && (command.contains(file.toString()) || isNamed(file, texts))) {
          used.add(file);
          texts.add(read(file));
        }
      }
    } while (used.size() > before);
    return used;
  }

  /** A name also counts without its extension, as in an import. */
  private boolean isNamed(Path file, List<String> texts) {
    String name = String.valueOf(file.getFileName());
    if (OWN_FILES.contains(name)
        || options.hasValue(file.toString(), "-a", "--items", "--csv", "--pod-template")) {
      return false;
    }
    String stem = name.lastIndexOf('.') > 0 ? name.substring(0, name.lastIndexOf('.')) : name;
    Pattern word = Pattern.compile("(?<!\\w)" + Pattern.quote(stem) + "(?!\\w)");
    return texts.stream().anyMatch(text -> word.matcher(text).find());
  }

  /** Returns the files in the order of earlier releases, which put the hidden ones last. */
  private List<Path> files() {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries
          .filter(Files::isRegularFile)
          .sorted(
              Comparator.comparing((Path it) -> String.valueOf(it.getFileName()).startsWith("."))
                  .thenComparing(Comparator.naturalOrder()))
          .toList();
    } catch (IOException e) {
      throw GleanerException.configuration("The folder %s cannot be read.".formatted(folder), e);
    }
  }

  private static String read(Path file) {
    try {
      return Files.exists(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8) : "";
    } catch (IOException e) {
      throw GleanerException.configuration("The file %s cannot be read.".formatted(file), e);
    }
  }
}
