package io.gleaner.worker.handler.exec;

import io.gleaner.item.Bytes;
import io.gleaner.report.ReleasedTexts;
import io.gleaner.settings.WarnSignal;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.output.Outputs;
import io.gleaner.worker.handler.posix.Environment;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The settings that control how a handler runs items.
 *
 * @param worker the worker's id, which commands receive as GLEANER_WORKER
 * @param timeout the time limit for one item, or null for no limit
 * @param grace the time between SIGTERM and SIGKILL, or how long Java code may continue after an
 *     interrupt
 * @param outputs turns what attempts produce into results
 * @param secrets the names of environment variables to hide from commands
 * @param linger how long a command's background processes may continue after it has exited
 * @param warning the signal that comes before an attempt is stopped, or null for none
 */
public record ExecSettings(
    String worker,
    @Nullable Duration timeout,
    Duration grace,
    Outputs outputs,
    Set<String> secrets,
    Duration linger,
    @Nullable WarnSignal warning) {
  private static final int MILLI_DIGITS = 3;
  private static final String JOB = "GLEANER_JOB";
  private static final String INDEX = "GLEANER_ITEM_INDEX";
  private static final String ATTEMPT = "GLEANER_ATTEMPT";
  private static final String TOKEN = "GLEANER_FENCING_TOKEN";
  private static final String OUTPUT = "GLEANER_OUTPUT";
  private static final String WORKER = "GLEANER_WORKER";
  private static final String SLOT = "GLEANER_SLOT";
  private static final String MORE = "GLEANER_MORE";
  private static final String CHECKPOINT = "GLEANER_CHECKPOINT";

  /** Copies the set of secrets and rejects negative limits. */
  public ExecSettings {
    secrets = Set.copyOf(secrets);
    if (grace.isNegative() || (timeout != null && timeout.isNegative())) {
      throw new IllegalArgumentException("grace and timeout must not be negative");
    }
  }

  /**
   * Creates settings under which a command's background processes are stopped as soon as it exits,
   * and every output is inside its result.
   */
  public ExecSettings(
      String worker,
      @Nullable Duration timeout,
      Duration grace,
      int maxResult,
      Set<String> secrets) {
    this(worker, timeout, grace, Outputs.inline(maxResult), secrets, Duration.ZERO, null);
  }

  /**
   * Returns the environment that programs inherit. It omits the secrets, and the per-item variables
   * that this process may have inherited from an outer Gleaner run.
   */
  Environment environment() {
    Set<String> hidden = new HashSet<>(secrets);
    hidden.addAll(List.of(JOB, INDEX, ATTEMPT, TOKEN, WORKER, SLOT, MORE, OUTPUT, CHECKPOINT));
    hidden.addAll(List.of(ItemVariables.CPUS, ItemVariables.MEMORY));
    return Environment.ofThisProcess().filter(name -> !hidden.contains(name));
  }

  /**
   * Returns the variables to set for a stream handler. They describe no item, because the program
   * handles many.
   */
  List<Bytes> variables(String job) {
    return List.of(variable(JOB, job), variable(WORKER, worker));
  }

  /**
   * Returns the variables that describe an attempt to its command, including the paths of the files
   * for found items and for --output.
   */
  List<Bytes> variables(Assignment assignment, String more, @Nullable Bytes output) {
    List<Bytes> variables =
        new ArrayList<>(
            List.of(
                variable(JOB, assignment.job()),
                variable(INDEX, Long.toString(assignment.index())),
                variable(ATTEMPT, Integer.toString(assignment.attempt())),
                variable(TOKEN, Long.toString(assignment.token())),
                variable(WORKER, worker),
                variable(SLOT, Integer.toString(assignment.slot())),
                variable(MORE, more)));
    if (output != null) {
      variables.add(Bytes.latin1(OUTPUT + "=" + output.latin1()));
    }
    if (assignment.checkpoint() != null) {
      variables.add(variable(CHECKPOINT, assignment.checkpoint().toString()));
    }
    return variables;
  }

  private static Bytes variable(String name, String value) {
    return Bytes.utf8(name + "=" + value);
  }

  /** Returns these settings with the item's own time limit, if it has one. */
  public ExecSettings forItem(Assignment assignment) {
    return assignment.limits() == null
        ? this
        : new ExecSettings(
            worker, assignment.limits().timeout(), grace, outputs, secrets, linger, warning);
  }

  /** Returns the failure reason for an item that exceeds its {@link #timeout}. */
  public String timedOut() {
    BigDecimal seconds =
        BigDecimal.valueOf(Objects.requireNonNull(timeout).toMillis(), MILLI_DIGITS);
    return ReleasedTexts.TIMED_OUT + " after " + seconds.stripTrailingZeros().toPlainString() + "s";
  }

  /** Returns how long an item runs before it is warned of its timeout, or null if it never is. */
  public @Nullable Duration untilWarning() {
    return timeout == null || warning == null ? null : timeout.minus(warning.lead());
  }
}
