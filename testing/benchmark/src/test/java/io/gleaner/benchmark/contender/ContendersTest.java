package io.gleaner.benchmark.contender;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.benchmark.measure.Column;
import io.gleaner.benchmark.measure.Measure;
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
  @EnumSource
  void othersAreComparedWithTheFirstAndItWithNobody(Measure measure) throws Exception {
    List<Contender> contenders = Contenders.of(measure, site("--quick"));
    assertThat(contenders).extracting(Contender::work, Contender::name).doesNotHaveDuplicates();
    assertThat(contenders.get(0).goals()).noneMatch(goal -> goal.kind().ratio());
    assertThat(contenders).anyMatch(each -> !each.goals().isEmpty() || measure.curve());
  }

  @Test
  void aHundredMillionItemsRunOnce() throws Exception {
    assertThat(Contenders.of(Measure.ITEMS, site("--largest=100000000")))
        .filteredOn(each -> each.most() == 1)
        .extracting(Contender::name)
        .containsExactly("100,000,000 items");
    assertThat(Contenders.of(Measure.ITEMS, site("--largest=10000000")))
        .noneMatch(each -> each.most() == 1);
  }

  @Test
  void aWholeRunCountsOnlyIfItSucceedsWithEveryResultOnce() throws Exception {
    Site site = site("--quick");
    WholeRuns runs = new WholeRuns(site);
    WholeRuns.Input input = new WholeRuns.Input(2, site.numbers(2), List.of("1", "0"));
    Duration limit = Duration.ofMinutes(1);

    assertThat(runs.time("cat", input, limit).has(Column.SECONDS)).isTrue();
    assertThatThrownBy(() -> runs.time("sed 1d", input, limit))
        .hasMessageContaining("results are wrong");
    assertThatThrownBy(() -> runs.time("sed 1p", input, limit))
        .hasMessageContaining("results are wrong");
    assertThatThrownBy(() -> runs.time("(cat; exit 3)", input, limit))
        .hasMessageContaining("exit code 3");
    assertThat(runs.time("exec tail -f /dev/null", input, Duration.ZERO).figures())
        .containsOnlyKeys(Column.RATE, Column.STOPPED_AFTER);
  }

  private Site site(String option) {
    return CommandLine.populateCommand(
        new Site(),
        option,
        "--root=" + folder,
        "--folder=" + folder,
        "--broker=amqp://localhost",
        "--ledger=redis://localhost",
        "--broker-pid=1",
        "--ledger-pid=1");
  }
}
