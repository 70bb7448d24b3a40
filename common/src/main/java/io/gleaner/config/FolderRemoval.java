package io.gleaner.config;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes folders in a way that also works on NFS. There, deleting an open file only renames it to
 * {@code .nfsXXXX}, and its folder cannot be removed until the file is closed. So the folder is
 * first renamed, which frees its name at once, and anything that cannot be deleted yet is left for
 * a later removal.
 */
public final class FolderRemoval {
  private static final Logger LOG = LoggerFactory.getLogger(FolderRemoval.class);

  /**
   * The name prefix of folders that are being removed. It cannot collide with a Job's folder,
   * because Job names never begin with a dot.
   */
  private static final String PREFIX = StateEntry.BEING_REMOVED.prefix();

  /** Deletes one file or empty folder. Tests replace it to imitate NFS. */
  @FunctionalInterface
  interface Deleter {
    void deleteIfExists(Path path) throws IOException;
  }

  private final Deleter deleter;

  FolderRemoval(Deleter deleter) {
    this.deleter = deleter;
  }

  /**
   * Deletes a file, or a folder with its contents, if it exists. Symbolic links are not followed.
   */
  public static void delete(Path path) throws IOException {
    new FolderRemoval(Files::deleteIfExists).deleteTree(path);
  }

  /**
   * Removes a folder with its contents, and also anything that earlier removals left in the same
   * parent folder.
   *
   * @param closeFiles runs after the folder has been renamed and before its files are deleted
   */
  void remove(Path folder, Runnable closeFiles) throws IOException {
    Path renamed = renameIfPossible(folder);
    closeFiles.run();
    deleteTree(renamed);
    try {
      for (Path leftover : list(folder.resolveSibling("."), PREFIX + "*")) {
        deleteTree(leftover);
      }
    } catch (IOException e) {
      LOG.debug("Cannot delete the leftovers of an earlier removal next to {}", folder, e);
    }
  }

  private static Path renameIfPossible(Path folder) {
    try {
      return Files.move(folder, folder.resolveSibling(PREFIX + UUID.randomUUID()));
    } catch (IOException e) {
      LOG.debug("{} cannot be renamed, so it is removed in place", folder, e);
      return folder;
    }
  }

  void deleteTree(Path path) throws IOException {
    if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
      for (Path entry : list(path, "*")) {
        deleteTree(entry);
      }
    }
    try {
      deleter.deleteIfExists(path);
    } catch (IOException e) {
      if (!(e instanceof DirectoryNotEmptyException) && !isOpenFileMarker(path)) {
        throw e;
      }
      LOG.debug("{} cannot be deleted until an open file is closed", path, e);
    }
  }

  private static boolean isOpenFileMarker(Path path) {
    String name = String.valueOf(path.getFileName());
    return name.startsWith(".nfs") || name.startsWith(".fuse_hidden");
  }

  private static List<Path> list(Path folder, String glob) throws IOException {
    List<Path> entries = new ArrayList<>();
    try (DirectoryStream<Path> stream = Files.newDirectoryStream(folder, glob)) {
      stream.forEach(entries::add);
    } catch (NoSuchFileException e) {
      // Another process has already removed the folder.
    } catch (DirectoryIteratorException e) {
      throw new IOException(e.getMessage(), e);
    }
    return entries;
  }
}
