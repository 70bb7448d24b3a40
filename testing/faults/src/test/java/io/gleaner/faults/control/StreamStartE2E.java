package io.gleaner.faults.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Tests a stream handler that starts for one worker and fails to start for the other. */
@Timeout(600)
class StreamStartE2E {
  /**
   * The first handler pauses after two items, until the second handler's worker has reported its
   * failure.
   */
  private static final String PROGRAM =
      """
      if ! mkdir first 2>/dev/null; then
        until [ -e two-done ]; do sleep 0.1; done
        echo no room on this GPU >&2; exit 2
      fi
      answers=0
      while IFS= read -r line; do
        i=${line#*:} i=${i%%,*}
        if [ $((answers += 1)) = 3 ]; then
          touch two-done
          until grep -q 'before it had read an item' command.log; do sleep 0.1; done
        fi
        echo '{"ok":true,"index":'$i'}'
      done
      """;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @Test
  void costsThatWorkerAndNotTheJob() {
    try (Coordination here = new Coordination(folder, Map.of())) {
      here.write("program", PROGRAM);
      here.write("items", "item\n".repeat(200));
      String line = "run -a items -p2 -c1 --max-attempts=1 --handler=stream -- sh program";
      assertThat(here.gleaner(line.split(" ", -1))).contains("complete: 200 items done");
    }
  }
}
