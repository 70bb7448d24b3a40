package io.gleaner.faults.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Replaces a coordinator where the working folder or a redirection matters, with the assembled
 * program.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class ReplacedCoordinatorIT {
  /**
   * The first coordinator, in the folder volume, is stopped when it has collected two of four
   * results.
   */
  private static final String BEGINNING =
      """
      mkdir volume reader && cd volume
      coordinator() { XDG_STATE_HOME=$top/$1 exec "$gleaner" fill --job j --follow --chunk 0 ::: 1 2 3 4 >>out; }
      work() { "$gleaner" worker --job j -c 1 "$@" --send-output --output 'f{}' -- sh -c 'echo $0 | tee $1' {} {output}; }
      coordinator first &
      work --max-items 2
      until [ "$(wc -l <out)" = 2 ]; do "$gleaner" status j >/dev/null; done
      kill $! && wait $!
      work
      """;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"true", "rm -r $top/first"})
  void theSuccessorContinuesTheFileThatItsPredecessorHasAppendedTo(String fateOfState)
      throws Exception {
    assertThat(run(fateOfState + "; (coordinator second)")).isZero();

    assertThat(Files.readAllLines(folder.resolve("volume/out")))
        .containsExactlyInAnyOrder("1", "2", "3", "4");
  }

  @Test
  void aReaderInAnotherFolderLeavesTheSentFilesToTheCoordinator() throws Exception {
    String reader =
        "(cd ../reader; XDG_STATE_HOME=$top/first \"$gleaner\" results j; echo $? >../code)";

    assertThat(run(reader + "; (coordinator first)")).isZero();

    assertThat(folder.resolve("code")).hasContent("1");
    assertThat(folder.resolve("reader")).isEmptyDirectory();
    assertThat(folder.resolve("volume").toFile().list())
        .containsExactlyInAnyOrder("out", "f1", "f2", "f3", "f4");
  }

  private int run(String rest) throws Exception {
    try (RestorableRedis redis = new RestorableRedis(folder)) {
      ProcessBuilder shell =
          new ProcessBuilder("sh", "-c", BEGINNING + rest)
              .directory(folder.toFile())
              .redirectErrorStream(true)
              .redirectOutput(folder.resolve("messages").toFile());
      shell.environment().keySet().removeIf(name -> name.startsWith("GLEANER_"));
      shell
          .environment()
          .putAll(
              Map.of(
                  "gleaner",
                      Path.of(System.getProperty("gleaner.program", "gleaner"))
                          .toAbsolutePath()
                          .toString(),
                  "top", folder.toString(),
                  "XDG_STATE_HOME", folder.resolve("elsewhere").toString(),
                  "GLEANER_BROKER", redis.uri(),
                  "GLEANER_LEDGER", redis.uri()));
      Process process = shell.start();
      try {
        return process.waitFor();
      } finally {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
      }
    }
  }
}
