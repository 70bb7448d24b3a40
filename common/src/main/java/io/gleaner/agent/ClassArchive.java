package io.gleaner.agent;

import java.nio.file.Path;

/**
 * Lets a worker start from the host's class data archive. While there is none, the worker lists the
 * classes that it loads, from which bootstrap.sh makes the archive for later runs.
 */
final class ClassArchive {
  private final Path list;

  ClassArchive(Path folder, String workerId) {
    this.list = folder.resolve(workerId + ".classes");
  }

  /** Returns the option for the worker's JVM. */
  String javaOption() {
    String archive = System.getProperty("gleaner.classArchive");
    return archive == null ? "-XX:DumpLoadedClassList=" + list : "-XX:SharedArchiveFile=" + archive;
  }

  /** Keeps the list of a worker that has completed its Job. Any other may have ended too early. */
  void workerExited(int exitCode) {
    if (exitCode != 0 || !list.toFile().renameTo(list.resolveSibling("worker.classes").toFile())) {
      boolean unused = list.toFile().delete();
    }
  }
}
