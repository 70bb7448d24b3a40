package io.gleaner.faults.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests runs on three real SSH hosts, of which host2 is broken and is ready first. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("ssh")
@ExtendWith(ExclusiveHosts.class)
class BadHostE2E {
  /** Each host is ready only once it has the file /tmp/go. */
  private static final String HOSTS =
      "--ssh 2/host1,2/host2,2/host3 -k --setup 'until [ -e /tmp/go ]; do sleep 0.2; done' ";

  private static final String STALE =
      " -- sh -c '[ ! -e /tmp/bad ] || { echo Stale file handle >&2; exit 1; }; sleep 1; echo $0' ::: $(seq 60)";

  @TempDir Path folder;

  @Test
  void allItemsSucceedOnTheOtherHosts() {
    try (TestHosts hosts = TestHosts.start(3, folder)) {
      assertAllSucceed(hosts, STALE, "exited with 1: Stale file handle");
    }
  }

  @Test
  void allItemsSucceedOnConfiguredServers() throws IOException {
    String broker = System.getenv().getOrDefault("GLEANER_TEST_BROKER", "");
    String ledger = System.getenv().getOrDefault("GLEANER_TEST_LEDGER", "");
    assumeTrue(
        !broker.isEmpty() && !ledger.isEmpty(),
        "GLEANER_TEST_BROKER and GLEANER_TEST_LEDGER are not both set");
    try (TestHosts hosts = TestHosts.start(3, folder)) {
      hosts.expose(broker, "broker");
      hosts.expose(ledger, "ledger");
      assertAllSucceed(
          hosts,
          "--broker-file broker --ledger-file ledger" + STALE,
          "exited with 1: Stale file handle");
    }
  }

  @Test
  void aHostToWhichInputsCannotBeCopiedCostsNoAttempt() {
    try (TestHosts hosts = TestHosts.start(3, folder)) {
      hosts.here.sh("mkdir in; for n in $(seq 60); do echo $n >in/$n; done");
      // The first item on the bad host leaves the folder of inputs read-only.
      assertAllSucceed(
          hosts,
          "--max-attempts 1 --send-input {} -- sh -c '[ ! -e /tmp/bad ] || chmod 500 in; sleep 1; cat $0' ::: $(seq -f in/%g 60)",
          "cannot be copied to the worker");
    }
  }

  private static void assertAllSucceed(TestHosts hosts, String arguments, String error) {
    Workspace here = hosts.here;
    hosts.asRoot("host2", "touch /tmp/bad /tmp/go");
    Process run = here.begin(HOSTS + arguments);
    here.await(() -> here.text("err").contains("items keep failing on host2"));
    hosts.asRoot("host1", "touch /tmp/go");
    hosts.asRoot("host3", "touch /tmp/go");
    here.awaitExit(run, 0);

    assertThat(here.lines("out")).isEqualTo(Workspace.numbers(60));
    assertThat(here.lines("err"))
        .filteredOn(line -> line.contains("left out"))
        .singleElement()
        .asString()
        .startsWith("gleaner: host2 is left out")
        .contains(error);
  }
}
