package io.gleaner.faults.history;

import io.gleaner.simulation.history.files.FileHistory;
import io.gleaner.simulation.history.files.FileJudge;
import io.gleaner.simulation.history.files.Site;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Plays one history of files on RabbitMQ. The second Job has embedded servers, because two Jobs of
 * one name on the same servers would be one Job.
 */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class FileHistoryServersIT {
  private static final int SEED = 1;

  @Test
  void everyFileStaysUnlessTheRulesLetItGo(@TempDir Path folder) throws IOException {
    Map<String, String> servers = RefreshHistoriesE2E.servers();
    FileHistory history = FileHistory.generate(SEED, 3, /* sent= */ false);
    Site site = Site.in(folder);
    try (ProgramFileDriver driver =
        new ProgramFileDriver(history, site) {
          @Override
          protected Map<String, String> variables(FileHistory.Job job) {
            return job.key().equals("A") ? servers : Map.of();
          }
        }) {
      // A failed test may have left the Job on the servers.
      driver.delete(new FileHistory.Job("A", FileHistory.JOB_NAME, ""));
      FileJudge.play(history, driver, site);
    }
  }
}
