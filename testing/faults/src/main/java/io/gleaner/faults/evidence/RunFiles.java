package io.gleaner.faults.evidence;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads the files that a run has written. */
public final class RunFiles {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** How often handler.sh prints its token for an item of the flavour "wordy". */
  private static final int WORDY_LINES = 100_001;

  private RunFiles() {}

  /** Parses the journal. */
  public static List<JournalEvent> journal(Path file) {
    List<JournalEvent> events = new ArrayList<>();
    for (String line : lines(file)) {
      events.add(JournalEvent.parse(events.size(), line));
    }
    return events;
  }

  /**
   * Returns the results, without the failures that were retried later. Returns an empty list if the
   * file does not exist.
   */
  public static List<Result> results(Path file) {
    List<Result> results = new ArrayList<>();
    for (String line : Files.exists(file) ? lines(file) : List.<String>of()) {
      if (!line.contains("\"status\":\"retried\"")) {
        results.add(result(line));
      }
    }
    return results;
  }

  static Result result(String line) {
    try {
      JsonNode node = JSON.readTree(line);
      // The handler prints its token and nothing else.
      String file = node.at("/output/path").asText();
      String output =
          file.isEmpty() ? node.path("output").asText().strip() : repeatedLine(Path.of(file));
      return new Result(
          node.path("index").asInt(),
          node.path("status").asText().equals("done"),
          node.path("uid").asText(),
          node.path("attempt").asInt(),
          node.path("worker").asText(),
          output.matches("[0-9]+") ? Long.parseLong(output) : 0);
    } catch (IOException e) {
      throw new UncheckedIOException("no line of results: " + line, e);
    }
  }

  /**
   * Returns the line that a wordy handler has repeated, or an empty string if the output is
   * incomplete or mixed with another attempt's.
   */
  private static String repeatedLine(Path output) {
    List<String> lines = Files.exists(output) ? lines(output) : List.of();
    boolean whole = lines.size() == WORDY_LINES && lines.stream().distinct().count() == 1;
    return whole ? lines.get(0) : "";
  }

  /**
   * Returns the text of each file in a folder, by name. A subfolder has an empty text, and a
   * missing folder has no entries.
   */
  public static Map<String, String> contents(Path folder) {
    Map<String, String> contents = new HashMap<>();
    if (Files.exists(folder)) {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
        for (Path file : files) {
          String text = Files.isDirectory(file) ? "" : Files.readString(file);
          contents.put(String.valueOf(file.getFileName()), text);
        }
      } catch (IOException e) {
        throw new UncheckedIOException("cannot read " + folder, e);
      }
    }
    return contents;
  }

  private static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + file, e);
    }
  }
}
