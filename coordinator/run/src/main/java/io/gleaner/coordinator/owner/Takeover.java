package io.gleaner.coordinator.owner;

import io.gleaner.disk.BulkFile;
import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.FileErrors;
import io.gleaner.disk.OwnPath;
import io.gleaner.statefolder.StateEntry;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Puts the files of a state folder out of the reach of a replaced owner, which may wake at any
 * time. Each file that it may have open is replaced with a copy of the same name, and so is the
 * working folder of its Redis. What they write later goes to deleted files.
 *
 * <p>Every step can be repeated after a crash, and fails if this process is replaced in its turn.
 */
record Takeover(Generation successor) {

  void run() {
    StateFolder folder = successor.folder();
    try {
      DiskSpace.insist(folder.path(), this::replaceFiles);
      // The locks of another node's workers prove nothing here, so their leases must expire.
      for (String name : folder.names(it -> it.is(StateEntry.Fate.REMOVED_ON_TAKEOVER))) {
        successor.fenced(name).delete();
      }
      BulkFile.syncFolder(folder.path());
      successor.completeTakeover();
    } catch (IOException e) {
      folder.requireNotReplaced();
      throw FileErrors.writing(folder.path(), e);
    }
  }

  private Path replaceFiles() throws IOException {
    StateFolder folder = successor.folder();
    new RedisData(folder).replaceWithCopy(successor);
    OwnPath draft = successor.inWorkspace("copy");
    for (String name : folder.names(it -> it.is(StateEntry.Fate.COPIED_ON_TAKEOVER))) {
      Path file = folder.file(name);
      if (Files.isRegularFile(file)) {
        DurableCopy.ofFile(file, draft);
        draft.moveTo(folder.own().child(name));
      }
    }
    return folder.path();
  }
}
