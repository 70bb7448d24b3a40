package io.gleaner.container;

import java.util.Locale;

/** A program that runs containers. The constants are in the order of preference. */
public enum Engine {
  APPTAINER,
  SINGULARITY,
  PODMAN,
  DOCKER;

  /** Returns the name of the program. */
  public String command() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns whether images are SIF files, and the engine keeps no list of containers. */
  public boolean usesFiles() {
    return this == APPTAINER || this == SINGULARITY;
  }
}
