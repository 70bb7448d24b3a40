package io.gleaner.faults.run;

import io.gleaner.faults.evidence.RunFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Files of the user's that lie among a Job's outputs and results, with names like Gleaner's own.
 * Each holds its own name.
 */
final class UserFiles {
  private static final String AMONG_OUTPUTS = RunFolder.FILES + "/";

  private final Path folder;
  private final List<String> names;

  private UserFiles(Path folder, String job) {
    this.folder = folder;
    this.names =
        List.of(
            AMONG_OUTPUTS + "notes.txt",
            AMONG_OUTPUTS + "1.tmp",
            AMONG_OUTPUTS + "1.replaced",
            AMONG_OUTPUTS + ".2.replaced",
            AMONG_OUTPUTS + ".gleaner." + job + ".notes",
            AMONG_OUTPUTS + ".gleaner-failed." + job + ".notes",
            AMONG_OUTPUTS + ".gleaner.another-job.1/1/1",
            "results.tmp",
            ".results.replaced",
            "results.files/notes.txt");
  }

  /** Creates the files in the folder of a run that has not started. */
  static UserFiles plant(Path folder, String job) {
    UserFiles files = new UserFiles(folder, job);
    try {
      for (String name : files.names) {
        Files.createDirectories(Objects.requireNonNull(folder.resolve(name).getParent()));
        Files.writeString(folder.resolve(name), name);
      }
      return files;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create the user's files in " + folder, e);
    }
  }

  /** Returns the names of the files that are gone or have changed. */
  List<String> harmed() {
    return names.stream().filter(name -> !isIntact(name)).toList();
  }

  private boolean isIntact(String name) {
    try {
      return Files.readString(folder.resolve(name)).equals(name);
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns the name and content of everything else in the output folder. */
  Map<String, String> otherOutputs() {
    Map<String, String> others = new HashMap<>(RunFiles.contents(folder.resolve(RunFolder.FILES)));
    names.stream()
        .filter(name -> name.startsWith(AMONG_OUTPUTS))
        .forEach(name -> others.remove(Path.of(name).getName(1).toString()));
    return others;
  }
}
