package io.gleaner.coordinator.applied.client;

import io.gleaner.coordinator.applied.manifest.Manifest;
import io.gleaner.coordinator.applied.objects.Namespace;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.applied.objects.ObjectStore;
import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.failure.GleanerException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Prevents a manifest from changing or selecting an object of the same name in another namespace.
 */
public final class NamespaceRules {
  private static final String ADVICE =
      "Gleaner keeps only one object of each kind and name, so rename one of them, or give each namespace a coordinator with its own XDG_STATE_HOME or Redis.";

  private NamespaceRules() {}

  /** Throws if two of the manifests have the same kind and name in different namespaces. */
  static void requireNoClash(List<Manifest> manifests) {
    Map<ObjectKey, Namespace> seen = new HashMap<>();
    for (Manifest manifest : manifests) {
      Namespace namespace = manifest.namespace();
      Namespace first = namespace.isNamed() ? seen.putIfAbsent(manifest.key(), namespace) : null;
      if (first != null && first.differsFrom(namespace)) {
        throw GleanerException.permanent(
            "%s is given for both namespace %s and namespace %s. %s"
                .formatted(manifest.key(), first, namespace, ADVICE));
      }
    }
  }

  /** Throws if the stored object of the manifest's name belongs to another namespace. */
  static void requireNoClash(StoredObject existing, Manifest manifest) {
    if (existing.namespace().differsFrom(manifest.namespace())) {
      throw GleanerException.permanent(
          "%s cannot be created in namespace %s, because it exists in namespace %s. %s"
              .formatted(manifest.key(), manifest.namespace(), existing.namespace(), ADVICE));
    }
  }

  /**
   * Returns a warning if only the stored object or only the manifest names a namespace. Gleaner
   * then cannot tell whether a cluster would treat them as the same object.
   */
  static Optional<String> warningForUpdate(StoredObject existing, Manifest manifest) {
    if (existing.namespace().equals(manifest.namespace())) {
      return Optional.empty();
    }
    return Optional.of(
        existing.namespace().isNamed()
            ? "the manifest of %s names no namespace, so it updates the object in namespace %s."
                .formatted(manifest.key(), existing.namespace())
            : "%s was stored without a namespace, and now belongs to namespace %s."
                .formatted(manifest.key(), manifest.namespace()));
  }

  /**
   * Returns the keys by which the manifests select stored objects. A manifest whose name is taken
   * in another namespace has no object.
   *
   * @param ignoreNotFound whether to leave out such a manifest instead of throwing NotFound
   */
  public static List<ObjectKey> keys(
      List<Manifest> manifests, ObjectStore store, boolean ignoreNotFound) {
    List<ObjectKey> keys = new ArrayList<>();
    for (Manifest manifest : manifests) {
      Optional<Namespace> other =
          store
              .get(manifest.key())
              .map(StoredObject::namespace)
              .filter(manifest.namespace()::differsFrom);
      if (other.isEmpty()) {
        keys.add(manifest.key());
      } else if (!ignoreNotFound) {
        throw GleanerException.permanent(
            "%s in namespace %s. The object of that name belongs to namespace %s."
                .formatted(
                    ObjectNames.notFound(manifest.key()).getMessage(),
                    manifest.namespace(),
                    other.get()));
      }
    }
    return keys;
  }
}
