package io.gleaner.worker.handler.container;

import io.gleaner.container.Engine;

/**
 * What a {@link ContainerTrial} has learned about an engine and an image.
 *
 * @param visible whether the containers' processes are in this system's /proc
 * @param shell the best shell in the image
 */
record TrialFindings(boolean visible, String shell, PrivateFolders privateFolders, ImageHome home) {
  /** Returns what the trial container itself assumes. */
  static TrialFindings before(Engine engine) {
    return new TrialFindings(engine.usesFiles(), "/bin/sh", PrivateFolders.NONE, ImageHome.NONE);
  }
}
