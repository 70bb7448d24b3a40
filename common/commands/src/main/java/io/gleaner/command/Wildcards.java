package io.gleaner.command;

import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * Expands wildcards much as a shell does, except that brackets match any character. Each character
 * of a name stands for one byte. Thread-safe.
 */
public final class Wildcards {
  /** A folder with more entries is listed at most once. */
  private static final int MAX_ENTRIES = 1_000;

  private static final Pattern WILDCARD = Pattern.compile("\\*+|\\?|\\[[^]/]+]");

  private final boolean listsLargeFolders;
  private final Map<Path, Optional<NavigableSet<String>>> large = new ConcurrentHashMap<>();

  /**
   * Creates an expander. It remembers large folders, so it should list them only if none changes.
   */
  public Wildcards(boolean listsLargeFolders) {
    this.listsLargeFolders = listsLargeFolders;
  }

  /** Returns the position of the first wildcard in a name, or -1. */
  public static int indexIn(String name) {
    var wildcard = WILDCARD.matcher(name);
    return wildcard.find() ? wildcard.start() : -1;
  }

  /** Returns the paths that match an absolute name, or none if they are too many to look for. */
  public List<Path> expand(String name) {
    List<String> matches = List.of("");
    for (String step : name.substring(1).split("/", -1)) {
      List<String> next = new ArrayList<>();
      for (String folder : matches) {
        Optional<List<String>> entries =
            indexIn(step) < 0 ? Optional.of(List.of(step)) : matching(path(folder + "/"), step);
        if (entries.isEmpty() || next.size() > MAX_ENTRIES) {
          return List.of();
        }
        entries.get().forEach(entry -> next.add(folder + "/" + entry));
      }
      matches = next;
    }
    return matches.stream().map(Wildcards::path).toList();
  }

  private static Path path(String name) {
    return RawPath.of(Bytes.latin1(name));
  }

  private Optional<List<String>> matching(Path folder, String step) {
    String prefix = step.substring(0, indexIn(step));
    Pattern pattern =
        Pattern.compile(
            "(?s)\\Q"
                + WILDCARD
                    .matcher(step.replace("\\", ""))
                    .replaceAll(it -> it.group().startsWith("*") ? "\\\\E.*\\\\Q" : "\\\\E.\\\\Q")
                + "\\E");
    return list(folder)
        .map(names ->
            names.tailSet(prefix).stream()
                .takeWhile(name -> name.startsWith(prefix))
                .filter(name -> !prefix.isEmpty() || !name.startsWith("."))
                .filter(pattern.asMatchPredicate())
                .toList());
  }

  private Optional<NavigableSet<String>> list(Path folder) {
    if (!large.containsKey(folder)) {
      NavigableSet<String> names = names(folder, MAX_ENTRIES + 1);
      if (names.size() <= MAX_ENTRIES) {
        return Optional.of(names);
      }
    }
    return large.computeIfAbsent(
        folder,
        first -> listsLargeFolders ? Optional.of(names(folder, Long.MAX_VALUE)) : Optional.empty());
  }

  private static NavigableSet<String> names(Path folder, long limit) {
    NavigableSet<String> names = new TreeSet<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder)) {
      for (var each = entries.iterator(); each.hasNext() && names.size() < limit; ) {
        names.add(Names.of(each.next()));
      }
    } catch (IOException | DirectoryIteratorException e) {
      // A shell finds no match there either.
    }
    return names;
  }
}
