package io.gleaner.agent;

import io.gleaner.disk.DraftFile;
import io.gleaner.disk.OwnPath;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Lets a worker start from the host's class data archive. While there is none, the worker lists the
 * classes that it loads, from which bootstrap.sh makes the archive for later runs.
 */
final class ClassArchive {
  private final OwnPath list;

  ClassArchive(Path folder, String workerId) {
    this.list = OwnPath.ifNamedAfter(folder.resolve(workerId + ".classes"), workerId).orElseThrow();
  }

  /** Returns the option for the worker's JVM. */
  String javaOption() {
    String archive = System.getProperty("gleaner.classArchive");
    return archive == null
        ? "-XX:DumpLoadedClassList=" + list.path()
        : "-XX:SharedArchiveFile=" + archive;
  }

  /** Keeps the list of a worker that has completed its Job. Any other may have ended too early. */
  void workerExited(int exitCode) {
    try (DraftFile draft = new DraftFile(list, list.path().resolveSibling("worker.classes"))) {
      if (exitCode == 0) {
        draft.commit();
      }
    } catch (IOException e) {
      // A worker that has started from the archive leaves no list.
    }
  }
}
