package io.gleaner.coordinator.applied.objects;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * The namespace that a manifest names. All objects share one set of names, so a namespace only
 * keeps objects from being mistaken for each other.
 *
 * @param name the namespace, or an empty string if the manifest names none
 */
public record Namespace(String name) {
  /** Returns the namespace in a manifest's metadata. */
  public static Namespace of(JsonNode manifest) {
    return new Namespace(manifest.at("/metadata/namespace").asText(""));
  }

  public boolean isNamed() {
    return !name.isEmpty();
  }

  /**
   * Returns true if both namespaces are named, and differ. A manifest without a namespace matches
   * any, because kubectl would take its namespace from the context or from {@code -n}.
   */
  public boolean differsFrom(Namespace other) {
    return isNamed() && other.isNamed() && !equals(other);
  }

  @Override
  public String toString() {
    return name;
  }
}
