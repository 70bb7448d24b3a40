package io.gleaner.coordinator.owner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.notation.JobName;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class StateLockTest {
  /** The system gives up a file's lock when its process closes any handle of it. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void a_second_try_in_the_same_process_is_refused_and_the_lock_stays(@TempDir Path path)
      throws IOException {
    StateFolder folder = new StateFolder(new JobName("job"), path);
    try (StateLock lock = StateLock.take(folder)) {
      assertThatThrownBy(() -> StateLock.take(folder)).isInstanceOf(FolderInUseException.class);
      assertThat(isLocked(path.resolve("lock"))).isTrue();
    }
    assertThat(isLocked(path.resolve("lock"))).isFalse();
    StateLock.take(folder).close();
  }

  private static boolean isLocked(Path file) throws IOException {
    String inode = ":" + Files.getAttribute(file, "unix:ino") + " ";
    return Files.readString(Path.of("/proc/locks")).contains(inode);
  }
}
