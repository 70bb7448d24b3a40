package io.gleaner.coordinator.job.sources;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.input.ItemFormat;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.disk.FileDigests;
import io.gleaner.disk.FileStamp;
import io.gleaner.item.Bytes;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Holds the digests that release 0.3.0 has computed for some files, and that Jobs have stored. */
@NullMarked
class RecordedDigestsTest {
  private static final String FILES =
      """
      mkdir -p lib/sub lib/.hidden lib/__pycache__ env/bin env/conda-meta
      printf '#!/bin/sh\\necho 1\\n' >step.sh
      echo a >lib/a && echo b >lib/sub/b && echo c >lib/.hidden/c && echo d >lib/__pycache__/d && echo e >lib/.e
      ln -s sub lib/link && ln -s nowhere lib/broken && ln -s .. lib/sub/up
      echo tool >env/bin/tool && echo '{}' >env/conda-meta/pixi
      { printf 'PK\\005\\006' && head -c 18 /dev/zero; } >tool.jar
      find . -exec env TZ=UTC touch -h -t 202001010000 {} +
      """;
  private static final String RECORD =
      """
      --env+A 64409e69f441fef8e96a18abde9f045bb9f09c6336447271967f9199f3796fef
      --env+Q 275a53ff6d8806933743f85cfe80f59e459e2ba83f2ff77ab490062c808f9d1a
      --software e5f2e2651667a2e9
      HERE/lib ad1dee44
      HERE/step.sh e66d2d27
      HERE/tool.jar 9af2182c
      """;

  @TempDir Path folder;

  @BeforeEach
  void createFiles() throws IOException, InterruptedException {
    assertThat(new ProcessBuilder("sh", "-ec", FILES).directory(folder.toFile()).start().waitFor())
        .isZero();
  }

  @Test
  void inputsKeepTheirVersions() {
    long time = 1_577_836_800_000_000_000L;

    assertThat(FileStamp.of(folder.resolve("lib")))
        .isEqualTo(new FileStamp(5890070743832879546L, time, true));
    assertThat(FileStamp.of(folder.resolve("step.sh")))
        .isEqualTo(new FileStamp(-7962633238108288598L, time, false));
    assertThat(FileDigests.signature(folder.resolve("lib")))
        .isEqualTo("43d85c913a86c88c0b76dd15b1b247158c06342ea930029c030dd0dcc4a9d5a2");
  }

  @Test
  void anUpgradeFindsNoChangeButAnEditDoes() throws IOException {
    SourceRecord record = SourceRecord.parse(RECORD.replace("HERE", folder.toString()));

    assertThat(record.changes(sources("tools:1"))).isEmpty();

    Files.writeString(folder.resolve("step.sh"), "edited");
    assertThat(record.changes(sources("tools:1")))
        .containsExactly(new SourceChange(Role.PROGRAM, folder + "/step.sh"));
  }

  @Test
  void whatAReleaseDidNotRecordCountsFromTheFirstRunOn() {
    SourceRecord record = SourceRecord.parse(RECORD.replace("HERE", folder.toString()));

    record.complete(sources("tools:1"));

    assertThat(record.changes(sources("tools:2")))
        .containsExactly(new SourceChange(Role.IMAGE, "the pods' image"));
  }

  private WorkSources sources(String image) {
    Settings settings =
        Settings.NONE
            .with(JobSettings.ENV, List.of("Q", "A=b"))
            .with(JobSettings.SOFTWARE, folder + "/env")
            .with(JobSettings.SEND, List.of(folder + "/lib"));
    List<Bytes> command =
        Stream.of("sh", folder + "/step.sh", folder + "/tool.jar").map(Bytes::utf8).toList();
    return WorkSources.of(
        JobDescription.of(ItemFormat.LINES, command, settings),
        Map.of("Q", "1"),
        Surroundings.remote(image));
  }
}
