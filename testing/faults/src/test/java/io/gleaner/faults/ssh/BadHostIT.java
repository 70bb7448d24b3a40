package io.gleaner.faults.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests runs on this machine and on the host "lab", which is a shell on this machine. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class BadHostIT {
  private static final String HOSTS =
      "--job j --ssh '1/:,1/sh login lab' --retry-delay 0s --joblog log ";

  @TempDir Path folder;
  private Workspace here;

  @BeforeEach
  void writeTheLogin() {
    here = new Workspace(folder, folder.resolve("bin"));
    here.write(
        "login",
        "THERE=$1 XDG_CACHE_HOME=$PWD/cache JAVA_HOME='%s' exec sh -c \"$2\""
            .formatted(System.getProperty("java.home")));
  }

  @AfterEach
  void close() {
    here.close();
  }

  @Test
  void aHostOnWhichAllItemsFailCostsNoItemAndReturnsOnceItIsRepaired() {
    here.write(
        "work",
        """
        #!/bin/sh
        [ -z "$THERE" ] || grep -q 'is left out' err || { echo Stale file handle | tee -a failures >&2; exit 1; }
        until [ -e failures ] && [ "$(wc -l <failures)" -ge 5 ]; do sleep 0.1; done
        grep -q 'no longer left out' err || sleep 1
        """);
    here.run(0, HOSTS + "--lease 5s --max-attempts 2 --results all.jsonl -- ./work ::: $(seq 100)");

    assertThat(here.text("err"))
        .containsPattern("lab is left out of this run: .*Stale file handle")
        .containsOnlyOnce("lab is no longer left out");
    assertThat(here.lines("all.jsonl"))
        .hasSize(100)
        .anyMatch(line -> line.matches(".*\"earlier\".*\"host\":\"lab\".*"));
    assertThat(here.sh("cut -f2 log").lines()).containsOnly("Host", "lab", here.sh("uname -n"));
  }

  @Test
  void itemsThatFailEverywhereGetTheirAttemptsAndNameTheirHosts() {
    here.run(3, HOSTS + "-- sh -c 'echo $0 >>attempts; false' ::: $(seq 30)");

    assertThat(here.text("err")).doesNotContain("left out");
    assertThat(here.lines("attempts")).hasSize(90);
    assertThat(here.sh("gleaner dead-letters j 2>/dev/null").lines())
        .hasSize(30)
        .allMatch(line -> line.matches(".*3 attempts, exit 1, on .*lab.*"));
  }
}
