package io.gleaner.coordinator.applied.client;

import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.applied.objects.ObjectStore;
import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.failure.GleanerException;
import java.util.List;
import java.util.stream.Stream;

/**
 * Parses the kinds and names of objects on a command line as kubectl does. Invalid ones cause a
 * configuration error.
 */
public final class ObjectNames {
  private ObjectNames() {}

  /** Parses one kind, a comma-separated list of kinds, or {@code all}. */
  public static List<Kind> kinds(String words) {
    if (words.equals("all")) {
      return List.of(Kind.CRON_JOB, Kind.JOB, Kind.WORK_QUEUE_JOB, Kind.WORKER);
    }
    return Stream.of(words.split(",", -1)).map(ObjectNames::kind).toList();
  }

  private static Kind kind(String word) {
    String none =
        "There is no type '%s': jobs, cronjobs, workqueuejobs, workers (pods), configmaps and secrets are known.";
    return Kind.named(word).orElseThrow(() -> GleanerException.configuration(none.formatted(word)));
  }

  /**
   * Parses arguments of the form {@code job/pi cronjob/hello}, or one kind followed by names, as in
   * {@code job first second}.
   */
  public static List<ObjectKey> keys(List<String> words) {
    GleanerException.refuseIf(words.isEmpty(), "Name an object, as in job/pi.");
    String first = words.get(0);
    if (first.contains("/")) {
      return words.stream().map(ObjectNames::key).toList();
    }
    GleanerException.refuseIf(
        first.contains(",") || first.equals("all"), "Name one type, not '%s'.".formatted(first));
    Kind kind = kind(first);
    GleanerException.refuseIf(
        words.size() == 1, "Which %s? Give its name too, as in %s pi.".formatted(first, first));
    return words.stream().skip(1).map(name -> new ObjectKey(kind, name)).toList();
  }

  private static ObjectKey key(String word) {
    String[] parts = word.split("/", -1);
    GleanerException.refuseIf(
        parts.length != 2 || parts[1].isEmpty(),
        "'%s' names nothing: write a type and a name, as in job/pi.".formatted(word));
    return new ObjectKey(kind(parts[0]), parts[1]);
  }

  /**
   * Parses arguments as {@link #keys} does, but rejects workers, because users cannot change them.
   */
  public static List<ObjectKey> applied(List<String> words) {
    List<ObjectKey> keys = keys(words);
    for (ObjectKey key : keys) {
      GleanerException.refuseIf(
          key.kind() == Kind.WORKER,
          "A worker cannot be changed: change its Job (%s).".formatted(key));
    }
    return keys;
  }

  /** Returns the object with this key, or throws a permanent error if it does not exist. */
  public static StoredObject object(ObjectStore store, ObjectKey key) {
    return store.get(key).orElseThrow(() -> notFound(key));
  }

  /** Returns kubectl's NotFound error for this key. */
  public static GleanerException notFound(ObjectKey key) {
    return GleanerException.permanent(
        "Error from server (NotFound): %s \"%s\" not found"
            .formatted(key.kind().inGroup(key.kind().plural()), key.name()));
  }
}
