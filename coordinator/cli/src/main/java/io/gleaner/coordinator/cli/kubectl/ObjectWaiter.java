package io.gleaner.coordinator.cli.kubectl;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.gleaner.coordinator.applied.client.ObjectNames;
import io.gleaner.coordinator.applied.client.WaitCondition;
import io.gleaner.coordinator.applied.client.WaitCondition.Condition;
import io.gleaner.coordinator.applied.client.WaitCondition.Existence;
import io.gleaner.coordinator.applied.display.ObjectJson;
import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.applied.objects.RetryRequest;
import io.gleaner.coordinator.control.ControlPlane;
import io.gleaner.failure.GleanerException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Waits for applied objects and their workers, and gives up early if the wait is hopeless. */
record ObjectWaiter(ControlPlane plane, WaitCondition condition, Duration timeout) {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final Condition COMPLETE = new Condition("complete", "true");
  private static final Condition FAILED = new Condition("failed", "true");

  /**
   * Scripts start one wait for "complete" and one for "failed", and take the exit code of whichever
   * ends first. For a complete Job that has to be the first, so the second lingers for this long.
   */
  private static final Duration LINGER = Duration.ofSeconds(5);

  /** Waits for each object in turn, each for up to the timeout, and reports those that are done. */
  void awaitAll(List<ObjectKey> keys, Consumer<ObjectKey> done) {
    for (int i = 0; i < keys.size(); i++) {
      List<ObjectKey> remaining = keys.subList(i, keys.size());
      ObjectKey key = keys.get(i);
      if (!poll(() -> check(key, remaining), timeout)) {
        throw GleanerException.permanent(
            "timed out waiting for the condition on %s/%s%s"
                .formatted(key.kind().plural(), key.name(), obstacle(key)));
      }
      done.accept(key);
    }
  }

  /** Tests after each change of the store, and returns false if the time runs out. */
  boolean poll(BooleanSupplier test, Duration limit) {
    long end = System.nanoTime() + limit.toNanos();
    long version = 0;
    while (!test.getAsBoolean()) {
      Duration left = Duration.ofNanos(end - System.nanoTime());
      if (left.isNegative()) {
        return false;
      }
      version = plane.objects().awaitChange(version, Collections.min(List.of(left, POLL_INTERVAL)));
    }
    return true;
  }

  private boolean check(ObjectKey key, List<ObjectKey> remaining) {
    JsonNode object = read(key);
    if (object.isMissingNode() && !(condition instanceof Existence)) {
      throw ObjectNames.notFound(key);
    }
    if (condition.isMet(object)) {
      return true;
    }
    if (condition.equals(COMPLETE)) {
      remaining.forEach(this::requireNotFailed);
    }
    if (condition.equals(FAILED) && COMPLETE.isMet(object)) {
      poll(() -> false, Collections.min(List.of(LINGER, timeout)));
      throw GleanerException.permanent(key + " is complete, so it will never fail.");
    }
    return false;
  }

  private void requireNotFailed(ObjectKey key) {
    JsonNode object = read(key);
    Optional<JsonNode> failure = FAILED.find(object);
    if (failure.isPresent() && !isAboutToBeRetried(object)) {
      throw GleanerException.permanent(
          "%s has failed (%s: %s). To see its output, run: gleaner logs %s"
              .formatted(
                  key,
                  failure.get().path("reason").asText(),
                  failure.get().path("message").asText(),
                  key));
    }
  }

  private static boolean isAboutToBeRetried(JsonNode object) {
    JsonNode request = object.at("/metadata/annotations").path(RetryRequest.ANNOTATION);
    return request.isTextual()
        && !RetryRequest.parse(request.asText()).isAnswered(object.at("/status/retried"));
  }

  private JsonNode read(ObjectKey key) {
    Optional<? extends JsonNode> found =
        key.kind() == Kind.WORKER
            ? ObjectSelection.of(List.of(key)).readIfThere(plane, Kind.WORKER).json().stream()
                .findFirst()
            : plane.objects().get(key).map(ObjectJson::of);
    return found.isPresent() ? found.get() : MissingNode.getInstance();
  }

  /** Explains a timeout if a worker is waiting for a ConfigMap or a Secret. */
  private String obstacle(ObjectKey key) {
    return plane.workers().workers().stream()
        .filter(worker ->
            worker.owner().key().equals(key)
                || key.equals(new ObjectKey(Kind.WORKER, worker.name())))
        .filter(worker -> worker.configError() != null)
        .map(worker ->
            ": worker %s is waiting to start: %s".formatted(worker.name(), worker.configError()))
        .findFirst()
        .orElse("");
  }
}
