package io.gleaner.coordinator.control.redis;

import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.control.StoredObject;
import io.gleaner.coordinator.control.WorkerStore;
import io.gleaner.coordinator.control.WorkerStore.LeadReply;
import io.gleaner.failure.GleanerException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Rewrites the objects that release c732534 stored. {@link StoredJson} can read them at any time,
 * but that release's coordinator cannot read what this version writes. So they are rewritten only
 * while holding the coordinators' lead, and before anything else is written. Whoever renews the
 * lead while an object is still in the old format must therefore be an old coordinator.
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
   * @param storedTexts reads all objects as they are stored
   * @param rewrite replaces an object, unless it has changed since it was read
   */
  ObjectUpgrade(
      WorkerStore store, Supplier<Stream<String>> storedTexts, Consumer<StoredObject> rewrite) {
    this.store = store;
    this.storedTexts = storedTexts;
    this.rewrite = rewrite;
  }

  /** Rewrites the old objects. The caller holds the lead. */
  void whileLeading() {
    if (!done) {
      oldObjects().forEach(rewrite);
      done = true;
    }
  }

  /**
   * Takes the lead for a moment to rewrite the old objects, if there are any.
   *
   * @throws GleanerException configuration, if an old coordinator has the lead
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
        // A killed coordinator's lead runs out, and a new one rewrites before it renews its lead.
        if (other.waitMillis() > leadLeft && !oldObjects().isEmpty()) {
          throw GleanerException.configuration(
              ("The applied objects are still in use by an older version of Gleaner: its coordinator is"
                      + " %s. Nothing was changed. Stop it, start gleaner coordinator of this version,"
                      + " and try again. See docs/compatibility.md.")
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
