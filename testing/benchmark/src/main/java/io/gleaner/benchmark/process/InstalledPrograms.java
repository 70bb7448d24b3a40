package io.gleaner.benchmark.process;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Checks which programs are installed, and asks them short questions. */
public final class InstalledPrograms {
  private InstalledPrograms() {}

  /** Returns a message if the program is not on the PATH. */
  public static Optional<String> missing(String name) {
    String path = System.getenv().getOrDefault("PATH", "");
    for (String folder : path.split(File.pathSeparator, -1)) {
      if (Files.isExecutable(Path.of(folder, name))) {
        return Optional.empty();
      }
    }
    return Optional.of(name + " is not installed");
  }

  /** Returns a message if this Python cannot import the module. */
  public static Optional<String> missingModule(String python, String module) {
    return output(List.of(python, "-c", "import " + module + "; print('there')")).contains("there")
        ? Optional.empty()
        : Optional.of(python + " has no module " + module);
  }

  /** Returns what a program prints, or the error if it cannot be started. */
  public static String output(List<String> command) {
    try {
      Process process =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectInput(Path.of("/dev/null").toFile())
              .start();
      return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    } catch (IOException e) {
      return e.toString();
    }
  }
}
