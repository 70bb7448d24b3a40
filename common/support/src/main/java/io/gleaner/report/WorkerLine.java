package io.gleaner.report;

import io.gleaner.failure.ExitCause;
import io.gleaner.item.Digests;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A line of a worker's standard error. A run shows messages to the user, and acts only on reports,
 * which consist of a kind and its fields. What an item prints has a prefix, so it is never either.
 */
public sealed interface WorkerLine {
  String MESSAGE_PREFIX = "gleaner worker: ";
  String REPORT_PREFIX = "gleaner report: ";

  /** Returns the line as a worker prints it. */
  String line();

  /** A sentence of the worker's own, for the user. */
  record Message(String text) implements WorkerLine {
    @Override
    public String line() {
      return MESSAGE_PREFIX + text;
    }
  }

  /** Reports why the worker is about to exit. Its last message has said that in words. */
  record Exit(ExitCause cause) implements WorkerLine {
    @Override
    public String line() {
      return REPORT_PREFIX + "exit " + cause;
    }
  }

  /**
   * Reports what the name of the Job's image stands for on a host.
   *
   * @param digest one digest or several equivalent ones, as {@link Digests} writes them
   */
  record Image(String host, String digest) implements WorkerLine {
    @Override
    public String line() {
      return REPORT_PREFIX + "image " + host + " " + digest;
    }

    /** Returns the digest by which the user knows the image. */
    public String id() {
      return Digests.parts(digest).get(0);
    }
  }

  /** Reports that the worker halts, because a Java handler cannot be stopped. */
  record Blocked(String sentence) implements WorkerLine {
    @Override
    public String line() {
      return REPORT_PREFIX + "blocked " + sentence;
    }
  }

  /** Anything else, such as a line that an item has printed. */
  record Other(String line) implements WorkerLine {}

  /** Reads a line that a worker has printed. */
  static WorkerLine parse(String line) {
    if (line.startsWith(MESSAGE_PREFIX)) {
      return new Message(line.substring(MESSAGE_PREFIX.length()));
    }
    Optional<? extends WorkerLine> report =
        line.startsWith(REPORT_PREFIX)
            ? report(line.substring(REPORT_PREFIX.length()).split(" ", 3))
            : Optional.empty();
    return report.isPresent() ? report.get() : new Other(line);
  }

  private static Optional<? extends WorkerLine> report(String[] fields) {
    if (fields.length == 3 && fields[0].equals("blocked")) {
      return Optional.of(new Blocked(fields[1] + " " + fields[2]));
    }
    if (fields.length == 3 && fields[0].equals("image")) {
      return Optional.of(new Image(fields[1], fields[2]));
    }
    return Stream.of(ExitCause.values())
        .filter(it -> fields.length == 2 && fields[0].equals("exit") && fields[1].equals(it.name()))
        .map(Exit::new)
        .findFirst();
  }

  /** Returns the cause that a worker's last lines report, or {@code OTHER} if they report none. */
  static ExitCause causeIn(String lastLines) {
    return lastLines
        .lines()
        .map(WorkerLine::parse)
        .flatMap(line -> line instanceof Exit exit ? Stream.of(exit.cause()) : Stream.empty())
        .findFirst()
        .orElse(ExitCause.OTHER);
  }
}
