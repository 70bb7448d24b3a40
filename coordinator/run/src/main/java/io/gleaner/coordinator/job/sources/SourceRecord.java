package io.gleaner.coordinator.job.sources;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gleaner.disk.FileDigests;
import io.gleaner.item.Digests;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The digests that each source has had while a Job's items ran. Its text has a line for each
 * source: the URL-encoded name, and then the digests. A source that it lacks is taken as it is
 * found, because an earlier release or another machine did not see it. Not thread-safe.
 */
public final class SourceRecord {
  /** The digest of an option that was not given. */
  private static final String NO_OPTION = "-";

  private final Map<String, Set<String>> seen = new TreeMap<>();

  /** Reads a record, which is empty for an empty text. */
  public static SourceRecord parse(String text) {
    SourceRecord record = new SourceRecord();
    for (String line : text.lines().toList()) {
      String[] words = line.split(" ", -1);
      record.seen.put(
          URLDecoder.decode(words[0], UTF_8), new TreeSet<>(Stream.of(words).skip(1).toList()));
    }
    record.seen.keySet().removeIf(Source::isSecret);
    return record;
  }

  /** Returns the text that {@link #parse} reads. */
  public String text() {
    StringBuilder text = new StringBuilder();
    seen.forEach((name, digests) ->
        text.append(URLEncoder.encode(name, UTF_8))
            .append(' ')
            .append(String.join(" ", digests))
            .append('\n'));
    return text.toString();
  }

  /** Returns how the sources differ from those of the recorded results. A file is named once. */
  public List<SourceChange> changes(WorkSources now) {
    List<SourceChange> changes = new ArrayList<>();
    Set<String> named = new HashSet<>();
    Set<Role> roles = EnumSet.noneOf(Role.class);
    for (Source source : withRemovedOptions(now)) {
      if (!digestsOf(source).stream().allMatch(digest -> isSame(digest, source))
          && !(source.isWholeClassPath() && roles.contains(source.role()))
          && (source.file() == null
              || source.digest().equals(Source.NO_FILE)
              || named.add(source.digest()))) {
        changes.add(new SourceChange(source.role(), source.name()));
        roles.add(source.role());
      }
    }
    for (String name : namesBesides(now)) {
      if (name.startsWith(Source.EDIT)) {
        String edited = name.substring(Source.EDIT.length());
        if (changes.stream().noneMatch(it -> it.name().equals(edited))) {
          changes.add(new SourceChange(Role.EDIT, edited));
        }
      } else if (name.startsWith(Source.IMAGE) && digests(name).size() > 1) {
        // An image on another host cannot be examined now, but its workers have reported a change.
        changes.add(new SourceChange(Role.IMAGE, name));
      } else if (!digests(name).stream().allMatch(SourceRecord::hasNoData)) {
        now.lossOf(name).ifPresent(changes::add);
      }
    }
    return changes;
  }

  private static boolean isSame(String digest, Source source) {
    return Digests.agree(digest, source.digest())
        || (source.role() == Role.DATA_FILE && hasNoData(digest) && hasNoData(source.digest()));
  }

  /** An empty file is a marker, such as a lock or a sign that a service is ready. */
  private static boolean hasNoData(String digest) {
    return Digests.agree(digest, Source.NO_FILE) || FileDigests.isOfEmptyFile(digest);
  }

  /**
   * Returns the changes since a record that has every source of its run, so that adding or removing
   * any source counts. An image is left out of that rule, because it may not have been pulled yet.
   */
  public List<SourceChange> changesSinceComplete(WorkSources now) {
    Map<String, Role> roles = new TreeMap<>();
    String unset = Source.hash("");
    for (Source source : now.all()) {
      if (!seen.containsKey(source.name()) && !Digests.agree(source.digest(), unset)) {
        roles.put(source.name(), source.role());
      }
    }
    namesBesides(now).stream()
        .filter(name -> !isOption(name))
        .forEach(name -> roles.put(name, Role.OPTION));
    roles.keySet().removeIf(name -> name.startsWith(Source.IMAGE));
    changes(now).forEach(change -> roles.put(change.name(), change.role()));
    return roles.entrySet().stream()
        .map(it -> new SourceChange(it.getValue(), it.getKey()))
        .toList();
  }

  private Set<String> digestsOf(Source source) {
    if (source.role().isCode() && digests(source.name()).contains(Source.NO_FILE)) {
      // The script was missing here, but the workers' machines may have had it.
      return digests(source.name()).stream()
          .filter(it -> !it.equals(Source.NO_FILE))
          .collect(Collectors.toSet());
    }
    return seen.getOrDefault(source.name(), isOption(source.name()) ? Set.of(NO_OPTION) : Set.of());
  }

  private void forgetAbsenceOfCode(Source source) {
    if (source.role().isCode() && seen.containsKey(source.name())) {
      seen.get(source.name()).remove(Source.NO_FILE);
    }
  }

  private List<Source> withRemovedOptions(WorkSources now) {
    List<Source> all = new ArrayList<>(now.all());
    namesBesides(now).stream()
        .filter(SourceRecord::isOption)
        .forEach(name ->
            all.add(
                new Source(
                    name.equals(Source.SOFTWARE) ? Role.SOFTWARE : Role.VARIABLE,
                    name,
                    NO_OPTION,
                    null)));
    return all;
  }

  private Set<String> namesBesides(WorkSources now) {
    Set<String> names = new TreeSet<>(seen.keySet());
    now.all().forEach(source -> names.remove(source.name()));
    return names;
  }

  /** Returns whether it is a change to add this source or to leave it out. */
  private static boolean isOption(String name) {
    return name.startsWith(Source.VARIABLE) || name.equals(Source.SOFTWARE);
  }

  /** Returns a record in which all results count as made from these sources. */
  public static SourceRecord of(WorkSources now) {
    SourceRecord record = new SourceRecord();
    now.all().forEach(source -> record.add(source.name(), source.digest()));
    return record;
  }

  /**
   * Returns the record that follows when the user has accepted all changes. It still ignores the
   * data files that the items are known to write.
   */
  public SourceRecord accepting(WorkSources now) {
    SourceRecord next = of(now);
    now.all().stream()
        .filter(it -> it.role() == Role.DATA_FILE && digests(it.name()).contains(Digests.ANY))
        .forEach(it -> next.add(it.name(), Digests.ANY));
    return next;
  }

  /** Notes that further results will be made from these sources. */
  public void add(WorkSources now) {
    for (Source source : withRemovedOptions(now)) {
      forgetAbsenceOfCode(source);
      digestsOf(source).stream()
          .filter(NO_OPTION::equals)
          .toList()
          .forEach(it -> add(source.name(), it));
      add(source.name(), source.digest());
    }
  }

  /**
   * Notes a digest. It replaces those that agree with it, which an earlier release has recorded.
   */
  public void add(String name, String digest) {
    Set<String> digests = seen.computeIfAbsent(name, first -> new TreeSet<>());
    if (!digests.contains(Digests.ANY) || isOption(name)) {
      digests.removeIf(earlier -> Digests.agree(earlier, digest));
      digests.add(digest);
    }
  }

  /** Forgets one digest of a source. A source without any is taken as it is found. */
  public void remove(String name, String digest) {
    Set<String> digests = seen.getOrDefault(name, new HashSet<>());
    if (digests.remove(digest) && digests.isEmpty()) {
      seen.remove(name);
    }
  }

  /** Notes the sources that this record lacks or agrees with, for a run that makes no results. */
  public void complete(WorkSources now) {
    for (Source source : now.all()) {
      forgetAbsenceOfCode(source);
      if (digestsOf(source).stream().allMatch(digest -> Digests.agree(digest, source.digest()))) {
        add(source.name(), source.digest());
      }
    }
  }

  /** Returns the digests that a source has had. */
  public Set<String> digests(String name) {
    return Set.copyOf(seen.getOrDefault(name, Set.of()));
  }

  /** Notes the digests that the images of another record have had. */
  public void addImages(SourceRecord other) {
    other.images().forEach(name -> other.digests(name).forEach(digest -> add(name, digest)));
  }

  /** Returns the names of the images, on this host and on others. */
  public List<String> images() {
    return seen.keySet().stream().filter(name -> name.startsWith(Source.IMAGE)).toList();
  }
}
