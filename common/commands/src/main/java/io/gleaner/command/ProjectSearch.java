package io.gleaner.command;

import io.gleaner.disk.RawPath;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the files of a project whose names its scripts have: a source file by its stem, and any
 * other file or a folder by its whole name. Names and folders may be added at any time.
 */
final class ProjectSearch {
  /** A folder with more entries is not listed. The names are looked up in it instead. */
  private static final int MAX_ENTRIES = 1_000;

  private static final int MAX_LOOKUPS = 5_000;
  private static final int MAX_FOLDERS = 500;
  private static final int MAX_NAME_BYTES = 255;

  private final Project project;
  private final NumberedFiles numbered;
  private final Set<String> words = new LinkedHashSet<>();

  /** The names that can mean a data file. A plain identifier such as {@code out} cannot. */
  private final Set<String> fileNames = new HashSet<>();

  private final Set<Language> languages = EnumSet.noneOf(Language.class);

  /** The languages whose stems count: those in use, and those whose extensions a script has. */
  private final Set<Language> loadable = EnumSet.noneOf(Language.class);

  /** The sources in other languages whose stems a script has. */
  private final Set<Path> foreign = new LinkedHashSet<>();

  private final Set<Path> folders = new HashSet<>();
  private final Deque<Path> unlisted = new ArrayDeque<>();

  /**
   * The entries of the listed folders that are not taken yet, by the words that would mean them.
   */
  private final Map<String, List<Path>> waiting = new HashMap<>();

  /** For each folder that is too large to list, how many of the words were looked up in it. */
  private final Map<Path, Integer> large = new LinkedHashMap<>();

  private final Deque<Path> candidates = new ArrayDeque<>();
  private final Set<Path> taken = new HashSet<>();
  private int lookups;

  ProjectSearch(Project project, NumberedFiles numbered) {
    this.project = project;
    this.numbered = numbered;
  }

  /** Adds a folder in which to look, unless it is the system's or has installed packages. */
  void addFolder(Path folder) {
    if (folders.size() < MAX_FOLDERS && folders.add(folder)) {
      unlisted.add(folder);
    }
  }

  /** Adds the files that a language reads although no script names them. */
  void addLanguage(Language language) {
    if (languages.add(language)) {
      allowStems(language);
      addNames(language.implicitFiles, /* mayBeData= */ true);
    }
  }

  private void allowStems(Language language) {
    if (loadable.add(language)) {
      candidates.addAll(foreign);
    }
  }

  /** Adds names. One with a dot may always mean a data file. */
  void addNames(Collection<String> names, boolean mayBeData) {
    for (String name : names) {
      if (name.length() > MAX_NAME_BYTES || !Names.isFixed(name) || isDots(name)) {
        continue;
      }
      boolean isNewFile = (mayBeData || name.indexOf('.') >= 0) && fileNames.add(name);
      if (words.add(name) || isNewFile) {
        Language.ofFile(name).ifPresent(this::allowStems);
        candidates.addAll(waiting.getOrDefault(name, List.of()));
      }
    }
  }

  private static boolean isDots(String name) {
    return name.isEmpty() || name.equals(".") || name.equals("..");
  }

  /** Returns a further file that the names so far mean, or null if there is none. */
  @Nullable Path next() {
    while (!words.isEmpty()) {
      if (!candidates.isEmpty()) {
        Path entry = candidates.remove();
        if (take(entry)) {
          return entry;
        }
      } else if (!unlisted.isEmpty()) {
        list(unlisted.remove());
      } else if (!lookUp()) {
        break;
      }
    }
    return null;
  }

  private boolean take(Path entry) {
    String name = Names.of(entry);
    if (Files.isDirectory(entry)) {
      if (words.contains(name)) {
        addFolder(entry);
      }
      return false;
    }
    boolean isMeant =
        fileNames.contains(name) || Language.ofFile(name).filter(loadable::contains).isPresent();
    if (!isMeant) {
      foreign.add(entry);
    }
    return isMeant && Files.isRegularFile(entry) && !numbered.contains(entry) && taken.add(entry);
  }

  private void list(Path folder) {
    if (!Files.isDirectory(folder) || !project.mayBeOwn(folder, /* isFolder= */ true)) {
      return;
    }
    List<Path> entries = new ArrayList<>();
    try (DirectoryStream<Path> stream = Files.newDirectoryStream(folder)) {
      for (Path entry : stream) {
        if (entries.size() == MAX_ENTRIES) {
          large.put(folder, 0);
          return;
        }
        entries.add(entry);
      }
    } catch (IOException | DirectoryIteratorException e) {
      // Its files may still be readable by their names.
      large.put(folder, 0);
      return;
    }
    Collections.sort(entries);
    for (Path entry : entries) {
      String name = Names.of(entry);
      offer(name, entry);
      if (name.indexOf('.') > 0 && Language.ofFile(name).isPresent()) {
        offer(name.substring(0, name.lastIndexOf('.')), entry);
      }
    }
  }

  private void offer(String word, Path entry) {
    waiting.computeIfAbsent(word, first -> new ArrayList<>(1)).add(entry);
    if (words.contains(word)) {
      candidates.add(entry);
    }
  }

  /** Looks up the new words in a large folder. Returns false if there was nothing to do. */
  private boolean lookUp() {
    for (Map.Entry<Path, Integer> folder : large.entrySet()) {
      if (folder.getValue() < words.size() && lookups < MAX_LOOKUPS) {
        String prefix = RawPath.name(folder.getKey()).latin1() + "/";
        words.stream().skip(folder.getValue()).forEach(word -> lookUp(prefix, word));
        folder.setValue(words.size());
        return true;
      }
    }
    return false;
  }

  private void lookUp(String prefix, String word) {
    List<String> names = new ArrayList<>(List.of(word));
    if (word.indexOf('.') < 0) {
      languages.forEach(it -> it.stemEndings().forEach(ending -> names.add(word + ending)));
    }
    for (String name : names) {
      Path entry = project.path(prefix + name);
      if (lookups++ < MAX_LOOKUPS && Files.exists(entry)) {
        offer(word, entry);
      }
    }
  }
}
