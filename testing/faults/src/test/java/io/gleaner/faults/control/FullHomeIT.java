package io.gleaner.faults.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.Test;

/** Runs with a cache folder on a small disk that is full. */
class FullHomeIT extends ShellLines {
  private static final String MOUNT = "mount -t tmpfs -o size=64k none cache";

  @Test
  void aRunStartsAlthoughItsCacheIsFull() {
    assumeTrue(
        exit(shell("mkdir cache && unshare -m " + MOUNT)) == 0, "only root can mount a small disk");
    write(
        "script",
        program(
            MOUNT
                + " && head -c 64k /dev/zero >cache/full\nXDG_CACHE_HOME=$PWD/cache gleaner run -- echo ::: a"));

    int code = exit(shell("unshare -m sh script >out 2>said"));

    assertThat(code).as("%s", lines("said")).isZero();
    assertThat(lines("out")).containsExactly("a");
  }
}
