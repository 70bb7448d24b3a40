package io.gleaner.coordinator.owner;

import io.gleaner.disk.BulkFile;
import io.gleaner.disk.FileErrors;
import io.gleaner.disk.OwnPath;
import io.gleaner.statefolder.StateEntry;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/** The working folder of a Job's embedded Redis, which passes from one owner to the next. */
public record RedisData(StateFolder folder) {
  /** The name of the working folder in the state folder. */
  public static final String NAME = StateEntry.REDIS.fileName();

  /** The name that the working folder has for a moment, while it is replaced with its copy. */
  private static final String REPLACED = StateEntry.REDIS_REPLACED.fileName();

  private static final String COPY_MARK = "copied";

  public boolean exists() {
    return Files.isDirectory(path());
  }

  /** Copies the data into another state folder, even while a Redis is writing it. */
  public void copyTo(StateFolder other) {
    try {
      copy(other.own().child(NAME));
    } catch (IOException e) {
      throw FileErrors.writing(other.file(NAME), e);
    }
  }

  /** Returns whether the data was copied from a Redis that may still be serving its workers. */
  public boolean isFreshCopy() {
    return Files.exists(path().resolve(COPY_MARK));
  }

  /** Records that a Redis has run on the data and has been stopped. */
  public void markUsed() {
    folder.delete(NAME + "/" + COPY_MARK);
  }

  /** Redis opens its data by relative paths, so one that is running stays in the removed folder. */
  void replaceWithCopy(Generation successor) throws IOException {
    if (!exists()) {
      return;
    }
    OwnPath working = folder.own().child(NAME);
    OwnPath draft = successor.inWorkspace(NAME);
    OwnPath replaced = successor.fenced(REPLACED);
    copy(draft);
    if (Files.exists(working.path())) {
      discard(replaced, successor);
      working.moveTo(replaced);
    }
    draft.moveTo(working);
    BulkFile.syncFolder(folder.path());
    discard(replaced, successor);
  }

  /** Moves the folder away first, because NFS may keep open files in it. */
  private static void discard(OwnPath replaced, Generation successor) throws IOException {
    if (Files.exists(replaced.path())) {
      OwnPath away = successor.inWorkspace(UUID.randomUUID().toString());
      replaced.moveTo(away);
      away.delete();
    }
  }

  private void copy(OwnPath to) throws IOException {
    DurableCopy.ofFolder(path(), to);
    Files.writeString(to.path().resolve(COPY_MARK), "");
  }

  private Path path() {
    return folder.file(Files.exists(folder.file(NAME)) ? NAME : REPLACED);
  }
}
