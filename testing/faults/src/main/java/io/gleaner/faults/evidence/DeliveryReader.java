package io.gleaner.faults.evidence;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads what a coordinator has delivered, while another one may be writing the same file. */
public final class DeliveryReader {
  private static final Pattern INDEX = Pattern.compile("\"index\":(\\d+)");

  private DeliveryReader() {}

  /** Returns the delivery of a coordinator that has just exited. */
  public static Delivery read(String coordinator, int exitCode, Path results, Path log) {
    Set<Integer> items =
        completeLines(results)
            .filter(line -> !line.contains("\"status\":\"retried\""))
            .map(INDEX::matcher)
            .filter(Matcher::find)
            .map(index -> Integer.valueOf(index.group(1)))
            .collect(Collectors.toSet());
    boolean reportedMissing =
        completeLines(log)
            .map(line -> line.toLowerCase(Locale.ROOT))
            .anyMatch(line -> line.contains("result") && line.contains("missing"));
    return new Delivery(coordinator, exitCode, items, reportedMissing);
  }

  private static Stream<String> completeLines(Path file) {
    try {
      // Latin-1 accepts any bytes, also those of a character that is only half written.
      String text = Files.readString(file, StandardCharsets.ISO_8859_1);
      return text.substring(0, text.lastIndexOf('\n') + 1).lines();
    } catch (NoSuchFileException e) {
      return Stream.empty();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + file, e);
    }
  }
}
