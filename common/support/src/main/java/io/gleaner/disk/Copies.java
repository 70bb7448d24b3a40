package io.gleaner.disk;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.gleaner.item.Bytes;
import io.gleaner.item.Fingerprint;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The copies of a file or folder that Gleaner has replaced. This is the only way in which something
 * is set aside: no copy ever takes the name of another.
 *
 * <p>Some copies are kept for good. The others are listed with their versions in the file {@code
 * .NAME.replaced.list}, and only a listed copy that nobody has changed is ever deleted.
 */
public record Copies(Path original) {
  /** What is appended to the name of a file of results to name the folder of its large outputs. */
  private static final String LARGE_OUTPUTS = ".files";

  private static final String ENDING = ".replaced";
  private static final String HEADER =
      "Gleaner deletes these copies when it has made newer ones, unless they were changed:";
  private static final Pattern LINE = Pattern.compile("([0-9]{1,9}) (-?[0-9]{1,19})");

  /** Makes a copy under a free name. */
  public interface Maker {
    /** Moves or copies the original to this path. */
    void make(Path copy) throws IOException;
  }

  /** Moves the original to {@code NAME.replaced} or {@code NAME.replaced-2} and so on, for good. */
  public Path moveAsideVisibly() throws IOException {
    Path free = sibling("", ENDING);
    for (int number = 2; Files.exists(free, NOFOLLOW_LINKS); number++) {
      free = sibling("", ENDING + "-" + number);
    }
    return Files.move(original, free, StandardCopyOption.ATOMIC_MOVE);
  }

  /**
   * Moves the original to a hidden name. Unless that is for good, it takes the place of the
   * previous such copy.
   */
  public Path moveAsideHidden(boolean forGood) throws IOException {
    return forGood ? keepForGood(this::moveTo) : keepAmongLatest(1, this::moveTo);
  }

  private void moveTo(Path copy) throws IOException {
    Files.move(original, copy, StandardCopyOption.ATOMIC_MOVE);
  }

  /** Makes a hidden copy that Gleaner never deletes. */
  public Path keepForGood(Maker maker) throws IOException {
    int number = freeNumber();
    Map<Integer, Listed> listed = readList();
    // The user may have moved a listed copy back, and this may be the very same one.
    if (listed.remove(number) != null) {
      writeList(listed);
    }
    maker.make(hidden(number));
    return hidden(number);
  }

  /**
   * Makes a hidden copy, and deletes the oldest that were made in this way, so that {@code count}
   * remain.
   */
  public Path keepAmongLatest(int count, Maker maker) throws IOException {
    Map<Integer, Listed> listed = readList();
    deleteOldest(listed, count - 1);
    int number = freeNumber();
    maker.make(hidden(number));
    listed.remove(number);
    listed.put(number, Listed.of(hidden(number)));
    writeList(listed);
    return hidden(number);
  }

  /** Deletes the oldest listed copies, so that at most {@code count} remain. */
  public void keepOnlyLatest(int count) throws IOException {
    Map<Integer, Listed> listed = readList();
    deleteOldest(listed, count);
    writeList(listed);
  }

  private void deleteOldest(Map<Integer, Listed> listed, int remaining) {
    for (Iterator<Map.Entry<Integer, Listed>> old = listed.entrySet().iterator();
        listed.size() > remaining;
        old.remove()) {
      Map.Entry<Integer, Listed> oldest = old.next();
      deleteIfUnchanged(oldest.getKey(), oldest.getValue());
    }
  }

  /**
   * Frees the name {@link #first} by renaming the copy that has it, and returns that copy's new
   * name.
   */
  public Optional<Path> freeFirstName() throws IOException {
    int number = freeNumber(1);
    if (!Files.exists(first(), NOFOLLOW_LINKS)) {
      return Optional.empty();
    }
    Files.move(first(), hidden(number));
    Map<Integer, Listed> renamed = new LinkedHashMap<>();
    readList()
        .forEach((old, listed) -> {
          if (old != number) {
            renamed.put(old == 0 ? number : old, listed);
          }
        });
    writeList(renamed);
    return Optional.of(hidden(number));
  }

  /** Deletes a listed copy with its large outputs, unless it was changed. */
  public void discard(Path copy) throws IOException {
    Map<Integer, Listed> listed = readList();
    for (int number : List.copyOf(listed.keySet())) {
      if (hidden(number).equals(copy)) {
        deleteIfUnchanged(number, Objects.requireNonNull(listed.remove(number)));
      }
    }
    writeList(listed);
  }

  private void deleteIfUnchanged(int number, Listed listed) {
    Path copy = hidden(number);
    if (listed.equals(Listed.of(copy))) {
      OwnPath.recorded(copy).deleteQuietly();
      OwnPath.recorded(largeOutputsOf(copy)).deleteQuietly();
    }
  }

  /** Returns {@code .NAME.replaced}, the name that a hidden copy gets if it is free. */
  public Path first() {
    return hidden(0);
  }

  /** Returns the hidden copy with this number, which need not exist. The first has the number 0. */
  public Path hidden(int number) {
    return sibling(".", number == 0 ? ENDING : ENDING + "." + number);
  }

  /** Returns the file that lists the copies which are not kept for good. */
  public Path list() {
    return sibling(".", ENDING + ".list");
  }

  /** Returns the existing copies that are not kept for good, oldest first. */
  public List<Path> listed() throws IOException {
    return readList().keySet().stream().map(this::hidden).filter(Files::exists).toList();
  }

  private int freeNumber() {
    return freeNumber(0);
  }

  private int freeNumber(int from) {
    int number = from;
    while (Files.exists(hidden(number), NOFOLLOW_LINKS)
        || Files.exists(largeOutputsOf(hidden(number)), NOFOLLOW_LINKS)) {
      number++;
    }
    return number;
  }

  /**
   * Returns the listed copies by their numbers, oldest first. A damaged line only keeps its copy
   * for good.
   */
  private Map<Integer, Listed> readList() throws IOException {
    Map<Integer, Listed> listed = new LinkedHashMap<>();
    if (isOwnList()) {
      for (String line : Files.readAllLines(list(), StandardCharsets.ISO_8859_1)) {
        Matcher fields = LINE.matcher(line);
        if (fields.matches()) {
          listed.put(Integer.valueOf(fields.group(1)), new Listed(fields.group(2)));
        }
      }
    }
    return listed;
  }

  private void writeList(Map<Integer, Listed> listed) throws IOException {
    if (listed.isEmpty()) {
      if (isOwnList()) {
        OwnPath.recorded(list()).deleteQuietly();
      }
    } else if (isOwnList() || Files.notExists(list(), NOFOLLOW_LINKS)) {
      List<String> lines = new ArrayList<>(List.of(HEADER));
      listed.forEach((number, copy) -> lines.add(number + " " + copy.version));
      Files.write(list(), lines);
    }
  }

  private boolean isOwnList() throws IOException {
    if (!Files.isRegularFile(list(), NOFOLLOW_LINKS)) {
      return false;
    }
    try (InputStream in = Files.newInputStream(list())) {
      return new String(in.readNBytes(HEADER.length()), StandardCharsets.ISO_8859_1).equals(HEADER);
    }
  }

  private Path sibling(String before, String after) {
    String path = RawPath.name(original).latin1();
    int name = path.lastIndexOf('/') + 1;
    return RawPath.of(
        Bytes.latin1(path.substring(0, name) + before + path.substring(name) + after));
  }

  private static Path largeOutputsOf(Path copy) {
    return RawPath.of(Bytes.latin1(RawPath.name(copy).latin1() + LARGE_OUTPUTS));
  }

  /** The version of a copy together with its large outputs. */
  private record Listed(String version) {
    static Listed of(Path copy) {
      long own = TreeVersion.of(copy);
      return new Listed(
          own == TreeVersion.NONE
              ? "unreadable"
              : Long.toString(Fingerprint.add(own, TreeVersion.of(largeOutputsOf(copy)))));
    }
  }
}
