package io.gleaner.coordinator.job.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.job.sources.Role;
import io.gleaner.coordinator.job.sources.WorkSources;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.notation.JobName;
import io.gleaner.statefolder.StateEntry;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JobFilesTest {
  @TempDir Path path;
  private final List<String> notices = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(strings = {"", "{}", "{'uid':'u','count':'x'}", "{'uid':'u','standing':'%'}"})
  void theErrorForADamagedDescriptionOfTheLogNamesTheFile(String json) throws IOException {
    Path file = Files.writeString(path.resolve("earlier-u"), json.replace('\'', '"'));

    assertThatThrownBy(() -> files("u").earlier())
        .isInstanceOf(GleanerException.class)
        .hasMessageContainingAll(file.toString(), "damaged");
  }

  @Test
  void deletingAJobRemovesItsAttemptsBesideTheUsersLogAndKeepsTheLog(@TempDir Path work)
      throws IOException {
    String uid = UUID.randomUUID().toString();
    Path log = Files.writeString(work.resolve("out.jsonl"), "{}\n");
    Files.writeString(
        Files.createDirectory(work.resolve(".gleaner-attempts-" + uid)).resolve("part"), "half");

    files(uid).deleteHiddenFilesAt(log);

    assertThat(work.toFile().list()).containsExactly("out.jsonl");
  }

  @Test
  void theEmptySourcesOfAnEarlierReleaseAreValid() throws IOException {
    Files.createFile(path.resolve("sources-u"));

    assertThat(ResultSources.differences(files("u"), WorkSources.NONE, Role::needsChoice))
        .isEmpty();
  }

  @Test
  void sourcesThatWereCutShortOrRemovedNeverMeanUnchanged() throws IOException {
    JobNotes notes = files("u").notes();
    notes.put(StateEntry.SOURCES, "./script 1\n");
    notes.write();
    Path note = path.resolve("sources-u");
    byte[] whole = Files.readAllBytes(note);
    assertThat(ResultSources.differences(files("u"), WorkSources.NONE, Role::needsChoice))
        .isEmpty();

    for (int length = 0; length < whole.length; length++) {
      Files.write(note, Arrays.copyOf(whole, length));
      assertThat(ResultSources.differences(files("u"), WorkSources.NONE, Role::needsChoice))
          .singleElement()
          .asString()
          .contains("damaged");
    }
    Files.delete(note);
    assertThat(ResultSources.differences(files("u"), WorkSources.NONE, Role::needsChoice))
        .singleElement()
        .asString()
        .contains("missing");
  }

  @Test
  void resultsThatTheLedgerDoesNotKnowAreSetAsideUntilTheirLedgerIsBack() throws IOException {
    Files.writeString(files("old").results(), "precious\n");
    Files.writeString(files("old").items(), "list");
    Files.writeString(files("idle").items(), "a Job without results");

    JobFiles other = files("new").prepare(Notices.to(notices::add));

    assertThat(other.folder().names()).containsExactly("set-aside");
    assertThat(notices).singleElement().asString().contains("set-aside/results-old", "9 bytes");

    JobFiles back = files("old").prepare(Notices.to(notices::add));

    assertThat(back.folder().names()).containsExactly("items-old", "results-old");
    assertThat(back.results()).hasContent("precious");
    assertThat(notices).hasSize(1);
  }

  private JobFiles files(String uid) {
    return new JobFiles(new StateFolder(new JobName("n"), path), uid);
  }
}
