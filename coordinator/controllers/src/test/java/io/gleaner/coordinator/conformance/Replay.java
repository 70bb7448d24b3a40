package io.gleaner.coordinator.conformance;

import io.gleaner.coordinator.conformance.cron.CronRecordings;
import io.gleaner.coordinator.conformance.job.JobRecordings;
import io.gleaner.failure.GleanerException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** {@code .ci/conformance DIR}: replays a folder of recordings, and says of each what differs. */
public final class Replay {
  /** A further kind of recordings is one more of these. */
  private static final RecordingFolder READER =
      new RecordingFolder(List.of(new JobRecordings(), new CronRecordings()));

  private Replay() {}

  /**
   * The program. It exits with 0 if nothing differs, with 1 if something does, and with 2 if there
   * is nothing to replay.
   *
   * @param arguments the folder
   */
  public static void main(String[] arguments) {
    PrintStream lines = new PrintStream(System.out, true, StandardCharsets.UTF_8);
    try {
      System.exit(replay(Path.of(arguments[0]), lines) ? 0 : 1);
    } catch (GleanerException e) {
      System.err.println("conformance: " + e.getMessage());
      System.exit(2);
    }
  }

  /**
   * Prints a line a file, in the order of their names.
   *
   * @return whether all do as they were recorded
   * @throws GleanerException configuration, if there is no recording
   */
  static boolean replay(Path folder, PrintStream lines) {
    boolean same = true;
    for (Path file : RecordingFolder.files(folder)) {
      String name = String.valueOf(file.getFileName());
      Optional<String> difference;
      try {
        Recording recording = READER.read(file);
        name = recording.name();
        difference = recording.firstDifference();
      } catch (GleanerException e) {
        difference = Optional.ofNullable(e.getMessage());
      } catch (RuntimeException e) {
        difference = Optional.of("the replay broke down: " + e);
      }
      lines.println(
          difference.isEmpty()
              ? "pass " + name
              : "FAIL %s: %s".formatted(name, difference.get().replaceAll("[\r\n]", " ")));
      same &= difference.isEmpty();
    }
    return same;
  }
}
