package io.gleaner.coordinator.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.gleaner.disk.AppendChannel;
import io.gleaner.disk.DraftFile;
import io.gleaner.disk.FileErrors;
import io.gleaner.disk.LineReader;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.OutputFile;
import io.gleaner.ledger.ItemResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts a file of results from release 0.1.0-SNAPSHOT (2026-11-28), whose lines have no {@code
 * number} and no {@code startedAtMillis}, to a {@link ResultLog}. The lines are numbered in their
 * order, which never gives a line a higher number than the ledger did, so no later result is taken
 * for a repeat.
 */
final class UnnumberedResults {
  private static final Pattern BEGINNING =
      Pattern.compile(
          "\\{\"index\":\\d+,\"status\":\"(?:done|failed)\",\"uid\":\"([^\"]+)\",\"job\":");
  private static final int MAX_BEGINNING_BYTES = 200;

  private UnnumberedResults() {}

  /** Returns the uid of the Job that a line belongs to; empty if it is not in the old format. */
  static Optional<String> uidOf(byte[] line) {
    int length = Math.min(line.length, MAX_BEGINNING_BYTES);
    Matcher beginning = BEGINNING.matcher(new String(line, 0, length, ISO_8859_1));
    return beginning.lookingAt() ? Optional.of(beginning.group(1)) : Optional.empty();
  }

  /** Reads a file's first line, and returns true if it is an old result of the Job. */
  static boolean begin(LineReader file, String uid) {
    file.next();
    return uidOf(file.line()).equals(Optional.of(uid));
  }

  /**
   * Replaces the file atomically with its converted form, unless another process has just done so.
   * The caller must not have it open.
   *
   * @throws GleanerException transient, if the old release still writes the file; configuration, if
   *     it holds anything but the Job's results
   */
  static void convert(Path file, String job, String uid) {
    try {
      Path real = file.toRealPath();
      Object identity = identity(real);
      try (AppendChannel old = new AppendChannel(real)) {
        if (!Objects.equals(identity, identity(real)) || !begin(old.lines(0), uid)) {
          return;
        }
        try (DraftFile draft = DraftFile.beside(real)) {
          try (AppendChannel converted = new AppendChannel(draft.path())) {
            Files.setPosixFilePermissions(draft.path(), Files.getPosixFilePermissions(real));
            copy(old, converted, job, uid);
            converted.sync();
          }
          draft.commitDurably();
        }
      }
    } catch (IOException e) {
      throw FileErrors.writing(file, e);
    }
  }

  private static Object identity(Path file) throws IOException {
    return Objects.requireNonNullElse(
        Files.readAttributes(file, BasicFileAttributes.class).fileKey(), file);
  }

  /** Leaves out a torn end, whose results the ledger still has. */
  private static void copy(AppendChannel old, AppendChannel converted, String job, String uid)
      throws IOException {
    ResultEncoder encoder = new ResultEncoder(job, uid);
    LineReader lines = old.lines(0);
    boolean more = true;
    for (long number = 0; more; number++) {
      more = lines.next();
      boolean torn =
          !more && !ResultLine.isWhole(lines.line()) && lines.isTorn(ResultLine.BEGINNING);
      if (torn || lines.hasZeros()) {
        return;
      }
      if (!uidOf(lines.line()).equals(Optional.of(uid))) {
        throw notAResult(old.path(), number, null);
      }
      try {
        encoder.append(result(number, ResultLine.Trees.JSON.readTree(lines.line())), converted);
      } catch (JsonProcessingException e) {
        throw notAResult(old.path(), number, e);
      }
    }
  }

  private static ItemResult result(long number, JsonNode line) throws IOException {
    return new ItemResult(
        number,
        line.path("index").asLong(),
        bytes(line.path("item")),
        line.path("attempt").asInt(),
        line.path("worker").asText(),
        line.path("status").asText().equals("done"),
        line.path("exitCode").asInt(),
        DeliveredResults.UNKNOWN_START,
        line.path("durationMillis").asLong(),
        bytes(line.path("output")),
        line.path("error").asText(),
        OutputFile.NONE,
        List.of());
  }

  private static Bytes bytes(JsonNode value) throws IOException {
    return value.has("base64")
        ? Bytes.wrap(value.get("base64").binaryValue())
        : Bytes.utf8(value.asText());
  }

  private static GleanerException notAResult(Path file, long number, @Nullable Throwable cause) {
    return GleanerException.configuration(
        ("Cannot append results to %s: line %s is not a result of this job. Name another file with"
                + " --results, or move this one away.")
            .formatted(file, number + 1),
        cause);
  }
}
