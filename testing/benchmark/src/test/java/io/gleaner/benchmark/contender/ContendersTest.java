package io.gleaner.benchmark.contender;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.benchmark.measure.Measure;
import io.gleaner.benchmark.measure.Timing;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;

class ContendersTest {
  @TempDir Path folder;

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"CALLS", "WORKERS", "QUIET"})
  void everyWorkloadComparesGleanerWithTheOtherVersionFirst(Measure measure) throws Exception {
    List<Workload> workloads = Contenders.of(measure, site());

    assertThat(workloads).extracting(Workload::description).isNotEmpty().doesNotHaveDuplicates();
    for (Workload workload : workloads) {
      assertThat(workload.contenders().get(0).name()).isEqualTo("Gleaner");
      assertThat(workload.contenders().get(1).name()).startsWith("Gleaner ");
    }
  }

  @Test
  void choosingPeersKeepsGleaner() throws Exception {
    Workload backfill = Contenders.of(Measure.BACKFILL, site()).get(0);

    assertThat(backfill.withPeers("JobRunr"::equals).contenders())
        .extracting(Contender::name)
        .containsExactly("Gleaner", "JobRunr");
  }

  @Test
  void aRunCountsOnlyIfItSucceedsWithEveryResultOnce() throws Exception {
    Duration limit = Duration.ofMinutes(1);

    assertThat(time("cat", limit).stopped()).isFalse();
    assertThatThrownBy(() -> time("sed 1d", limit)).hasMessageContaining("results are wrong");
    assertThatThrownBy(() -> time("sed 1p", limit)).hasMessageContaining("results are wrong");
    assertThatThrownBy(() -> time("(cat; exit 3)", limit)).hasMessageContaining("exit code 3");
  }

  @Test
  void aRunThatIsTimedToItsLastResultMustStillSucceed() throws Exception {
    Site site = site();
    Script good = new Script("echo 1", Script.NO_INPUT, List.of("1"));
    Script bad = new Script("(echo 1; exit 3)", Script.NO_INPUT, List.of("1"));
    Script silent = new Script("true", Script.NO_INPUT, List.of("1"));
    assertThat(good.timeToLine(1, site, site.current()).seconds()).isPositive();
    assertThatThrownBy(() -> bad.timeToLine(1, site, site.current()))
        .hasMessageContaining("exit code 3");
    assertThatThrownBy(() -> silent.timeToLine(1, site, site.current()))
        .hasMessageContaining("results are wrong");
  }

  @Test
  void aRunIsStoppedAtItsTimeLimit() throws Exception {
    assertThat(time("exec tail -f /dev/null", Duration.ZERO).stopped()).isTrue();
  }

  @Test
  void theSimulationStartsTheLongestItemThatFits() {
    List<UnevenList.Item> items =
        List.of(
            new UnevenList.Item(2, 1, 1),
            new UnevenList.Item(3, 1, 4),
            new UnevenList.Item(5, 1, 3));

    assertThat(new UnevenList(items).simulatedSeconds(List.of(new UnevenList.Host(2, 4))))
        .isEqualTo(8);
  }

  private Timing time(String line, Duration limit) throws Exception {
    Site site = site();
    Path input = Files.writeString(folder.resolve("input"), "0\n1\n");
    return new Script(line, input, List.of("1", "0")).timeUpTo(limit, site, site.current());
  }

  private Site site() {
    return CommandLine.populateCommand(
        new Site(),
        "--quick",
        "--python=false",
        "--against=" + folder,
        "--root=" + folder,
        "--folder=" + folder);
  }
}
