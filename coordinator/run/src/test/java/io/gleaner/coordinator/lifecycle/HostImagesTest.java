package io.gleaner.coordinator.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.files.ResultSources;
import io.gleaner.coordinator.job.sources.Role;
import io.gleaner.coordinator.job.sources.WorkSources;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.Notices;
import io.gleaner.notation.JobName;
import io.gleaner.report.WorkerLine;
import io.gleaner.statefolder.StateFolder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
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
    assertThat(ResultSources.differences(files(), WorkSources.NONE, Role::needsChoice)).isEmpty();

    assertThat(run(report("lab1", "bb")))
        .singleElement()
        .asString()
        .contains("on lab1 has changed");
    assertThat(ResultSources.differences(files(), WorkSources.NONE, Role::needsChoice))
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
    assertThat(run(report("lab1", "aa/cc"))).isEmpty();
    assertThat(run(report("lab1", "bb/cc"), report("lab2", "dd/cc"))).isEmpty();
    assertThat(run(report("lab1", "ee/ff"))).singleElement().asString().contains("has changed");
  }

  private static String report(String host, String digest) {
    return new WorkerLine.Image(host, digest).line();
  }

  private List<String> run(String... lines) {
    List<String> notices = new ArrayList<>();
    Stream.of(lines)
        .map(WorkerLine::parse)
        .map(WorkerLine.Image.class::cast)
        .forEach(
            new HostImages(
                    "tools:1",
                    files(),
                    Notices.to(notices::add),
                    changes -> notices.addAll(changes.notices(FrontEnd.RUN)))
                ::compare);
    return notices;
  }

  private List<String> runWithoutWorkers() {
    List<String> notices = new ArrayList<>();
    new HostImages(
            "tools:1",
            files(),
            Notices.to(notices::add),
            changes -> notices.addAll(changes.notices(FrontEnd.RUN)))
        .reportUncompared();
    return notices;
  }

  private JobFiles files() {
    return new JobFiles(new StateFolder(new JobName("job"), folder.resolve("state")), "u1")
        .prepare();
  }
}
