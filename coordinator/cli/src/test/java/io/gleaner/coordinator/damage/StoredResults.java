package io.gleaner.coordinator.damage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.gleaner.statefolder.StateEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Finds the sound lines of a log of results, wherever they are in a state folder. */
final class StoredResults {
  /** Matches the part of a line that identifies an attempt, and stays when a log is rewritten. */
  private static final Pattern ATTEMPT =
      Pattern.compile("\"startedAtMillis\":\\d+,\"durationMillis\":\\d+");

  private StoredResults() {}

  /** Returns a mark for each wanted and undamaged line of an item that is done. */
  static List<String> sound(Path stateFolder, Predicate<String> wanted) throws IOException {
    List<String> marks = new ArrayList<>();
    for (String name : Folders.names(stateFolder)) {
      if (StateEntry.of(name).equals(Optional.of(StateEntry.RESULTS))) {
        String log = Files.readString(stateFolder.resolve(name), ISO_8859_1);
        log.substring(0, log.lastIndexOf('\n') + 1)
            .lines()
            .filter(line -> line.contains("\"status\":\"done\"") && !line.contains("\0"))
            .filter(wanted)
            .flatMap(line -> ATTEMPT.matcher(line).results())
            .map(MatchResult::group)
            .forEach(marks::add);
      }
    }
    return marks;
  }

  /** Returns those marks that no file below the state folder has any more. */
  static List<String> destroyed(List<String> marks, Path stateFolder) throws IOException {
    List<String> left = new ArrayList<>(marks);
    for (Path file : Folders.files(stateFolder)) {
      left.removeIf(Files.readString(file, ISO_8859_1)::contains);
    }
    return left;
  }
}
