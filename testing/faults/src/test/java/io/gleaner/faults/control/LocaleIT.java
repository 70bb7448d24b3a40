package io.gleaner.faults.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The assembled program where Java would write numbers with digits that no other program reads. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class LocaleIT {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @Test
  void aJobRunsInEgypt() {
    Map<String, String> arabic =
        Map.of("GLEANER_JAVA_OPTS", "-Duser.language=ar -Duser.country=EG");
    try (Coordination here = new Coordination(folder, arabic)) {
      String said = here.gleaner("run", "-k", "--", "echo", "{#}", "{}", ":::", "a", "b");

      assertThat(said).contains("1 a\n2 b\n").contains("complete: 2 items done");
    }
  }
}
