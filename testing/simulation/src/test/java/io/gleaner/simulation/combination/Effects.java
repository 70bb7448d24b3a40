package io.gleaner.simulation.combination;

import io.gleaner.coordinator.job.policy.JobParameters;
import io.gleaner.item.OutputFile;
import io.gleaner.ledger.ItemResult;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/** Decides whether the features of a draw have really shaped its run. */
record Effects(Observations seen, Coordinator.Ending end) {

  List<Feature> missing() {
    return seen.draw.features().stream().filter(it -> seen.draw.uses(it) && !isShown(it)).toList();
  }

  private boolean isShown(Feature feature) {
    return switch (feature) {
      case SIZES, SPECULATION, SERVICE_OUTAGE, SCALE, GROWING_LEASES, FAILOVER ->
          seen.effects.contains(feature);
      case MEMORY_DOUBLING ->
          anyAttempt(it -> it.exitedWith(0) && it.mebibytes > it.row.mebibytes());
      // The input has the highest ranks first.
      case SORTING ->
          seen.attempts.stream()
              .limit(5)
              .allMatch(it -> it.row.rank() < seen.items.rows().size() / 2);
      case RATE ->
          anyPair((one, next) ->
              Math.abs(next.token - one.token - LimitCheck.STEP_MICROS)
                  < LimitCheck.STEP_MICROS / 2);
      // Items share a grant only while a chunk takes under a second, which containers seldom allow.
      case CHUNKS ->
          seen.draw.has(Feature.CONTAINERS)
              || anyPair((one, other) -> one.token == other.token && !one.row.equals(other.row));
      case FOUND_ITEMS -> end.job().total() > end.job().mark();
      case CHECKPOINTS ->
          end.job().continuations() > 0 && anyAttempt(it -> it.foundCheckpoint && it.exitedWith(0));
      case OUTPUT_FILES -> anyResult(it -> !it.file().equals(OutputFile.NONE));
      case EXIT_RULES ->
          anyResult(it ->
              it.exitCode() == DrawnOptions.FAIL_INDEX_CODE
                  && it.attempt() < seen.draw.maxAttempts())
              && anyResult(it -> it.done() && seen.rowOf(it).kind() == Row.Kind.IGNORED);
      case BAD_HOST ->
          anyPair((one, other) ->
              seen.draw.isBad(one.host)
                  && one.failed()
                  && other.exitedWith(0)
                  && one.row.equals(other.row));
      case CONTAINERS -> !anyAttempt(it -> !it.inContainer);
      case REFRESH -> end.results().size() > seen.results.size();
      case MESSAGES -> JobParameters.takesMessages(end.job().spec());
      case CANCEL -> end.job().cancelled() > 0;
      // The workers know of no other queue.
      case RABBITMQ, REDIS_QUEUE -> end.job().done() > 0;
    };
  }

  private boolean anyAttempt(Predicate<Attempt> test) {
    return seen.attempts.stream().anyMatch(test);
  }

  private boolean anyPair(BiPredicate<Attempt, Attempt> test) {
    return anyAttempt(one -> anyAttempt(other -> test.test(one, other)));
  }

  private boolean anyResult(Predicate<ItemResult> test) {
    return end.results().stream().anyMatch(test);
  }
}
