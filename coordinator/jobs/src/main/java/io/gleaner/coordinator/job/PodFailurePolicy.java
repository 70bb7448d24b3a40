package io.gleaner.coordinator.job;

import io.gleaner.coordinator.job.ObservedWorker.PodCondition;
import io.gleaner.coordinator.job.ObservedWorker.WorkerPhase.ContainerExit;
import io.gleaner.coordinator.job.ObservedWorker.WorkerPhase.Failed;
import io.gleaner.failure.ExitCode;
import io.gleaner.item.KubernetesWord;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the failure of a worker means to its Job. Kubernetes: {@code spec.podFailurePolicy}.
 *
 * @param rules the first one that matches decides; if none does, the failure counts as usual
 */
public record PodFailurePolicy(List<Rule> rules) {
  /**
   * What the exit codes of Gleaner's own workers mean: no new start would help after wrong usage or
   * a failed Job; a worker that stopped gracefully or was disrupted is replaced and not counted.
   */
  public static final PodFailurePolicy OF_WORKERS =
      new PodFailurePolicy(
          List.of(
              Rule.exitCodes(
                  Action.FAIL_JOB, Operator.IN, ExitCode.USAGE.code(), ExitCode.JOB_FAILED.code()),
              Rule.exitCodes(Action.IGNORE, Operator.IN, ExitCode.STOPPED.code()),
              Rule.condition(Action.IGNORE, PodCondition.DISRUPTION_TARGET)));

  /** What a worker's end leads to, and the sentence that says what matched. */
  record Match(Action action, String message) {}

  /** What a worker's end matches; nothing as long as nobody knows how it ended, or that it has. */
  Optional<Match> match(ObservedWorker worker) {
    for (int i = 0; i < rules.size() && worker.phase() instanceof Failed failed; i++) {
      Action action = rules.get(i).action();
      Optional<String> what = rules.get(i).matched(worker.id(), failed);
      if (what.isPresent()) {
        String message = "%s matching %s rule at index %s".formatted(what.get(), action.text(), i);
        return Optional.of(new Match(action, message));
      }
    }
    return Optional.empty();
  }

  /** What a matching failure leads to. */
  public enum Action implements KubernetesWord {
    /** It counts for nothing but the delay before the replacement. */
    IGNORE,
    FAIL_JOB,
    /** The worker's index fails at once; needs backoffLimitPerIndex. */
    FAIL_INDEX,
    COUNT
  }

  /** Whether the listed exit codes are meant, or all others. */
  public enum Operator implements KubernetesWord {
    IN,
    NOT_IN
  }

  /** One rule: about exit codes, else null, or about conditions, else empty. */
  public record Rule(
      Action action, @Nullable OnExitCodes onExitCodes, List<PodCondition> onPodConditions) {
    public Rule {
      onPodConditions = onPodConditions == null ? List.of() : onPodConditions;
    }

    /** A rule about the exit codes of any container. */
    public static Rule exitCodes(Action action, Operator operator, Integer... values) {
      return new Rule(action, new OnExitCodes(null, operator, List.of(values)), List.of());
    }

    public static Rule condition(Action action, PodCondition pattern) {
      return new Rule(action, null, List.of(pattern));
    }

    private Optional<String> matched(String id, Failed failed) {
      String exited = "Container %s of worker %s failed with exit code %s";
      Stream<String> exits =
          failed.exits().stream()
              .filter(exit -> onExitCodes != null && onExitCodes.matches(exit))
              .map(exit -> exited.formatted(exit.container(), id, exit.code()));
      Stream<String> conditions =
          failed.conditions().stream()
              .filter(onPodConditions::contains)
              .map(condition -> "Worker %s has condition %s".formatted(id, condition.type()));
      return Stream.concat(exits, conditions).findFirst();
    }
  }

  /** Which exit codes a rule is about: a container's, or any's if it is null. 0 never matches. */
  public record OnExitCodes(
      @Nullable String containerName, Operator operator, List<Integer> values) {
    boolean matches(ContainerExit exit) {
      return exit.code() != 0
          && (containerName == null || containerName.equals(exit.container()))
          && values.contains(exit.code()) == (operator == Operator.IN);
    }
  }
}
