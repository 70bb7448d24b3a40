package io.gleaner.coordinator.results.place;

import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import io.gleaner.platform.ThisHost;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A log in which some process has collected a Job's results.
 *
 * @param log its absolute path on that host
 * @param workingFolder where that process puts the output files that workers send
 * @param lacked how many results the log lacked when it became a place
 * @param hasOutput whether any of its results may have a standard output
 * @param collected how many results it has taken from the ledger. It is kept up to date only while
 *     none has an output or all are printed, because only then can it excuse their absence.
 * @param printedTo the {@link LastingOutput#mark} of an output that has all its results, or {@link
 *     #NOWHERE}
 */
public record ResultPlace(
    String host,
    Path log,
    Path workingFolder,
    long lacked,
    boolean hasOutput,
    long collected,
    String printedTo) {
  /** The mark of a place whose results are only in its log. */
  public static final String NOWHERE = "-";

  /**
   * The stream whose note has a line for each place, oldest first. Redis stores writes in order, so
   * no crash keeps the removal of results and loses the note that says where they are.
   */
  private static final String STREAM = "run/results";

  private static final int FIELDS = 8;

  /** Returns a Job's places, oldest first. Releases before 0.4.0 have recorded none. */
  public static List<ResultPlace> of(JobSession session) {
    return session
        .readNote(STREAM)
        .lines()
        .map(line -> List.of(line.split(" ", -1)))
        .filter(words -> words.size() >= FIELDS && words.get(0).equals(session.uid()))
        .flatMap(words -> parse(words).stream())
        .toList();
  }

  /** Returns the place where results are collected now. */
  public static Optional<ResultPlace> newest(List<ResultPlace> places) {
    return places.isEmpty() ? Optional.empty() : Optional.of(places.getLast());
  }

  private static Optional<ResultPlace> parse(List<String> words) {
    try {
      return Optional.of(
          new ResultPlace(
              words.get(1),
              RawPath.of(Bytes.wrap(Base64.getDecoder().decode(words.get(2)))),
              RawPath.of(Bytes.wrap(Base64.getDecoder().decode(words.get(3)))),
              Long.parseLong(words.get(4)),
              Boolean.parseBoolean(words.get(5)),
              Long.parseLong(words.get(6)),
              words.get(7)));
    } catch (IllegalArgumentException e) {
      // Other programs can write to the ledger. Without its record, a place only goes unnamed.
      return Optional.empty();
    }
  }

  static void store(JobSession session, List<ResultPlace> places) {
    String note =
        places.stream().map(it -> it.line(session.uid())).collect(Collectors.joining("\n"));
    session.writeNote(STREAM, note);
  }

  private String line(String uid) {
    return Stream.of(
            uid, host, encode(log), encode(workingFolder), lacked, hasOutput, collected, printedTo)
        .map(String::valueOf)
        .collect(Collectors.joining(" "));
  }

  private static String encode(Path path) {
    return Base64.getEncoder().encodeToString(RawPath.name(path).array());
  }

  /** Returns whether this is the given file of this machine, whatever that holds now. */
  public boolean isAt(Path file) {
    return host.equals(ThisHost.name()) && hasPathOf(file);
  }

  /** Returns whether the place's path leads to the given file on this machine. */
  public boolean hasPathOf(Path file) {
    return isSameFile(log, file);
  }

  /** Returns whether two paths are equal, or lead to the same existing file. */
  public static boolean isSameFile(Path one, Path other) {
    try {
      return Files.isSameFile(one.toAbsolutePath().normalize(), other.toAbsolutePath().normalize());
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns whether this process has the place's working folder. */
  public boolean worksHere() {
    return isSameFile(workingFolder, Path.of(""));
  }

  /** Returns the files of the state folder that holds the log, if it is in one. */
  public Optional<JobFiles> stateFiles(JobSession session) {
    return Optional.ofNullable(log.getParent())
        .map(folder -> new JobFiles(new StateFolder(session.job(), folder), session.uid()))
        .filter(files -> files.results().equals(log));
  }

  /** Returns a phrase such as "/results/a.jsonl on lab1". */
  public String describe() {
    return log + " on " + host;
  }
}
