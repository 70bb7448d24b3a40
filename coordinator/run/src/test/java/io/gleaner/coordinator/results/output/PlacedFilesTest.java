package io.gleaner.coordinator.results.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.results.output.PlacedFiles.Placed;
import io.gleaner.coordinator.results.output.PlacedFiles.Placement;
import io.gleaner.disk.TreeVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PlacedFilesTest {
  @TempDir private Path folder;

  @Test
  void theLatestPlacementOfAnOutputCountsUnderAllItsNames() throws IOException {
    Files.createSymbolicLink(folder.resolve("link"), Files.createDirectory(folder.resolve("real")));
    open().add(placement(10, "real/a +%"));
    Placement latest = placement(11, "link/a +%");
    open().add(latest);

    assertThat(open().versionOf(folder.resolve("real/../real/a +%"))).isEqualTo(11);
    assertThat(open().latest(folder.resolve("real/a +%"))).contains(latest);
  }

  @Test
  void theRecordIsRewrittenOnlyAfterManyOfItsLinesWereReplaced() throws IOException {
    PlacedFiles first = withManyOutputs();
    first.add(placement(11, "0"));
    open().load();
    assertThat(lines()).isEqualTo(101);

    for (int version = 12; version < 30; version++) {
      first.add(placement(version, "0"));
    }
    PlacedFiles later = open();

    assertThat(later.latest(folder.resolve("0"))).contains(placement(29, "0"));
    assertThat(later.latest(folder.resolve("99"))).contains(placement(10, "99"));
    assertThat(lines()).isEqualTo(100);
  }

  @Test
  void aFileThatIsGoneAndNoLongerMadeIsForgottenAtOnce() throws IOException {
    Files.createFile(folder.resolve("kept"));
    PlacedFiles first = withManyOutputs();
    first.add(placement(10, "out", "gone", "kept"));
    first.add(placement(11, "out"));

    assertThat(open().versionOf(folder.resolve("gone"))).isEqualTo(TreeVersion.NONE);
    assertThat(open().versionOf(folder.resolve("kept"))).isEqualTo(10);
  }

  private PlacedFiles withManyOutputs() {
    PlacedFiles record = open();
    for (int name = 0; name < 100; name++) {
      record.add(placement(10, Integer.toString(name)));
    }
    return record;
  }

  private long lines() throws IOException {
    return Files.readString(folder.resolve("record")).strip().lines().count();
  }

  private Placement placement(long version, String... names) {
    List<Placed> files =
        Stream.of(names).map(name -> new Placed(folder.resolve(name), version)).toList();
    return new Placement("attempt", 1, files);
  }

  private PlacedFiles open() {
    return new PlacedFiles(folder.resolve("record"), () -> Optional.of(folder.toString()));
  }
}
