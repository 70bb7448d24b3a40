package io.gleaner.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SlurmWatchTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  @TempDir private Path folder;
  private final List<Duration> timesLeft = new ArrayList<>();
  private final List<Boolean> handovers = new ArrayList<>();

  @Test
  void slurmIsAskedAfterHalfTheTimeAfterAChangeAndAfterASuspension() throws IOException {
    SlurmWatch watch = watch();
    Files.writeString(folder.resolve("time-left.sh"), "echo 500");
    for (int second = 0; second < 200; second++) {
      watch.checkTimeLeft(SECOND);
    }
    assertThat(timesLeft).containsExactly(Duration.ofSeconds(500));

    Files.writeString(folder.resolve("w.times"), "100 200");
    watch.checkTimeLeft(SECOND);
    watch.checkTimeLeft(SECOND);
    assertThat(timesLeft).hasSize(2);

    watch.checkTimeLeft(Duration.ofSeconds(30));
    assertThat(timesLeft).hasSize(3);
  }

  @Test
  void theLimitStaysIfSlurmDoesNotAnswer() throws IOException {
    Files.writeString(folder.resolve("time-left.sh"), "exit 1");
    watch().checkTimeLeft(Duration.ofSeconds(30));
    assertThat(timesLeft).isEmpty();
  }

  @Test
  void aHandoverEndsWhenItsFileIsEmptyButNotWhenItIsUnreadable() throws IOException {
    SlurmWatch watch = watch();
    Path file = Files.writeString(folder.resolve("handover"), "7 100");
    watch.checkHandover();
    Files.delete(file);
    watch.checkHandover();
    assertThat(handovers).containsExactly(true);

    Files.createFile(file);
    watch.checkHandover();
    assertThat(handovers).containsExactly(true, false);
  }

  private SlurmWatch watch() {
    return new SlurmWatch(
        folder.resolve("w"), Duration.ofSeconds(100), timesLeft::add, handovers::add);
  }
}
