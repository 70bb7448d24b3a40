package io.gleaner.faults.examples;

import static io.gleaner.faults.examples.ExampleProject.SAMPLE_SHEET;
import static io.gleaner.faults.examples.ExampleProject.THUMBNAILS;
import static io.gleaner.faults.examples.ExampleProject.assertThumbnails;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows the READMEs of the example projects, as far as they need only this machine. */
@Tag("examples")
@Timeout(600)
class ExampleProjectsE2E {
  @TempDir private Path checkout;

  @Test
  void onlyNewAndChangedPicturesGetNewThumbnails() throws Exception {
    Path project = THUMBNAILS.copyBelow(checkout);
    String run = THUMBNAILS.block("sh", "gleaner run");

    String printed =
        paste(THUMBNAILS.setup() + run + THUMBNAILS.block("sh", "make-pictures 8") + run);

    assertThat(printed).contains(THUMBNAILS.block("text", "up to date"));
    assertThumbnails(project.resolve("small"), 10);
  }

  @Test
  void theSampleSheetGivesTheTotalsThatItsPageShows() throws Exception {
    Path project = SAMPLE_SHEET.copyBelow(checkout);

    String printed = paste(SAMPLE_SHEET.setup() + SAMPLE_SHEET.block("sh", "--job kmers"));

    assertThat(printed).contains(SAMPLE_SHEET.block("text", "distinct"));
    assertThat(project.resolve("counts/phage.txt")).content().hasLineCount(964);
    assertThat(project.resolve("samples.csv"))
        .hasContent(SAMPLE_SHEET.block("csv", "threads"))
        .hasContent(
            Example.file(ExampleFolder.ROOT.resolve("docs/guides/resources.md"), "csv", "threads"));
  }

  /** Runs lines that must all succeed, and returns what they printed. */
  private String paste(String lines) throws IOException, InterruptedException {
    try (ExampleFolder folder = new ExampleFolder(checkout)) {
      String printed = folder.run("set -e\n" + lines + "echo succeeded");
      assertThat(printed).endsWith("succeeded\n");
      return printed;
    }
  }
}
