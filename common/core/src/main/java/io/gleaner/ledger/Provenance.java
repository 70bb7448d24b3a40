package io.gleaner.ledger;

import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.Remedy;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Says which work has made a Job's results, as far as its workers have recorded that. Releases
 * before 0.5.0 record nothing.
 *
 * <p>The record consists of notes of the Job's {@link ByteStreams}. A Job that replaces another
 * inherits its record in {@link LedgerSpec#parameters}, so that it exists as soon as the Job does.
 *
 * <p>Each note has a digest, a host and a worker's id. The digests of the folder and of the
 * variables follow if they are known, and the note of a handler object ends with the word {@code
 * object}. These notes exist:
 *
 * <ul>
 *   <li>A separate worker writes {@code work/latest} when it joins, and with each of the following
 *       notes.
 *   <li>It writes {@code work/used-DIGEST} before its first success, after each reconnection, and
 *       before a success at most every 5 s.
 *   <li>It writes the empty note {@code work/numbers} if it uses the numbers of the items.
 *   <li>A run writes {@code work/run}.
 *   <li>{@code --new-command} writes {@code work/accepted}, and removes the notes of used digests.
 * </ul>
 *
 * <p>A note precedes the commit on the same connection, and Redis stores and replicates writes in
 * order, so no result outlives its note.
 *
 * @param makers one entry for each kind of work with which separate workers have made results
 * @param latest the separate worker that has reported last, with or without a result
 * @param run the work of the Job's latest run, if a run starts its workers
 * @param usesNumbers whether a separate worker has used the numbers of the items
 */
public record Provenance(
    List<Work> makers, Optional<Work> latest, Optional<Work> run, boolean usesNumbers) {

  private static final String PREFIX = "work/";
  private static final String MAKER = PREFIX + "used-";
  private static final String LATEST = PREFIX + "latest";
  private static final String RUN = PREFIX + "run";
  private static final String NUMBERS = PREFIX + "numbers";

  /** Names the work that counts for all earlier results. It replaces what the Job has inherited. */
  private static final String ACCEPTED = PREFIX + "accepted";

  /** Stands for the work of the next worker that joins. */
  public static final Work NEXT = new Work("next", "", "");

  private static final int MAX_NOTES = 1_000;
  private static final int MAX_MAKERS = 5;

  /**
   * The digest of some work, and a worker that does it. The folder and the variables are apart from
   * that digest, because earlier releases and most workers do not know them. An empty one is
   * unknown, and differs from no other.
   *
   * @param folder the digest of the folder in which compose runs the command
   * @param variables the digest of the variables that an overlay sets
   * @param isObject whether the work is a handler object in another program
   */
  public record Work(
      String digest,
      String host,
      String worker,
      String folder,
      String variables,
      boolean isObject) {
    private static final String OBJECT = "object";

    /** Creates work whose folder and variables are unknown. */
    public Work(String digest, String host, String worker) {
      this(digest, host, worker, "", "", /* isObject= */ false);
    }

    private String text() {
      Stream<String> details =
          isObject
              ? Stream.of(folder, variables, OBJECT)
              : hasDetails() ? Stream.of(folder, variables) : Stream.empty();
      return Stream.concat(Stream.of(digest, host, worker), details)
          .map(Work::asWord)
          .collect(Collectors.joining(" "));
    }

    private static Optional<Work> parse(String text) {
      String[] words = text.split(" ", -1);
      if (words.length < 3) {
        return Optional.empty();
      }
      return Optional.of(
          words.length < 5
              ? new Work(words[0], words[1], words[2])
              : new Work(
                  words[0],
                  words[1],
                  words[2],
                  words[3],
                  words[4],
                  words.length > 5 && words[5].equals(OBJECT)));
    }

    private static String asWord(String text) {
      return text.replaceAll("[^\\w.-]", "_");
    }

    private boolean hasDetails() {
      return !folder.isEmpty() || !variables.isEmpty();
    }

    /** Returns a name that is the same for all workers with this work. */
    private String key() {
      return hasDetails() ? asWord(digest + "." + folder + "." + variables) : digest;
    }

    /** Records that a separate worker with this work has joined the Job, or is still there. */
    public CompletionStage<ByteStreams.State> recordPresence(ByteStreams streams) {
      return streams.writeNote(LATEST, text());
    }

    /** Records that this work makes results. */
    public CompletionStage<ByteStreams.State> recordSuccess(ByteStreams streams) {
      return streams.writeNote(MAKER + key(), text());
    }

    /** Records that this is the work of the Job's run, which reports its own changes itself. */
    public CompletionStage<ByteStreams.State> recordRun(ByteStreams streams) {
      return streams.writeNote(RUN, text());
    }

    /** Lets this work count for the results that the user has accepted. */
    public CompletionStage<ByteStreams.State> recordAcceptance(ByteStreams streams) {
      return streams.writeNote(ACCEPTED, text());
    }
  }

  /** Records that a separate worker uses the numbers of the items, which an update would change. */
  public static CompletionStage<ByteStreams.State> recordUseOfNumbers(ByteStreams streams) {
    return streams.writeNote(NUMBERS, "");
  }

  /** Reads the record of the Job with this spec. */
  public static CompletionStage<Provenance> read(ByteStreams streams, LedgerSpec spec) {
    return streams.list(PREFIX, "", MAX_NOTES).thenApply(notes -> parse(notes, spec));
  }

  /** Returns the record with which the Job with this spec began. */
  public static Provenance inheritedBy(LedgerSpec spec) {
    return parse(List.of(), spec);
  }

  private static Provenance parse(List<ByteStreams.State> states, LedgerSpec spec) {
    Map<String, String> notes = new LinkedHashMap<>();
    states.forEach(state -> notes.put(state.name(), state.note()));
    String[] inherited = LedgerParameters.of(spec).input().work().split(";", 2);
    if (!notes.containsKey(ACCEPTED) && inherited.length == 2) {
      notes.put(ACCEPTED, inherited[0]);
      notes.putIfAbsent(LATEST, inherited[1]);
    }
    Map<String, Work> makers = new LinkedHashMap<>();
    Stream.concat(
            Stream.of(notes.getOrDefault(ACCEPTED, "").split(",", -1)),
            states.stream().filter(it -> it.name().startsWith(MAKER)).map(ByteStreams.State::note))
        .flatMap(text -> Work.parse(text).stream())
        .forEach(work -> makers.put(work.key(), work));
    return new Provenance(
        makers.values().stream().limit(MAX_MAKERS).toList(),
        Work.parse(notes.getOrDefault(LATEST, "")),
        Work.parse(notes.getOrDefault(RUN, "")),
        notes.containsKey(NUMBERS));
  }

  /**
   * Returns the record as the Job's next version inherits it, or an empty text if there is none.
   */
  public String inheritance() {
    return makers.isEmpty() && !differs()
        ? ""
        : makers.stream().map(Work::text).collect(Collectors.joining(","))
            + ";"
            + latest.map(Work::text).orElse("");
  }

  /** Returns the record as a worker with this work sees it. */
  public Provenance seenBy(Work worker) {
    return new Provenance(makers, Optional.of(worker), run, usesNumbers);
  }

  /** Returns whether the user has accepted a change that no worker has shown yet. */
  public boolean awaitsNewWork() {
    return makers.contains(NEXT);
  }

  /** Returns whether the results come from different work, or the latest worker has other work. */
  public boolean differs() {
    return difference(allWork()).isPresent();
  }

  /**
   * Returns whether the results count as a success only once the user has accepted them. That is so
   * if they come from different work, or all from other work than the Job's run or latest worker.
   * Messages and handler objects are exempt, because they are expected to outlive deployments.
   */
  public boolean needsChoice(LedgerSpec spec) {
    LedgerParameters job = LedgerParameters.of(spec);
    boolean isExempt =
        spec.discardsResults()
            || job.input().messages().isPresent()
            || (run.isPresent() && job.hasHandler())
            || allWork().stream().anyMatch(Work::isObject);
    List<Work> compared =
        Stream.concat(knownMakers().stream(), run.or(() -> latest).stream()).toList();
    return !isExempt && difference(compared).isPresent();
  }

  /**
   * Returns whether this work is that of the results, whose record lacks its folder or variables.
   * Recording it as their maker lets a later change be noticed.
   */
  public boolean isCompletedBy(Work work) {
    return work.hasDetails()
        && !differs()
        && !makers.isEmpty()
        && makers.stream().noneMatch(it -> it.key().equals(work.key()));
  }

  private List<Work> allWork() {
    return Stream.of(knownMakers().stream(), latest.stream(), run.stream())
        .flatMap(some -> some)
        .toList();
  }

  /** Returns in what the given work differs, if it does. */
  private static Optional<String> difference(List<Work> work) {
    if (varies(work, Work::digest)) {
      return Optional.of("the command line, a script or the image");
    }
    if (varies(work, Work::folder)) {
      return Optional.of("the folder in which it runs (FOLDER)");
    }
    return varies(work, Work::variables)
        ? Optional.of("the variables that the overlay sets")
        : Optional.empty();
  }

  private static boolean varies(List<Work> work, Function<Work, String> part) {
    return work.stream().map(part).filter(it -> !it.isEmpty()).distinct().count() > 1;
  }

  private List<Work> knownMakers() {
    return makers.stream().filter(it -> !it.equals(NEXT)).toList();
  }

  /**
   * Returns the work that {@code --new-command} accepts: the latest worker's if the record {@link
   * #differs}, and otherwise the next worker's.
   */
  public Work newWork() {
    return latest.filter(it -> differs()).orElse(NEXT);
  }

  /** Forgets the work of all separate workers so far. It may be repeated. */
  public static CompletionStage<ByteStreams.State> forgetWorkers(ByteStreams streams) {
    return forgetMakers(streams, streams.writeNote(ACCEPTED, ""))
        .thenCompose(done -> streams.remove(LATEST));
  }

  /** Lets all results so far count as made by this work. It may be repeated. */
  public static CompletionStage<ByteStreams.State> accept(ByteStreams streams, Work work) {
    return forgetMakers(streams, work.recordAcceptance(streams));
  }

  private static CompletionStage<ByteStreams.State> forgetMakers(
      ByteStreams streams, CompletionStage<ByteStreams.State> after) {
    return after
        .thenCompose(done -> streams.list(MAKER, "", MAX_NOTES))
        .thenCompose(notes -> {
          CompletionStage<ByteStreams.State> removed = after;
          for (ByteStreams.State note : notes) {
            removed = removed.thenCompose(done -> streams.remove(note.name()));
          }
          return removed;
        });
  }

  /** Returns the notice for the user if the record {@link #differs}. */
  public Optional<String> notice(String job, FrontEnd reader) {
    FrontEnd frontEnd = frontEndFor(reader);
    return difference(allWork())
        .map(difference ->
            "%s The difference is in %s. Finished items do not run again. To keep their results, %s. To start anew, %s."
                .formatted(
                    describe(job),
                    difference,
                    frontEnd.word(Remedy.acceptWorkers(job)),
                    frontEnd.word(Remedy.startAnew(job))));
  }

  /**
   * Returns how advice on this Job is worded. The commands that read a Job serve both runs and
   * fills.
   */
  public FrontEnd frontEndFor(FrontEnd reader) {
    return reader == FrontEnd.RUN && run.isEmpty() ? FrontEnd.FILL : reader;
  }

  private String describe(String job) {
    List<Work> others =
        knownMakers().stream()
            .filter(it -> !it.digest().equals(run.map(Work::digest).orElse("")))
            .toList();
    if (run.isPresent() ? !others.isEmpty() : difference(others).isPresent()) {
      return "Some results of job %s were made with another command than %s (see the workers on %s)."
          .formatted(
              job,
              run.isPresent() ? "that of its run" : "the rest",
              others.stream().map(Work::host).distinct().collect(Collectors.joining(", ")));
    }
    return "A worker on %s has another command than %s of job %s."
        .formatted(
            latest.orElseThrow().host(),
            run.isPresent() ? "the run" : "the one that made the results",
            job);
  }
}
