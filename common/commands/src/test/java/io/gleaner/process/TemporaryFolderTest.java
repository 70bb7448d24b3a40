package io.gleaner.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TemporaryFolderTest {
  @Test
  void onlyAFolderThatAContainerCanMountIsUsed(@TempDir Path folder) throws IOException {
    Path awkward = Files.createDirectory(folder.resolve("a,b"));

    assertThat(TemporaryFolder.chosenIn(Map.of("TMPDIR", folder + "/")))
        .contains(folder.toRealPath());
    for (String unusable : List.of("", ".", folder + "/missing", awkward.toString())) {
      assertThat(TemporaryFolder.chosenIn(Map.of("TMPDIR", unusable))).as(unusable).isEmpty();
    }
  }
}
