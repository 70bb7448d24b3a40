package io.gleaner.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.settings.HandlerDigest;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WorkFingerprintTest {

  @TempDir private Path top;

  @Test
  void equalProjectsAgreeWhateverTheirFolderSlotsDataAndEnvironment() throws IOException {
    Path one = project("one");
    Path two = project("two");
    Files.writeString(two.resolve("table.csv"), "other data");
    Files.writeString(two.resolve("env/bin/tool"), "#!/another/python");
    HandlerSettings larger =
        HandlerSettings.DEFAULT
            .withConcurrency(8)
            .with(JobSettings.ITEM_TIMEOUT, Duration.ofHours(1))
            .with(JobSettings.ENV, List.of("CUDA_VISIBLE_DEVICES=1", "API_TOKEN=new"));

    assertThat(digest(two, larger, "")).isEqualTo(digest(one, HandlerSettings.DEFAULT, ""));
  }

  @Test
  void argumentsOptionsAndHelperFilesCount() throws IOException {
    Path project = project("one");
    List<String> digests = new ArrayList<>();
    digests.add(digest(project, HandlerSettings.DEFAULT, ""));
    digests.add(digest(project, HandlerSettings.DEFAULT, " --fast"));
    digests.add(
        digest(project, HandlerSettings.DEFAULT.with(JobSettings.ENV, List.of("UNIT=feet")), ""));
    digests.add(digest(project, HandlerSettings.DEFAULT.with(JobSettings.OUTPUT, "{}.out"), ""));
    Files.writeString(project.resolve("lib.sh"), "scale=2");
    digests.add(digest(project, HandlerSettings.DEFAULT, ""));

    assertThat(digests).doesNotHaveDuplicates();
  }

  @Test
  void theBordersOfWordsCount() {
    Function<List<String>, String> digest =
        words ->
            new WorkFingerprint(
                    HandlerSettings.DEFAULT,
                    words.stream().map(Bytes::utf8).toList(),
                    CommandReading.NONE,
                    "")
                .compute();

    assertThat(digest.apply(List.of("echo", "$A"))).isNotEqualTo(digest.apply(List.of("echo $A")));
  }

  @Test
  void theDigestsThatJobsHaveStoredStayValid() throws IOException {
    assertThat(digest(project("one"), HandlerSettings.DEFAULT, "")).isEqualTo("1defd44a08fcbb63");
  }

  @Test
  void aJavaHandlerHasTheSameDigestWithoutTheReadingOfACommand() throws IOException {
    HandlerSettings handler =
        HandlerSettings.DEFAULT
            .with(JobSettings.CLASSPATH, project("one").toString())
            .with(JobSettings.HANDLER, "example.Größe");
    CommandReading reading = CommandReading.of(handler, List.of(), Map.of());

    assertThat(new HandlerDigest(handler, "").compute())
        .isEqualTo(new WorkFingerprint(handler, List.of(), reading, "").compute());
  }

  private Path project(String name) throws IOException {
    Path folder = top.resolve(name);
    Files.createDirectories(folder.resolve("env/bin"));
    Files.writeString(folder.resolve("env/pyvenv.cfg"), "");
    Files.setPosixFilePermissions(
        Files.writeString(folder.resolve("env/bin/tool"), "#!/some/python"),
        PosixFilePermissions.fromString("rwx------"));
    Files.writeString(folder.resolve("main.sh"), ". ./lib.sh\ncat table.csv\n");
    Files.writeString(folder.resolve("lib.sh"), "scale=1");
    Files.writeString(folder.resolve("table.csv"), "data");
    return folder;
  }

  private static String digest(Path project, HandlerSettings handler, String arguments) {
    List<Bytes> command = List.of(Bytes.utf8("sh " + project + "/main.sh {} | tool" + arguments));
    Map<String, String> env = Map.of("PATH", project + "/env/bin:/usr/bin:/bin");
    return new WorkFingerprint(
            handler, command, CommandReading.of(handler, command, env, project), "")
        .compute();
  }
}
