package io.gleaner.faults.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests lost connections and killed runs through a stand-in for ssh. The leases outlast each test,
 * so an item runs again only if its death was proven.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@EnabledOnOs(OS.LINUX)
class SshOutageFaultIT {
  private static final String LEASE = "--lease 20m ";
  private static final String JOB = "--job j " + LEASE;
  private static final String ITEM = " -a items -- ./work";

  /**
   * The lock shows whether an attempt is running, and fails one that overlaps another. In its first
   * second, the lease becomes durable.
   */
  private static final String WORK =
      """
      #!/bin/sh
      exec 9>lock; flock -n 9 || { touch overlap; exit 1; }
      sleep 1; echo $PPID >worker; echo $GLEANER_ATTEMPT >>starts
      while [ -e hold ]; do sleep 0.1; done
      echo "last words" >&2; seq 400000
      """;

  @TempDir Path folder;
  private Workspace here;

  @BeforeEach
  void writeFiles() {
    here = StandInSsh.in(folder);
    here.write("work", WORK);
    here.write("items", "a\n");
    here.write("hold", "");
    here.write("one.rc", "echo $$ >$here/client");
  }

  @AfterEach
  void nothingIsLeft() {
    try (Workspace closing = here) {
      assertThat(folder.resolve("overlap")).doesNotExist();
      here.await(() -> !here.sh("ls home/.cache/gleaner").contains("session-"));
    }
  }

  @Test
  void anItemThatEndsWhileItsHostIsLostIsCollectedBeyondSshWait() {
    Process run = begin(JOB + "--ssh 1/one --ssh-wait 0s" + ITEM);

    disconnect();
    here.sh("kill -HUP %s $(cat worker)".formatted(agent()));
    finishItem();
    here.sh("rm one.error");

    assertCompletes(run, "1");
    assertThat(here.text("err")).contains("one is back");
  }

  @Test
  void aResumedRunAdoptsWorkersDespiteAnotherParallelismAndMaxLease() {
    // The host keeps both ends of the pipes open, so it does not notice that the run has died.
    here.write("one.rc", "exec 7>/proc/$$/fd/0 8</proc/$$/fd/1");
    kill(begin(JOB + "--ssh 1/one" + ITEM));
    finishItem();

    here.write("one.rc", "");
    here.write("wrong", "b\n");
    here.awaitExit(here.begin(JOB + "--ssh 1/one -a wrong -- ./work"), 2);

    assertCompletes(here.begin(JOB + "--ssh 2/one --max-lease 2h" + ITEM), "1");
    assertThat(here.text("err")).contains("continuing with the workers of the previous run");
  }

  @Test
  void aWorkerThatDiesDuringAnOutageIsReportedAfterwards() {
    Process run = begin(JOB + "--ssh 1/one" + ITEM);

    disconnect();
    here.sh("kill -9 $(cat worker); flock lock rm hold one.error");

    assertCompletes(run, "1", "2");
    assertThat(here.text("err")).contains("was killed by signal 9 while it held item 1");
  }

  @Test
  void aMissingAgentFreesItsItemsOnlyOnTheSameMachine() {
    here.write("other/readlink", "#!/bin/sh\necho 'pid:[1]'\n");
    Process run = begin(JOB + "--ssh 1/one --max-attempts 1" + ITEM);

    here.write("one.rc", "PATH=$here/other:$PATH");
    here.sh("kill -9 %s; flock lock rm hold".formatted(agent()));
    here.await(() -> here.text("err").contains("may have reached another machine"));
    assertThat(here.lines("starts")).hasSize(1);
    here.write("one.rc", "");

    assertCompletes(run, "1", "1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"cancel", "delete"})
  void aCommandStopsWhatAKilledRunHasLeft(String command) {
    kill(begin(JOB + "--ssh 1/one" + ITEM));

    assertThat(here.sh("gleaner %s j && flock -n lock true".formatted(command)))
        .contains("stopped the workers on one");
  }

  @Test
  void aRunWithOtherSettingsStopsTheWorkersFirst() {
    assertReplaces(JOB + "--ssh 1/one", JOB + "--ssh 1/one --item-timeout 1h");
  }

  @ParameterizedTest
  @Tag("soak")
  @ValueSource(strings = {"--ssh 1/two", "-p 1", "--ssh 1/one --update"})
  void aRunElsewhereOrOfAnotherListStopsTheWorkersFirst(String options) {
    assertReplaces(JOB + "--ssh 1/one", JOB + options);
  }

  @Test
  @Tag("soak")
  void repeatingAnUnnamedRunStopsTheWorkersOfTheKilledOne() {
    assertReplaces(LEASE + "--ssh 1/one", LEASE + "--ssh 1/one");
  }

  @Test
  @Tag("soak")
  void aCancelledRunDoesNotWaitForALostHostWhoseWorkersCanBeStoppedLater() {
    kill(begin(JOB + "--ssh 1/one" + ITEM));
    here.write("one.error", "Network is unreachable");
    Process run = here.begin(JOB + "--ssh 1/one,1/two" + ITEM);
    here.await(() -> here.text("err").contains("one does not answer"));

    here.sh("gleaner cancel j");
    here.awaitExit(run, 3);

    assertThat(here.text("err"))
        .containsPattern("workers on one could not be stopped|one does not answer, and may go on");
    here.sh("! flock -n lock true && rm one.error && gleaner delete j && flock -n lock true");
  }

  private void assertReplaces(String first, String second) {
    kill(begin(first + ITEM));

    Process run = here.begin(second + ITEM);
    here.await(() -> here.lines("starts").size() == 2 || !run.isAlive());
    finishItem();

    here.awaitExit(run, 0);
    assertThat(here.lines("starts")).containsExactly("1", "1");
  }

  /** Starts a run, and waits until its item is running under a long lease. */
  private Process begin(String arguments) {
    Process run = here.begin(arguments);
    here.await(() -> !here.lines("starts").isEmpty());
    return run;
  }

  private static void kill(Process run) {
    run.destroyForcibly().onExit().join();
  }

  private void disconnect() {
    here.write("one.error", "Network is unreachable");
    here.sh("kill -9 $(cat client)");
    here.await(() -> here.text("err").contains("one is not available"));
  }

  private long agent() {
    return ProcessHandle.of(Long.parseLong(here.text("worker").strip()))
        .flatMap(ProcessHandle::parent)
        .orElseThrow()
        .pid();
  }

  private void finishItem() {
    here.sh("rm hold; flock lock true");
  }

  private void assertCompletes(Process run, String... attempts) {
    here.awaitExit(run, 0);
    assertThat(here.lines("starts")).containsExactly(attempts);
    here.sh("seq 400000 | cmp - out && gleaner logs j --item 1 2>&1 | grep -q 'last words'");
  }
}
