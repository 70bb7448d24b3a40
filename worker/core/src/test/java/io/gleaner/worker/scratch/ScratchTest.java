package io.gleaner.worker.scratch;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.ledger.LeftFilesReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScratchTest {
  private static final List<MountLine> POD =
      MountLine.parseAll(
          """
          1 0 0:1 / / rw,relatime - overlay overlay rw
          2 1 8:1 /var/lib/kubelet/pods/1/volumes/kubernetes.io~empty-dir/tmp /tmp rw - ext4 /dev/a rw
          3 1 8:2 / /app/my\\040data rw shared:1 - ext4 /dev/b rw
          4 1 8:1 /home/me/project /work rw - ext4 /dev/a rw
          """);

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({"/tmp/work,true", "/app,true", "/app/my data/run,false", "/work,false"})
  void aContainersWorkingFolderIsScratchUnlessItIsOnALastingVolume(String name, boolean isScratch) {
    ScratchFolders scratch = ScratchFolders.inContainer(Path.of(name), Path.of("/"), POD);

    assertThat(scratch.folders()).isEqualTo(isScratch ? List.of(Path.of(name)) : List.of());
    assertThat(scratch.lasting()).contains(Path.of("/app/my data"));
  }

  @ParameterizedTest
  @CsvSource({
    "temperature.csv,true",
    "temp/temp_2020.csv,true",
    "tmpfiltered2020.csv,true",
    "tmp_1.csv,true",
    "psm_1.tsv,true",
    "torch_1.pt,true",
    "sem.1.csv,true",
    "gleaner-1.csv,true",
    "sem.mp-a1b2c3,false",
    "cached_scores.csv,true",
    "tmp.Ab3dEf,false",
    "tmpx1_y2z3w.csv,false",
    "src/__pycache__/a,false",
    "node-compile-cache/a,false",
    "out/.hidden,false"
  })
  void temporaryFilesAndCachesAreNoResults(String name, boolean mayBeResult) {
    assertThat(VisibleFiles.mayBeResult(Path.of(name))).isEqualTo(mayBeResult);
  }

  @Test
  void aHostKeepsOneJobsFilesUpToTheLimitAndRemovesNothingElse() throws IOException {
    Path parent = folder.resolve("left-files");
    Path mine = Files.createDirectories(parent.resolve("mine"));
    Map<Path, Path> file = Map.of(Files.writeString(folder.resolve("a"), "1234"), Path.of("b/a"));
    new KeptFiles(parent, "earlier", "me@lab", 10, false).keep(file);

    List<KeptFiles> workers =
        List.of(
            new KeptFiles(parent, "uid", "me@lab", 10, false),
            new KeptFiles(parent, "uid", "me@lab", 10, false),
            new KeptFiles(parent, "uid", "me@lab", 10, false));
    workers.forEach(worker -> worker.keep(file));

    assertThat(workers).extracting(KeptFiles::count).containsExactly(1L, 1L, 0L);
    assertThat(parent.resolve("uid/me_lab/b").toFile().list()).containsOnly("a", "a.2");
    assertThat(parent.resolve("earlier")).doesNotExist();
    assertThat(mine).exists();
  }

  @Test
  void extraFilesNeverCostFilesThatAreTheOnlyResults() throws IOException {
    Path parent = folder.resolve("left-files");
    Map<Path, Path> file = Map.of(Files.writeString(folder.resolve("a"), "1234"), Path.of("a"));
    new KeptFiles(parent, "first", "lab", 10, false).keep(file);
    KeptFiles extra = new KeptFiles(parent, "second", "lab", 10, true);
    extra.keep(file);
    extra.keep(file);
    assertThat(extra.count()).isOne();
    assertThat(parent.toFile().list()).containsOnly("first", "second.extra");

    KeptFiles only = new KeptFiles(parent, "second", "lab", 10, false);
    only.keep(file);
    assertThat(parent.toFile().list()).containsOnly("second", "second.extra");
    only.keep(file);
    assertThat(only.count()).isEqualTo(2);
    assertThat(parent.toFile().list()).containsOnly("second");
  }

  @Test
  void aReportKeepsAnyName() {
    LeftFilesReport report =
        new LeftFilesReport(
            "lab",
            "a place",
            "a|b +%20 é",
            LeftFilesReport.Fix.RETURN_CONTENT,
            -1,
            0,
            "/my files",
            true,
            5,
            7);

    assertThat(LeftFilesReport.of(report.from("worker"))).contains(report);
  }
}
