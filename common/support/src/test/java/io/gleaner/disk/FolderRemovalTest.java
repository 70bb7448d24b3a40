package io.gleaner.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.notation.JobName;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FolderRemovalTest {
  @TempDir private Path jobs;
  private final Set<String> openFiles = new HashSet<>();
  private final FolderRemoval onNfs = new FolderRemoval(this::deleteLikeNfs);

  @Test
  void theCallersFilesAreClosedBeforeTheyAreDeletedButAfterTheNameIsFree() throws IOException {
    Path job = job("a");
    openFiles.add("lock");
    onNfs.remove(
        job,
        () -> {
          assertThat(job).doesNotExist();
          openFiles.clear();
        });
    assertThat(jobs).isEmptyDirectory();
  }

  @Test
  void aFileThatAnotherProcessHoldsOpenGoesWithALaterRemoval() throws IOException {
    openFiles.add("worker.log");
    onNfs.remove(job("a"), () -> {});
    assertThat(jobs.toFile().list()).hasSize(1).noneMatch(JobName::isValid);

    openFiles.clear();
    onNfs.remove(job("b"), () -> {});
    assertThat(jobs).isEmptyDirectory();
  }

  @Test
  void aNeighbourThatOnlyLooksLikeALeftoverStays() throws IOException {
    Path mine = job(".gleaner-removed-samples");

    onNfs.remove(job("a"), () -> {});

    assertThat(mine.resolve("lock")).exists();
  }

  @Test
  void otherErrorsAreNotHidden() throws IOException {
    FolderRemoval denied =
        new FolderRemoval(path -> {
          throw new AccessDeniedException(path.toString());
        });
    Path job = job("a");
    assertThatThrownBy(() -> denied.remove(job, () -> {}))
        .isInstanceOf(AccessDeniedException.class);
  }

  @Test
  void linksAreNotFollowed(@TempDir Path elsewhere) throws IOException {
    Path kept = Files.createFile(elsewhere.resolve("kept"));
    Path job = job("a");
    Files.createSymbolicLink(job.resolve("link"), elsewhere);
    onNfs.remove(job, () -> {});
    assertThat(kept).exists();
    assertThat(jobs).isEmptyDirectory();
  }

  private Path job(String name) throws IOException {
    Path job = jobs.resolve(name);
    Files.createFile(Files.createDirectories(job.resolve("logs")).resolve("worker.log"));
    Files.createFile(job.resolve("lock"));
    return job;
  }

  /** Renames an open file instead of deleting it, and refuses to delete the renamed one. */
  private void deleteLikeNfs(Path path) throws IOException {
    String name = String.valueOf(path.getFileName());
    if (openFiles.contains(name)) {
      Files.move(path, path.resolveSibling(".nfs" + name));
    } else if (openFiles.contains(name.replaceFirst("^\\.nfs", ""))) {
      throw new FileSystemException(name, null, "Device or resource busy");
    } else {
      Files.deleteIfExists(path);
    }
  }
}
