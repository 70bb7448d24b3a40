package io.gleaner.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.item.Bytes;
import io.gleaner.jvm.TestJvm;
import io.gleaner.ledger.redis.InstalledRedis;
import io.gleaner.worker.cli.WorkerMain;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Fills Jobs through the Java API, for a worker that is started separately. */
@Timeout(180)
class FillIT {
  @TempDir private Path home;
  private final InstalledRedis redis = InstalledRedis.start();
  private final List<String> notices = new CopyOnWriteArrayList<>();

  @AfterEach
  void stopRedis() {
    redis.close();
  }

  @Test
  void aSeparateWorkerGetsTheColumnsAndThePolicy() throws Exception {
    Path table = Files.writeString(home.resolve("table.csv"), "name,code\na,0\nb,1\n");

    try (Job job = orders().itemsFromCsv(table).maxAttempts(1).tolerateFailedItems(1).fill()) {
      assertThat(notices).isEmpty();
      work("echo {name}; exit {code}");

      List<Result> results = job.resultsInOrder().toList();
      assertThat(results).extracting(Result::succeeded).containsExactly(true, false);
      assertThat(results.get(0).output()).isEqualTo("a\n");
    }
  }

  @Test
  void aFillWhoseStreamFailedIsCompletedByRepeatingIt() throws Exception {
    Stream<Integer> broken = Stream.of("1", "2", "three").map(Integer::valueOf);
    assertThatThrownBy(orders().items(broken)::fill)
        .isInstanceOf(JobException.class)
        .hasMessageContaining("three");

    orders().items(Stream.of(1, 2, 3)).fill().close();
    work("echo {}");

    try (Job job = orders().items(List.of(1, 2, 3)).fill()) {
      assertThat(job.resultsInOrder().map(Result::output)).containsExactly("1\n", "2\n", "3\n");
    }
  }

  @Test
  void aShiftedListIsRefusedOnAnotherMachineHoweverEarlyTheFirstFillBroke() {
    Stream<Integer> broken = Stream.of("1", "two").map(Integer::valueOf);
    assertThatThrownBy(orders().items(broken)::fill).hasMessageContaining("two");

    assertThatThrownBy(orders().stateHome(home.resolve("other")).items(List.of(2, 3))::fill)
        .hasMessageContaining("This is not the input that this job was started with");

    orders().stateHome(home.resolve("other")).items(List.of(1, 2, 3)).fill().close();
  }

  @Test
  void aJobThatHasEndedRunsAgainOnlyWithRedoAll() throws Exception {
    orders().items(Stream.of(1, 2)).rate("100/s").fill().close();
    work("echo first {}");

    orders().items(List.of(1, 2)).fill().close();
    assertThat(notices)
        .satisfiesExactly(
            notice -> assertThat(notice).contains("rate from 100/s to none"),
            notice -> assertThat(notice).contains("nothing ran", "call redoAll()"));

    orders().items(Stream.of(1, 2)).redoAll().fill().close();
    try (Job job = orders().items(Stream.of(1, 2)).redoAll().fill()) {
      assertThat(notices).last().asString().contains("continues the redo");
      work("echo second {}");
      assertThat(job.resultsInOrder().map(Result::output))
          .containsExactly("second 1\n", "second 2\n");
    }
    assertThat(home.resolve("gleaner/jobs/orders/saved-results/1.jsonl"))
        .content()
        .contains("first 1", "first 2");
  }

  @Test
  void theResultsOfAnotherCommandAreDeliveredAndThenRefusedUntilTheyAreAccepted() throws Exception {
    List<String> outputs = new ArrayList<>();
    try (Job job = orders().items(List.of(1)).fill()) {
      work("echo old {}");
      work("echo new {}");

      assertThatThrownBy(() -> job.results().forEach(result -> outputs.add(result.output())))
          .isInstanceOf(JobException.class)
          .hasMessageContainingAll("another command", "newCommand()");
      assertThatThrownBy(job::await).hasMessageContaining("another command");
    }
    assertThat(outputs).containsExactly("old 1\n");

    try (Job job = orders().items(List.of(1)).newCommand().fill()) {
      assertThat(job.results()).hasSize(1);
    }
  }

  @Test
  void otherItemsAreRefusedWithAdviceThatSuitsFill() {
    orders().items(List.of(1)).fill().close();

    assertThatThrownBy(orders().items(List.of(2))::fill)
        .isInstanceOf(JobException.class)
        .hasMessageContaining("gleaner fill --update")
        .hasMessageNotContaining("refresh()");
  }

  @Test
  void aMissingFileOrAWrongWeightLeavesTheNameFree() {
    assertThatThrownBy(orders().itemsFromCsv(home.resolve("absent"))::fill)
        .hasMessageContaining("absent");
    assertThatThrownBy(orders().items(List.of(1)).longestFirst("{size}")::fill)
        .hasMessageContaining("Cannot sort item 1");

    orders().items(List.of(2)).fill().close();
  }

  @Test
  void aJobThatThisProgramRunsIsRefusedInsteadOfAwaited() {
    try (Job job = orders().items(List.of(1)).command("true").parallelism(1).start()) {
      assertThatThrownBy(orders().items(List.of(1))::fill)
          .hasMessageContaining(job.name() + " is already open in this program");
    }
  }

  @Test
  void replicasThatStartARedoTogetherRunTheListOnce() throws Exception {
    List<String> ran = new CopyOnWriteArrayList<>();
    CountDownLatch othersWait = new CountDownLatch(2);
    Function<String, JobBuilder> replica =
        name ->
            orders()
                .stateHome(home.resolve(name))
                .onNotice(notice -> {
                  if (notice.contains("is in use by")) {
                    othersWait.countDown();
                  }
                })
                .items(List.of(1, 2))
                .discardResults()
                .redoAll()
                .parallelism(1)
                .handler((context, item) -> {
                  othersWait.await();
                  ran.add(item.text());
                  return Bytes.EMPTY;
                });
    List<FutureTask<Long>> others = new ArrayList<>();

    try (Job first = replica.apply("a").start()) {
      for (String name : List.of("b", "c")) {
        FutureTask<Long> other =
            new FutureTask<>(() -> {
              try (Job job = replica.apply(name).start()) {
                return job.await().succeeded();
              }
            });
        others.add(other);
        new Thread(other).start();
      }
      assertThat(first.await().succeeded()).isEqualTo(2);
    }

    for (FutureTask<Long> other : others) {
      assertThat(other.get()).isEqualTo(2);
    }
    assertThat(ran).containsExactlyInAnyOrder("1", "2");
  }

  private JobBuilder orders() {
    return Gleaner.job("orders")
        .stateHome(home)
        .servers(redis.uri(), redis.uri())
        .onNotice(notices::add);
  }

  private void work(String line) throws IOException, InterruptedException {
    Path log = home.resolve("worker.log");
    ProcessBuilder builder =
        new ProcessBuilder(
            TestJvm.command(WorkerMain.class.getName(), "--job", "orders", "--shell", "--", line));
    builder.environment().put("GLEANER_BROKER", redis.uri().toString());
    builder.environment().put("GLEANER_LEDGER", redis.uri().toString());
    builder.environment().put("XDG_STATE_HOME", home.resolve("worker").toString());
    Process worker = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      assertThat(worker.waitFor()).as(Files.readString(log)).isZero();
    } finally {
      worker.destroyForcibly();
    }
  }
}
