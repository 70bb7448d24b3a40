package io.gleaner.coordinator.applied.redis;

import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.deser.DeserializationProblemHandler;
import com.fasterxml.jackson.databind.node.ObjectNode;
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
 * Converts the objects that release 0.1.0-SNAPSHOT (2026-11-28) stored to the current format.
 *
 * <p>Objects of both formats can be read, but that release's coordinator cannot read the current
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
    return storedTexts
        .get()
        .filter(text -> isOld(text.split(" ", 3)[2]))
        .map(StoredJson::object)
        .toList();
  }

  /** Returns an object's JSON in the current format, without changing what is stored. */
  static String inCurrentFormat(String json) {
    if (!isOld(json)) {
      return json;
    }
    ObjectNode object = StoredJson.read(json, ObjectNode.class);
    for (String field : List.of("manifest", "status")) {
      object.set(field, StoredJson.read(object.path(field).asText(), ObjectNode.class));
    }
    return object.toString();
  }

  /** The old format has the manifest and the status as strings. */
  private static boolean isOld(String json) {
    return json.contains("\"manifest\":\"")
        && StoredJson.read(json, ObjectNode.class).path("manifest").isTextual();
  }

  /**
   * Accepts the Java names of enum constants, because release 0.1.0-SNAPSHOT (2026-11-28) stored
   * {@code CRON_JOB} where later releases store {@code CronJob}.
   */
  static final class ConstantNames extends DeserializationProblemHandler {
    @Override
    public Object handleWeirdStringValue(
        DeserializationContext context, Class<?> type, String text, String problem) {
      Object[] constants = type.isEnum() ? type.getEnumConstants() : new Object[0];
      return Stream.of(constants)
          .filter(constant -> ((Enum<?>) constant).name().equals(text))
          .findFirst()
          .orElse(NOT_HANDLED);
    }
  }
}
