package io.gleaner.faults.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UserFilesTest {
  @TempDir private Path folder;

  @Test
  void aDeletedAndAChangedFileAreSeen() throws IOException {
    UserFiles files = UserFiles.plant(folder, "job");
    assertThat(files.harmed()).isEmpty();

    Files.delete(folder.resolve("files/.gleaner.job.notes"));
    Files.writeString(folder.resolve("results.tmp"), "other");

    assertThat(files.harmed()).containsExactly("files/.gleaner.job.notes", "results.tmp");
  }

  @Test
  void theUsersFilesAreNotTakenForOutputs() throws IOException {
    UserFiles files = UserFiles.plant(folder, "job");
    Files.writeString(folder.resolve("files/1"), "output");

    assertThat(files.otherOutputs()).isEqualTo(Map.of("1", "output"));
  }
}
