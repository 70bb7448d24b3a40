package io.gleaner.coordinator.cli.manage;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.notation.JobName;
import io.gleaner.statefolder.StateFolder;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JobListTest {
  @TempDir private Path home;

  @Test
  void jobsAreListedAsTheirLastRunLeftThemAndNothingIsStarted() {
    Map<String, String> env = Map.of("XDG_STATE_HOME", home.toString());
    assertThat(list(env)).isEqualTo("NAME   STATUS   DONE   AGE\n");
    StateFolder.of(new JobName("thumbs"), env).create().write("last-seen", "Complete 3/3 60000\n");
    StateFolder.of(new JobName("killed"), env).create().createFolder("redis");
    assertThat(home.resolve("gleaner/jobs/thumbs (copy)").toFile().mkdir()).isTrue();
    assertThat(list(env))
        .isEqualTo(
            """
            NAME     STATUS        DONE   AGE
            killed   Interrupted   -      -
            thumbs   Complete      3/3    60s
            """);
  }

  private static String list(Map<String, String> env) {
    return JobList.table(new JobList(env, Optional.empty()).entries(), 120_000)
        .text(true, true, "");
  }
}
