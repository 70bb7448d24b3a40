package io.gleaner.coordinator.job.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.results.output.OutputPlace;
import io.gleaner.notation.JobName;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.BitSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutputNotesTest {
  @Test
  void onlyTheFilesThatWereUsedLongestAgoAreForgotten(@TempDir Path path) throws IOException {
    JobFiles files = new JobFiles(new StateFolder(new JobName("n"), path), "uid");
    Path note = Files.write(path.resolve("earlier-note"), new byte[64]);
    for (int usedAt = 22; usedAt >= 0; usedAt--) {
      Files.setLastModifiedTime(note, FileTime.fromMillis(usedAt * 10_000L));
      String place = usedAt == 0 ? "terminal" : "file-" + usedAt;
      OutputPlace.carry(note, files.shown(place), shown -> new BitSet());
    }

    files.forgetOldOutputFiles();

    assertThat(files.outputPlaces()).hasSize(21).doesNotContain("file-1", "file-2");
  }
}
