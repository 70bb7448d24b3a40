package io.gleaner.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessLimitTest {
  @Test
  void theSoftLimitCounts() {
    String limits =
        "Limit   Soft Limit   Hard Limit   Units\nMax processes   %s   4096   processes\n";

    assertThat(ProcessLimit.softLimit(limits.formatted("150"))).hasValue(150);
    assertThat(ProcessLimit.softLimit(limits.formatted("unlimited"))).isEmpty();
    assertThat(ProcessLimit.softLimit("")).isEmpty();
  }

  @Test
  void theTightestOfAGroupAndItsAncestorsCounts(@TempDir Path mount) throws IOException {
    Files.createDirectories(mount.resolve("user/job"));
    Files.writeString(mount.resolve("user/pids.max"), "500\n");
    Files.writeString(mount.resolve("user/pids.current"), "420\n");
    Files.writeString(mount.resolve("user/job/pids.max"), "max\n");

    assertThat(ProcessLimit.roomOfControlGroup("0::/user/job\n", mount)).isEqualTo(80);
    assertThat(ProcessLimit.roomOfControlGroup("0::/other\n", mount)).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void theHardLimitOnOpenFilesDecidesHowManyCommandsOneWorkerGets() {
    String limits = "Limit  Soft Limit  Hard Limit  Units\nMax open files  1024  %s  files\n";

    assertThat(ProcessLimit.commandsPerWorker(limits.formatted("4096"))).isEqualTo(548);
    assertThat(ProcessLimit.commandsPerWorker(limits.formatted("256"))).isEqualTo(64);
    assertThat(ProcessLimit.commandsPerWorker("")).isGreaterThan(1000);
  }
}
