package io.gleaner.worker.handler.exec;

import io.gleaner.disk.FileErrors;
import io.gleaner.shell.ScriptOutline.Handling;
import io.gleaner.shell.ScriptOutline.Pipe;
import io.gleaner.shell.ScriptOutline.Stage;
import io.gleaner.worker.handler.posix.ExitStatus;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Decides whether the exit codes of a pipe show a failure that the pipe's own code has hidden.
 *
 * <p>A program before the end of the pipe fails the attempt if a signal has killed it, or if it has
 * failed and the attempt has written to standard error. A failed program whose messages go to a
 * file or into the pipe counts too, if only programs such as {@code wc}, {@code sort} or {@code
 * tee} follow it. The attempt gets that program's exit code.
 */
final class PipeVerdict {
  private static final int ENDED_BY_SIGPIPE = 141;
  private static final int XARGS_FAILED = 123;

  private static final String COMPARING = "(?:[efpuz]|bz|xz|zstd)?grep|rg|ag|z?diff|z?cmp";

  /** The exit codes that are no failures: no match, a difference, and curl's closed output. */
  private static final List<HarmlessCode> HARMLESS_CODES =
      List.of(
          new HarmlessCode(1, COMPARING),
          new HarmlessCode(XARGS_FAILED, "xargs\\s(?:.*\\s)?(?:" + COMPARING + ")"),
          new HarmlessCode(23, "curl"));

  /** How programs that survive SIGPIPE say that their reader has ended. */
  private static final Pattern CLOSED_PIPE =
      Pattern.compile(
          "(?i)broken ?pipe|EPIPE|SIGPIPE|signal 13|closed pipe|(echo|printf): I/O error");

  private static final Pattern FAILED_WRITE = Pattern.compile("(?i)\\bwrit(e|ing)\\b");

  /** Matches a stage that sends its messages to a file or into the pipe, and does not drop them. */
  private static final Pattern DIVERTS_ERRORS = Pattern.compile("\\s2>>?+\\s*+(?!/dev/null|&-)");

  /** These read all their input, so they never close a pipe. */
  private static final Pattern READS_ALL =
      Pattern.compile("wc|sort|uniq|tee|cat|cut|tr|tail|b?gzip|pigz|bzip2|xz|zstd|\\w+sum");

  /** With xargs, this message alone tells an error from the lack of a match. */
  private static final Pattern ERROR_OF_GREP =
      Pattern.compile("(?m)^\\w*grep: (?!.*(?i:binary file))");

  private PipeVerdict() {}

  /** The failure of one program of a pipe. */
  record Failure(int exitCode, String error) {}

  private record HarmlessCode(int code, Pattern call) {
    HarmlessCode(int code, String programs) {
      this(code, Pattern.compile("(?s)(?<![^\\s/;({])(?:" + programs + ")\\s"));
    }
  }

  /**
   * Returns the first failure that should fail an attempt whose command has succeeded.
   *
   * @param pipes the pipes that the codes may come from, the most likely one first
   * @param errors the end of the attempt's standard error
   */
  static Optional<Failure> of(List<Pipe> pipes, List<Integer> codes, String errors) {
    if (pipes.isEmpty() || pipes.stream().anyMatch(pipe -> handles(pipe, codes))) {
      return Optional.empty();
    }
    List<Stage> stages = pipes.get(0).stages();
    Optional<Failure> first = Optional.empty();
    int closedPipes = 0;
    // A closed pipe reaches the programs from the last to the first.
    for (int at = codes.size() - 2; at >= 0; at--) {
      int code = codes.get(at);
      boolean wasKilled = new ExitStatus(code, 0).showsSignal();
      boolean isSilent = errors.isBlank() && !hasMessagesElsewhere(stages, at);
      boolean hidesError = code == XARGS_FAILED && ERROR_OF_GREP.matcher(errors).find();
      if ((isHarmless(pipes, at, code) && !hidesError) || (!wasKilled && isSilent)) {
        continue;
      }
      if (!wasKilled && closedPipes < reportsOfClosedPipe(errors, stages.get(at + 1))) {
        closedPipes++;
      } else {
        first = Optional.of(failure(stages.get(at), at, code));
      }
    }
    return first;
  }

  /**
   * Returns whether a stage may have reported a failure, other than a closed pipe, out of sight.
   */
  private static boolean hasMessagesElsewhere(List<Stage> stages, int at) {
    return DIVERTS_ERRORS.matcher(stages.get(at).text()).find()
        && stages.stream().skip(at + 1L).allMatch(it -> READS_ALL.matcher(it.program()).matches());
  }

  /** A test sees a failure only if the pipe's last program has failed too. */
  private static boolean handles(Pipe pipe, List<Integer> codes) {
    return pipe.handling() == Handling.TOLERATED
        || (pipe.handling() == Handling.TESTED && codes.getLast() != 0);
  }

  private static boolean isHarmless(List<Pipe> pipes, int at, int code) {
    return code == 0
        || code == ENDED_BY_SIGPIPE
        || HARMLESS_CODES.stream()
            .filter(harmless -> harmless.code == code)
            .anyMatch(harmless ->
                pipes.stream()
                    .anyMatch(pipe -> harmless.call.matcher(pipe.stages().get(at).text()).find()));
  }

  private static long reportsOfClosedPipe(String errors, Stage reader) {
    String localized = FileErrors.brokenPipeMessage();
    boolean readsOnlyStart = reader.program().equals("head");
    return errors
        .lines()
        .filter(line ->
            CLOSED_PIPE.matcher(line).find()
                || line.contains(localized)
                || (readsOnlyStart && FAILED_WRITE.matcher(line).find()))
        .count();
  }

  private static Failure failure(Stage stage, int at, int code) {
    boolean isNamed = stage.program().matches("[\\w./+-]+");
    return new Failure(
        code,
        "%s exited with %s before the end of the pipe; to tolerate that, write { %s || true; } | ..."
            .formatted(
                isNamed ? stage.program() : "command " + (at + 1),
                code,
                isNamed ? stage.program() + " ..." : "COMMAND"));
  }
}
