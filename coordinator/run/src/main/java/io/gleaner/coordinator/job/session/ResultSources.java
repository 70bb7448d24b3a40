package io.gleaner.coordinator.job.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gleaner.config.Note;
import io.gleaner.config.StateEntry;
import io.gleaner.coordinator.job.description.CommandSources;
import io.gleaner.ledger.JobSummary;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Remembers with which variables and files a Job's results were made, and notices when a later run
 * has others. The stored text has a line for each: its URL-encoded name, and then every digest that
 * it has had while items ran.
 */
public final class ResultSources {
  private static final String ABSENT = "-";
  private static final int MAX_NAMES_SHOWN = 5;

  private ResultSources() {}

  /**
   * Compares this run's sources with those of the Job's results, and records them.
   *
   * @param now the digest of each source, by the name under which the user knows it
   * @param accept whether the user has accepted a change, so that later runs need not mention it
   * @param checkpoints whether items may continue from the checkpoints of an earlier run
   * @param notes receives the new record
   * @return a notice for the user, if something has changed
   */
  public static Optional<String> compare(
      JobFiles files,
      JobSummary job,
      Map<String, String> now,
      boolean accept,
      boolean checkpoints,
      JobNotes notes) {
    boolean hasResults = job.done() > 0 || files.haveEarlier() || checkpoints;
    Note note = files.sources();
    if (note.isDamaged() && hasResults && !accept) {
      // The note stays damaged, so that no later run takes the results for those of this one.
      return Optional.of(
          "Gleaner cannot tell whether the results of job %s are up to date, because %s. To run all items again, use --refresh --redo-all. To keep their results, add --new-command once."
              .formatted(job.job(), files.describeDamage(StateEntry.SOURCES)));
    }
    Optional<String> stored = note.text().filter(text -> hasResults);
    Map<String, Set<String>> seen = stored.map(ResultSources::parse).orElseGet(TreeMap::new);
    Map<String, String> current = new TreeMap<>(now);
    List<String> changed = align(seen, current, stored.isPresent());
    if (accept) {
      seen.clear();
    }
    if (accept || !job.ended()) {
      (accept ? now : current)
          .forEach((name, digest) -> seen.computeIfAbsent(name, n -> new TreeSet<>()).add(digest));
      notes.put(StateEntry.SOURCES, format(seen));
    }
    return changed.isEmpty()
        ? Optional.empty()
        : Optional.of(notice(job.job(), changed, accept, checkpoints));
  }

  /** Returns a clause for each source that differs, or may differ, from that of an earlier run. */
  public static List<String> changes(JobFiles files, Map<String, String> now) {
    Note note = files.sources();
    if (note.isDamaged()) {
      return List.of(files.describeDamage(StateEntry.SOURCES));
    }
    return note.text().stream()
        .flatMap(text -> align(parse(text), new TreeMap<>(now), true).stream())
        .map(name -> name + " has changed")
        .toList();
  }

  /**
   * Records that all of a Job's results count as made from these sources.
   *
   * @param ofHosts further digests, which only workers could find out
   */
  public static void accept(
      JobNotes notes, Map<String, String> now, Map<String, Set<String>> ofHosts) {
    Map<String, Set<String>> seen = new TreeMap<>(ofHosts);
    now.forEach((name, digest) -> seen.put(name, Set.of(digest)));
    notes.put(StateEntry.SOURCES, format(seen));
  }

  /** Returns the digests that each source has had whose name is that of an image. */
  public static Map<String, Set<String>> images(JobFiles files) {
    Map<String, Set<String>> seen = parse(files.sources().text().orElse(""));
    seen.keySet().removeIf(name -> !name.startsWith(CommandSources.IMAGE));
    return seen;
  }

  /** Records further digests, which only workers could find out. A damaged record stays so. */
  public static void add(JobFiles files, Map<String, Set<String>> digests) {
    Note note = files.sources();
    if (!note.isDamaged()) {
      Map<String, Set<String>> seen = parse(note.text().orElse(""));
      digests.forEach(
          (name, more) -> seen.computeIfAbsent(name, n -> new TreeSet<>()).addAll(more));
      JobNotes notes = files.notes();
      notes.put(StateEntry.SOURCES, format(seen));
      notes.write();
    }
  }

  /** Returns the notice that one source has changed. */
  public static String notice(String job, String changed) {
    return notice(job, List.of(changed), /* accept= */ false, /* checkpoints= */ false);
  }

  /**
   * Adds the names that only one of the maps has to the other, and returns those whose digests
   * differ.
   */
  private static List<String> align(
      Map<String, Set<String>> seen, Map<String, String> current, boolean wasStored) {
    seen.keySet().stream()
        .filter(ResultSources::isOption)
        .forEach(name -> current.putIfAbsent(name, ABSENT));
    current.forEach(
        (name, digest) -> {
          boolean added = wasStored && isOption(name);
          seen.putIfAbsent(name, new TreeSet<>(Set.of(added ? ABSENT : digest)));
        });
    // An image on another host cannot be examined now, but its workers may have reported a change.
    return seen.entrySet().stream()
        .filter(
            it ->
                current.containsKey(it.getKey())
                    ? !Set.of(current.get(it.getKey())).equals(it.getValue())
                    : it.getKey().startsWith(CommandSources.IMAGE) && it.getValue().size() > 1)
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Returns whether it is a change to add this source or to leave it out. */
  private static boolean isOption(String name) {
    return name.startsWith(CommandSources.VARIABLE) || name.equals(CommandSources.SOFTWARE);
  }

  private static String notice(
      String job, List<String> changed, boolean accept, boolean checkpoints) {
    String names = changed.stream().limit(MAX_NAMES_SHOWN).collect(Collectors.joining(", "));
    int more = changed.size() - MAX_NAMES_SHOWN;
    return "%s%s %s changed since job %s %s. To run them again, use --refresh --redo-all, or start anew with gleaner delete %s.%s"
        .formatted(
            names,
            more > 0 ? " and " + more + " more" : "",
            changed.size() == 1 ? "has" : "have",
            job,
            checkpoints
                ? "last ran: finished items do not run again, and the others continue from their checkpoints"
                : "recorded results, and finished items do not run again",
            job,
            accept ? "" : " To accept the change, add --new-command once.");
  }

  private static Map<String, Set<String>> parse(String text) {
    Map<String, Set<String>> seen = new TreeMap<>();
    for (String line : text.lines().toList()) {
      String[] words = line.split(" ", -1);
      seen.put(
          URLDecoder.decode(words[0], UTF_8), new TreeSet<>(Stream.of(words).skip(1).toList()));
    }
    return seen;
  }

  private static String format(Map<String, Set<String>> seen) {
    StringBuilder text = new StringBuilder();
    seen.forEach(
        (name, digests) ->
            text.append(URLEncoder.encode(name, UTF_8))
                .append(' ')
                .append(String.join(" ", digests))
                .append('\n'));
    return text.toString();
  }
}
