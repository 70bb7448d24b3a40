package io.gleaner.faults.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests items with needs of their own, on the hosts "small" and "large" and on this machine. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class UnequalHostsE2E {

  @TempDir Path folder;
  private Workspace here;

  @BeforeEach
  void createHosts() {
    here = StandInSsh.in(folder);
    here.write("small.rc", "export GLEANER_WORKER_MEMORY=1G");
    here.write(
        "large.rc", "export GLEANER_WORKER_MEMORY=4G; until [ -e ../go ]; do sleep 0.1; done");
  }

  @AfterEach
  void close() {
    here.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void anItemWaitsForAHostThatHoldsItAndFailsOnlyOnceAllHaveReported(int parallelism) {
    Process run =
        here.begin(
            "--ssh small,large -p %s --item-memory {} -- sh -c 'echo $0 $THERE' ::: 3G 9G 500M"
                .formatted(parallelism));
    here.await(() -> here.text("err").contains("waits for a larger worker"));
    here.write("go", "");
    here.awaitExit(run, 3);

    assertThat(here.lines("out")).containsExactly("500M small", "3G large");
    assertThat(here.text("err")).contains("it needs 9G of memory, and the most that one has is 4G");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSmallItemPassesMoreLargeOnesThanAWorkerIsDelivered(boolean onRabbitMq) {
    if (onRabbitMq) {
      useServer("BROKER");
      useServer("LEDGER");
    }
    here.write("items", "3G\n".repeat(300) + "1G\n");

    here.run(
        0,
        "-a items -p 2 --worker-memory 4G --item-memory {} -- sh -c '[ $0 = 3G ] || touch go; until [ -e go ]; do sleep 0.1; done; echo $0'");

    assertThat(here.lines("out")).hasSize(301);
  }

  @Test
  void itemsThatFitNowhereRunAfterARetryWithMoreRoom() {
    here.write("items", "8\n".repeat(50) + "1\n");
    here.run(3, "--job j -a items --worker-cpus 2 --item-cpus {} -- echo");
    assertThat(here.lines("out")).containsExactly("1");

    here.sh("gleaner retry j");
    here.run(0, "--job j -a items --worker-cpus 8 --item-cpus {} -- echo");

    assertThat(here.sh("gleaner results j").lines()).hasSize(51);
  }

  @Test
  void aRetriedItemKeepsItsRowWhenTheFileIsEditedDuringTheRun() {
    here.write("items", "1\n2\n");
    Process run =
        here.begin(
            "--job j -a items -k --max-attempts 1 --worker-cpus 9 --item-cpus {} -- sh -c 'touch began$0; if [ $0 = 2 ]; then until [ -e go ]; do sleep 0.1; done; else test -e fixed && echo $0 >go; fi'");
    here.await(() ->
        Files.exists(folder.resolve("began1"))
            && here.sh("gleaner status j -o json").matches("(?s).*\"failed\" : 1.*"));
    here.write("items", "7\n");
    here.write("fixed", "");

    here.sh("gleaner retry j");
    here.awaitExit(run, 0);

    assertThat(here.lines("go")).containsExactly("1");
  }

  private void useServer(String kind) {
    String address = System.getenv().getOrDefault("GLEANER_TEST_" + kind, "");
    assumeTrue(!address.isEmpty(), "GLEANER_TEST_" + kind + " is not set");
    here.variables().put("GLEANER_" + kind, address);
  }
}
