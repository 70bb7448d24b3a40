package io.gleaner.config;

/** What the agent of an SSH host and its workers agree on about their scratch folders. */
public final class ScratchLayout {
  /**
   * The property by which a worker learns that it runs in a scratch folder, and where to keep files
   * that its items leave there.
   */
  public static final String LEFT_FILES_PROPERTY = "gleaner.leftFiles";

  /** The highest number that names a worker's folder. A worker has at least one slot. */
  public static final int MAX_WORKERS = 1000;

  private ScratchLayout() {}
}
