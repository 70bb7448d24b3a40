package io.gleaner.deployment;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code .ci/run --release} in a repository whose three stages only note that they ran. */
class ReleaseRunTest {
  private static final Path CI = Path.of("../../.ci");

  private static final String STAGES =
      """
      . .ci/lib/backends.sh
      . .ci/lib/tools.sh
      default_stages=(lint unit)
      other_stages=(faults)
      stages_that_read_text=(lint unit)
      note() { echo "$1" >>.gleaner/ran; }
      report() { echo "$1" | tee -a "$logs/$stage-maven.log"; }
      build_program() { note build; mkdir -p "${GLEANER_PROGRAM%/*}"; cp .ci/run "$GLEANER_PROGRAM"; }
      stage_lint() { build_program; }
      stage_unit() {
        note "unit soak=$soak"
        report '[INFO] Tests run: 3, Failures: 0, Errors: 0, Skipped: 2, Time elapsed: 1 s -- in a.OneTest'
        report '[INFO] Tests run: 1, Failures: 0, Errors: 0, Skipped: 1, Time elapsed: 1 s -- in a.OtherIT'
        report '[INFO] Tests run: 4, Failures: 0, Errors: 0, Skipped: 3'
      }
      stage_faults() {
        note faults
        report '[INFO] Tests run: 1, Failures: 0, Errors: 0, Skipped: 0, Time elapsed: 1 s -- in a.CrashFaultIT'
        check test ! -e .gleaner/broken
      }
      """;

  @TempDir private Path folder;

  private record Run(int code, String output, List<String> ran) {}

  @BeforeEach
  void commitProject() throws Exception {
    Files.createDirectories(folder.resolve(".ci/lib"));
    for (String file : List.of("run", "lib/backends.sh", "lib/tools.sh", "lib/release.sh")) {
      Files.copy(
          CI.resolve(file), folder.resolve(".ci/" + file), StandardCopyOption.COPY_ATTRIBUTES);
    }
    write(".ci/lib/stages.sh", STAGES);
    write(".gitignore", ".gleaner\ntarget\n");
    write("m/src/test/java/a/OneTest.java", "class OneTest {}\n");
    write("m/src/test/java/a/BaseTest.java", "abstract class BaseTest {}\n");
    write("m/src/test/java/a/CrashFaultIT.java", "class CrashFaultIT {}\n");
    assertThat(shell("git init -q").code()).isZero();
    commit("README.md", "A sentence.\n```sh\nan example\n```\n");
  }

  @Test
  void aRepetitionRunsOnlyWhatHasNotPassedAndCountsTheTries() throws Exception {
    write(".gleaner/broken", "");
    Run first = release();
    assertThat(first.code()).isOne();
    assertThat(first.ran()).containsExactly("build", "unit soak=yes", "faults");
    assertThat(first.output()).containsPattern("unit +passed +0:0\\d +3 +1\nfaults +FAILED");

    Files.delete(folder.resolve(".gleaner/broken"));
    Run second = release();
    assertThat(second.code()).isZero();
    assertThat(second.ran()).containsExactly("build", "faults");
    assertThat(second.output())
        .containsPattern("faults +passed +0:0\\d +0 +2\nThe commit is verified");

    assertThat(release().ran()).isEmpty();
  }

  @Test
  void aCorrectedSentenceKeepsTheVerdictOfTheFaultTestsButAChangedExampleDoesNot()
      throws Exception {
    assertThat(release().code()).isZero();

    commit("README.md", "A better sentence.\n```sh\nan example\n```\n");
    assertThat(release().ran()).containsExactly("build", "unit soak=yes");

    commit("README.md", "A better sentence.\n```sh\nanother example\n```\n");
    assertThat(release().ran()).contains("faults");

    commit("m/pom.xml", "<project/>");
    assertThat(release().ran()).contains("faults");
  }

  @Test
  void aChangedTestClassVoidsTheStagesThatRunOrUseIt() throws Exception {
    assertThat(release().code()).isZero();

    commit("m/src/test/java/a/OneTest.java", "class OneTest { int mended; }\n");
    assertThat(release().ran()).containsExactly("build", "unit soak=yes");

    commit("m/src/test/java/a/CrashFaultIT.java", "class CrashFaultIT extends OneTest {}\n");
    assertThat(release().ran()).contains("faults");

    commit("m/src/test/java/a/OneTest.java", "class OneTest { int mendedAgain; }\n");
    assertThat(release().ran()).contains("faults");
  }

  @Test
  void anotherCheckoutContinuesFromCommittedVerdicts() throws Exception {
    Run part = shell(".ci/run --release unit");
    assertThat(part.code()).isOne();
    assertThat(part.ran()).containsExactly("build", "unit soak=yes");
    commitAll();
    assertThat(shell("git clean -qfdx -e ran").code()).isZero();

    Run rest = release();

    assertThat(rest.code()).isZero();
    assertThat(rest.ran()).containsExactly("build", "faults");
  }

  @Test
  void aClassThatIsAlwaysSkippedFailsTheRelease() throws Exception {
    commit("m/src/test/java/a/OtherIT.java", "class OtherIT {}\n");

    Run run = release();

    assertThat(run.code()).isOne();
    assertThat(run.output()).contains("have run in no stage:\na.OtherIT\nIf ");
  }

  @Test
  void aCheckoutWithChangesIsRefused() throws Exception {
    write("README.md", "Not committed.\n");

    Run run = release();

    assertThat(run.code()).isEqualTo(2);
    assertThat(run.output()).contains("Commit or remove them");
    assertThat(run.ran()).isEmpty();
  }

  private Run release() throws Exception {
    return shell(".ci/run --release");
  }

  private void commit(String file, String content) throws Exception {
    write(file, content);
    commitAll();
  }

  private void commitAll() throws Exception {
    Run run =
        shell("git add -A && git -c user.name=test -c user.email=test@localhost commit -qm change");
    assertThat(run.code()).as(run.output()).isZero();
  }

  private Run shell(String line) throws IOException, InterruptedException {
    write(".gleaner/ran", "");
    Process process =
        new ProcessBuilder("sh", "-c", line)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new Run(process.waitFor(), output, Files.readAllLines(folder.resolve(".gleaner/ran")));
  }

  private void write(String file, String content) throws IOException {
    Path path = folder.resolve(file);
    Files.createDirectories(Objects.requireNonNull(path.getParent()));
    Files.writeString(path, content);
  }
}
