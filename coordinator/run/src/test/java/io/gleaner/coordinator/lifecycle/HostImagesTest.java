package io.gleaner.coordinator.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.config.JobName;
import io.gleaner.config.StateFolder;
import io.gleaner.coordinator.job.session.JobFiles;
import io.gleaner.coordinator.job.session.ResultSources;
import io.gleaner.coordinator.job.sources.WorkSources;
import io.gleaner.settings.Naming;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostImagesTest {
  @TempDir Path folder;

  @Test
  void hostsWithDifferentImagesAreNamedOnce() {
    assertThat(
            run(
                report("lab1", "aa"),
                report("lab2", "aa"),
                report("lab3", "bb"),
                report("lab3", "bb")))
        .singleElement()
        .asString()
        .contains("tools:1 is aa on lab1, but bb on lab3");
  }

  @Test
  void aTagThatHasMovedOnAHostCountsAsAChangedSource() {
    assertThat(run(report("lab1", "aa"))).isEmpty();
    assertThat(run(report("lab1", "aa"), report("lab2", "aa"))).isEmpty();
    assertThat(ResultSources.changedCode(files(), WorkSources.NONE)).isEmpty();

    assertThat(run(report("lab1", "bb")))
        .singleElement()
        .asString()
        .contains("on lab1 has changed");
    assertThat(ResultSources.changedCode(files(), WorkSources.NONE))
        .containsExactly("the image tools:1 on lab1 has changed");
  }

  @Test
  void aRunWithoutWorkersSaysThatItCannotCompareTheHostsImages() {
    assertThat(runWithoutWorkers()).isEmpty();
    assertThat(run(report("lab1", "aa"))).isEmpty();
    assertThat(runWithoutWorkers())
        .singleElement()
        .asString()
        .contains("cannot tell whether the image tools:1 has changed on lab1 since");

    ResultSources.add(files(), "the image tools:1", "aa");
    assertThat(runWithoutWorkers()).isEmpty();
  }

  @Test
  void anImageWithANewIdAndEqualContentIsNoChange() {
    assertThat(run(report("lab1", "aa"))).isEmpty();
    assertThat(run(report("lab1", "aa (content cc)"))).isEmpty();
    assertThat(run(report("lab1", "bb (content cc)"), report("lab2", "dd (content cc)"))).isEmpty();
    assertThat(run(report("lab1", "ee (content ff)")))
        .singleElement()
        .asString()
        .contains("has changed");
  }

  @Test
  void whatAnItemPrintsIsNoReport() {
    String line = "[item 1] " + report("lab1", "aa");

    assertThat(run(line)).containsExactly(line);
  }

  private static String report(String host, String digest) {
    return host + " runs the image " + digest + " with podman.";
  }

  private List<String> run(String... lines) {
    List<String> notices = new ArrayList<>();
    List.of(lines)
        .forEach(
            new HostImages(
                "tools:1",
                files(),
                notices::add,
                changes -> notices.addAll(changes.notices(Naming.FLAG))));
    return notices;
  }

  private List<String> runWithoutWorkers() {
    List<String> notices = new ArrayList<>();
    new HostImages(
            "tools:1",
            files(),
            notices::add,
            changes -> notices.addAll(changes.notices(Naming.FLAG)))
        .reportUncompared();
    return notices;
  }

  private JobFiles files() {
    return new JobFiles(new StateFolder(new JobName("job"), folder.resolve("state")), "u1")
        .prepare();
  }
}
