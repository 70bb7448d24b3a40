package io.gleaner.ledger;

import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.Remedy;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A worker's report that items have left files in a place that is thrown away. For each place, a
 * worker sends one report when it finds the first file, and one with the count when it ends.
 *
 * @param place completes "has left a file in", as in "its container"
 * @param example the name of one of the files
 * @param fix how to get such files
 * @param count the number of files, or {@link #NOT_COUNTED} in the first report
 * @param kept how many of them stay on the host
 * @param keptIn the folder that holds those, or an empty string
 * @param isOnlyProduct whether the items have neither an output file nor, so far, printed anything
 * @param since when the place was last seen without such files, on the worker's clock
 * @param until when this report was made, on the same clock
 */
public record LeftFilesReport(
    String host,
    String place,
    String example,
    Fix fix,
    long count,
    long kept,
    String keptIn,
    boolean isOnlyProduct,
    long since,
    long until) {

  /** The count in a worker's first report, when it has not counted the files yet. */
  public static final long NOT_COUNTED = -1;

  /** What a user can do to get such files. */
  public enum Fix {
    RETURN_CONTENT,
    DECLARE_OUTPUT,
    WRITE_BESIDE_OUTPUT,
    USE_OWN_HOME,
    WRITE_ELSEWHERE;

    /** Returns the sentence that advises it. */
    public String advice(FrontEnd frontEnd) {
      return switch (this) {
        case RETURN_CONTENT ->
            "Return the content as the item's result, or write to a folder that lasts.";
        case DECLARE_OUTPUT ->
            "To get such files, %s, and write or copy them to {output} or beside it."
                .formatted(frontEnd.word(Remedy.DECLARE_OUTPUT));
        case WRITE_BESIDE_OUTPUT ->
            "To get such files, write them beside {output}, as in {output}.stats.";
        case USE_OWN_HOME ->
            "To use your own home folder, %s."
                .formatted(frontEnd.word(Remedy.passVariables(List.of("HOME"))));
        case WRITE_ELSEWHERE ->
            "Write below the working folder instead, or mount a folder there with %s."
                .formatted(
                    switch (frontEnd) {
                      case JAVA -> "containerArg()";
                      case PYTHON -> "container_args=";
                      case RUN, FILL, COMPOSE, OVERLAY, NIGHTLY, POD -> "--container-arg";
                    });
      };
    }
  }

  /** Returns the notice about the first file. */
  public String notice(FrontEnd frontEnd) {
    return "an item on %s has left %s in %s, and it will not be brought back. %s"
        .formatted(host, example, place, advice(frontEnd));
  }

  /** Returns the error of the items whose only product may be such a file. */
  public String error(FrontEnd frontEnd) {
    return "%s on %s was not brought back. %s"
        .formatted(example, host, advice(frontEnd).replaceFirst("\\.$", ""));
  }

  private String advice(FrontEnd frontEnd) {
    return fix.advice(frontEnd)
        + (isOnlyProduct
            ? " If the file is only temporary, remove it or make it with mktemp."
            : "");
  }

  /** Returns whether an attempt of this report's worker ran when the files may have been made. */
  public boolean mayBeOf(ItemResult result) {
    return result.startedAt() <= until && result.startedAt() + result.durationMillis() >= since;
  }

  /** Returns the sentence that counts the files of this report and those like it. */
  public String summary(long total) {
    return total == 1
        ? "1 file in %s was not brought back: %s on %s.".formatted(place, example, host)
        : String.format(
            Locale.ROOT,
            "%,d files in %s were not brought back, such as %s on %s.",
            total,
            place,
            example,
            host);
  }

  /** Returns this as a report from a worker. */
  public WorkerReport from(String worker) {
    return new WorkerReport(
        WorkerReport.Kind.LEFT_FILES,
        worker,
        Stream.of(host, place, example, fix, keptIn, count, kept, isOnlyProduct, since, until)
            .map(field -> field.toString().replace("%", "%25").replace("+", "%2B"))
            .map(field -> field.replace("|", "%7C").replace(' ', '+'))
            .collect(Collectors.joining("|")));
  }

  /** Reads a worker's report, unless it is of another kind or was cut short. */
  public static Optional<LeftFilesReport> of(WorkerReport report) {
    if (report.kind() != WorkerReport.Kind.LEFT_FILES
        || !report.sentence().matches("([^|]*\\|){5}-?\\d{1,18}\\|\\d{1,18}(\\|.*)?")) {
      return Optional.empty();
    }
    List<String> fields =
        Stream.of(report.sentence().split("\\|", -1))
            .limit(10)
            .map(field -> field.replace('+', ' ').replace("%7C", "|"))
            .map(field -> field.replace("%2B", "+").replace("%25", "%"))
            .toList();
    // The reports of 0.7.0 end before these fields.
    boolean hasTimes =
        fields.size() == 10 && (fields.get(8) + " " + fields.get(9)).matches("\\d{1,18} \\d{1,18}");
    return Stream.of(Fix.values())
        .filter(fix -> fix.name().equals(fields.get(3)))
        .findAny()
        .map(fix ->
            new LeftFilesReport(
                fields.get(0),
                fields.get(1),
                fields.get(2),
                fix,
                Long.parseLong(fields.get(5)),
                Long.parseLong(fields.get(6)),
                fields.get(4),
                hasTimes && Boolean.parseBoolean(fields.get(7)),
                hasTimes ? Long.parseLong(fields.get(8)) : 0,
                hasTimes ? Long.parseLong(fields.get(9)) : 0));
  }
}
