package io.gleaner.faults.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Makes the AOT caches in a copy of the distribution, and runs it while they fit and after that.
 */
class AotCacheE2E extends ShellLines {

  private static final String CACHED =
      "io.gleaner.process.ClassPreloader source: shared objects file";

  @Test
  void bothProgramsUseTheirCachesAndOneThatDoesNotFitOnlyCostsTime() {

    succeed("cp -R \"$(dirname gleaner )/..\" copy && $copy archive-classes");

    assertThat(logOfRun("-Xshare:auto"))
        .contains(
            "Using AOT-linked classes: true",
            "WorkerMain source: shared objects file",
            "GleanerMain source: shared objects file",
            "com.rabbitmq.client.ConnectionFactory source: shared objects file")
        .doesNotContain("Using AOT-linked classes: false", "AOT code entries");
    for (String option :
        List.of("-Xshare:off", "-XX:+UseZGC", "--add-opens=java.base/java.lang=ALL-UNNAMED")) {
      assertThat(logOfRun(option)).as(option).contains("ClassPreloader");
    }
    succeed("ulimit -v 921600; $copy run -- echo ::: a");
    succeed("touch -d 2020-01-01 copy/lib/gleaner-common-*.jar");
    assertThat(logOfRun("")).contains("ClassPreloader").doesNotContain(CACHED);
  }

  /**
   * Checks that a run with a separate worker is correct and quiet, and returns what both JVMs have
   * logged.
   */
  private String logOfRun(String option) {
    succeed(
        "GLEANER_JAVA_OPTS='"
            + option
            + " -Xlog:aot*,class+load:log.%p' $copy run --quiet -p 1 -c 1 -- echo ::: a; cat log.* >log; rm log.*");
    assertThat(lines("out")).as(option).containsExactly("a");
    return String.join("\n", lines("log"));
  }

  private void succeed(String line) {
    int code = exit(shell("set -e; copy=copy/bin/gleaner; exec >out 2>&1; " + line));
    assertThat(code).as("%s: %s", line, lines("out")).isZero();
  }
}
