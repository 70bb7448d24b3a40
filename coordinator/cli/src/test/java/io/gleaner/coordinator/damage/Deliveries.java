package io.gleaner.coordinator.damage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Reads what a command has delivered, as lines that can be compared with a serial run's. */
final class Deliveries {
  private Deliveries() {}

  /** Returns the lines of some outputs. A long line is replaced by its length and its hash. */
  static List<String> lines(List<String> outputs) {
    return outputs.stream()
        .flatMap(String::lines)
        .map(line -> line.length() > 80 ? line.length() + " bytes #" + line.hashCode() : line)
        .map(line -> line.replace("\0", "\\0"))
        .toList();
  }

  /** Returns the outputs in the last column of the table, which names the file of a large one. */
  static List<String> table(Workspace space) throws IOException {
    List<String> outputs = new ArrayList<>();
    for (String row : read(space.file(Scenario.TABLE)).lines().skip(1).toList()) {
      String cell = row.substring(row.lastIndexOf(',') + 1);
      outputs.add(cell.startsWith("/") ? read(Path.of(cell)) : cell);
    }
    return lines(outputs);
  }

  /** Returns the content of the items' output files. */
  static List<String> outputFiles(Workspace space) throws IOException {
    List<String> outputs = new ArrayList<>();
    for (String item : space.items()) {
      outputs.add(read(space.file("made").resolve(item)));
    }
    return lines(outputs);
  }

  private static String read(Path file) throws IOException {
    return Files.isRegularFile(file) ? Files.readString(file) : "no file";
  }
}
