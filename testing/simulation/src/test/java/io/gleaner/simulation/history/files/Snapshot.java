package io.gleaner.simulation.history.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The text of every small file and every link in some folders at one moment. */
record Snapshot(SortedMap<Path, String> texts) {
  /** Larger files are parts of the program in a cache. */
  private static final int MAX_BYTES = 1 << 15;

  private static final String LINK = "link to ";
  private static final Pattern MARK = Pattern.compile("planted_[0-9]+_");

  /** A run's own folder on a host. The inputs in it are copies, which bear the originals' marks. */
  private static final Pattern SESSION = Pattern.compile(".*/session-[-0-9a-f]{13}");

  static Snapshot of(List<Path> folders) throws IOException {
    SortedMap<Path, String> texts = new TreeMap<>();
    for (Path folder : folders) {
      Files.walkFileTree(folder, new Reader(texts));
    }
    return new Snapshot(texts);
  }

  /** Returns the text at a path, which is empty if there is no file or link. */
  String text(Path path) {
    return texts.getOrDefault(path, "");
  }

  boolean isLink(Path path) {
    return text(path).startsWith(LINK);
  }

  boolean contains(String mark) {
    return texts.values().stream().anyMatch(text -> text.contains(mark));
  }

  /**
   * Returns the marks that a {@link User} has left, each with its place. A file that is held back
   * counts as replaced, because it returns only if it turns out to be an item's input.
   */
  Map<String, Path> marks() {
    Map<String, Path> marks = new TreeMap<>();
    texts.forEach((path, text) -> {
      if (!path.toString().contains("/.gleaner-replaced-")) {
        MARK.matcher(text).results().map(MatchResult::group).forEach(it -> marks.put(it, path));
      }
    });
    return marks;
  }

  /** Workers that have survived a kill may still remove their own files. */
  private static final class Reader extends SimpleFileVisitor<Path> {
    private final Map<Path, String> texts;

    Reader(Map<Path, String> texts) {
      this.texts = texts;
    }

    @Override
    public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes facts) {
      return SESSION.matcher(folder.toString()).matches()
          ? FileVisitResult.SKIP_SUBTREE
          : FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes facts) throws IOException {
      try {
        if (facts.isSymbolicLink()) {
          texts.put(file, LINK + Files.readSymbolicLink(file));
        } else if (facts.isRegularFile() && facts.size() <= MAX_BYTES) {
          texts.put(file, Files.readString(file, ISO_8859_1));
        }
        return FileVisitResult.CONTINUE;
      } catch (IOException e) {
        return visitFileFailed(file, e);
      }
    }

    @Override
    public FileVisitResult visitFileFailed(Path file, IOException error) throws IOException {
      if (error instanceof NoSuchFileException) {
        return FileVisitResult.CONTINUE;
      }
      throw error;
    }
  }
}
