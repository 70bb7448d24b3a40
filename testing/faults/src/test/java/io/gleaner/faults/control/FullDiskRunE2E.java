package io.gleaner.faults.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.disk.SmallDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests {@code gleaner run} on the assembled program when a disk is full. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class FullDiskRunE2E extends ShellLines {
  private static final int ITEMS = 30;
  private static final String[] RUN = {
    "run", "--job=full", "-a=items", "-p=1", "--keep-order", "--drain=1s", "--", "sh", "slow"
  };

  @Test
  void aSignalEndsTheWaitForRoomAndTheSameCommandDoesTheRest() throws Exception {
    Path state = Files.createDirectory(folder.resolve("state"));
    try (SmallDisk disk = SmallDisk.mount(state, 8);
        Coordination here = new Coordination(folder, Map.of())) {
      here.write("slow", "sleep 0.2; echo out $1; echo ran >>ran\n");
      here.write("items", numbers("%d\n"));
      Process run = here.begin("first", RUN);
      here.awaitLines("ran", 3);

      disk.fill();
      here.awaitLine("first", "disk full: there is no room for " + state);
      run.destroy();

      assertThat(run.waitFor(60, TimeUnit.SECONDS)).isTrue();
      assertThat(run.exitValue()).as("%s", here.lines("first")).isEqualTo(75);
      assertThat(here.lines("first")).anyMatch(line -> line.contains("Resume with: "));

      disk.free();
      assertThat(here.gleaner(RUN).lines().filter(line -> line.startsWith("out ")))
          .as("the file of the first run is another: all are shown")
          .containsExactlyElementsOf(numbers("out %d\n").lines().toList());
    }
  }

  @Test
  void aDeviceThatIsAlwaysFullIsNotWaitedForAndTheResultsAreKept() {
    assertThat(exit(shell("gleaner run -k -- echo ::: a b >/dev/full 2>err"))).isEqualTo(1);

    String resume = String.join(" ", lines("err")).replaceFirst(".*Resume with: ", "");
    write("resume", resume);
    assertThat(exit(shell("sh resume >out 2>err"))).as(resume).isZero();
    assertThat(lines("out")).containsExactly("a", "b");
  }

  private static String numbers(String format) {
    return IntStream.range(0, ITEMS).mapToObj(format::formatted).reduce("", String::concat);
  }
}
