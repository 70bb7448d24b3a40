package io.gleaner.coordinator.applied.redis;

import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.coordinator.applied.objects.WorkerStore;
import io.gleaner.coordinator.applied.objects.WorkerStore.LeadReply;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.failure.GleanerException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Converts the objects that release c732534 stored to the current format.
 *
 * <p>{@link StoredJson} reads both formats, but that release's coordinator cannot read the current
 * one. So objects are converted only while this process is the leader, and before anything else is
 * written. It follows that a leader that renews its leadership while old objects remain must be an
 * old coordinator.
 */
final class ObjectUpgrade {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private final WorkerStore store;
  private final Supplier<Stream<String>> storedTexts;
  private final Consumer<StoredObject> rewrite;
  private volatile boolean done;

  /**
   * Prepares the upgrade of a store.
   *
   * @param storedTexts supplies the raw stored text of every object
   * @param rewrite replaces an object, unless it has changed since it was read
   */
  ObjectUpgrade(
      WorkerStore store, Supplier<Stream<String>> storedTexts, Consumer<StoredObject> rewrite) {
    this.store = store;
    this.storedTexts = storedTexts;
    this.rewrite = rewrite;
  }

  /** Converts the objects that are in the old format. The caller must be the leader. */
  void whileLeading() {
    if (!done) {
      oldObjects().forEach(rewrite);
      done = true;
    }
  }

  /**
   * Briefly becomes the leader to convert the objects that are in the old format, if there are any.
   *
   * @throws GleanerException a configuration error, if an old coordinator is the leader
   */
  void beforeWriting() {
    String holder = "an upgrade (" + UUID.randomUUID() + ")";
    long leadLeft = Long.MAX_VALUE;
    while (!done && !oldObjects().isEmpty()) {
      LeadReply reply = store.lead(holder, WorkerStore.LEAD_TIME);
      if (reply instanceof LeadReply.Leading leading) {
        whileLeading();
        store.stepDown(leading.token());
      } else if (reply instanceof LeadReply.LedBy other) {
        // A killed coordinator never renews its leadership, and a new one converts the objects
        // before it renews. So a renewal while old objects remain reveals a running old
        // coordinator.
        if (other.waitMillis() > leadLeft && !oldObjects().isEmpty()) {
          throw GleanerException.configuration(
              ("The applied objects are still in use by an older version of Gleaner: its coordinator is"
                      + " %s. Nothing was changed. Stop it, start gleaner coordinator of this version,"
                      + " and try again. See docs/reference/compatibility.md.")
                  .formatted(other.holder()));
        }
        leadLeft = other.waitMillis();
        new StopSignal().goOnOrThrow(POLL_INTERVAL);
      }
    }
    done = true;
  }

  private List<StoredObject> oldObjects() {
    return storedTexts.get().filter(StoredJson::isOldObject).map(StoredJson::object).toList();
  }
}
