package io.gleaner.faults.compose;

import io.gleaner.faults.story.StoryContract;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Plays the story with {@code docker compose run}. */
@Tag("compose")
class ComposeStoryE2E extends StoryContract {
  private ComposeProject compose;

  @BeforeAll
  static void images(@TempDir Path scratch) {
    ComposeE2E.images(scratch);
  }

  @BeforeEach
  void describeProject() throws IOException {
    String given = System.getenv().getOrDefault("GLEANER_TEST_IMAGE_TAG", "");
    compose = new ComposeProject(project(), given.isEmpty() ? "e2e" : given);
    compose
        .set("RUN_AS", compose.paste("echo $(id -u):$(id -g)").strip())
        .set("ITEMS", "table.csv")
        .set("PARALLELISM", "2")
        .set("WORKER_OPTIONS", "--output " + OUTPUT);
  }

  @AfterEach
  void removeProject() {
    compose.close();
  }

  @Override
  protected Outcome start(Choice choice) throws IOException {
    String output =
        compose
            .set("JOB", "story")
            .set("COMMAND", command("."))
            .set("FILL_OPTIONS", "--csv table.csv --update --max-attempts 1 " + choice.option())
            .runJob();
    int code = Integer.parseInt(output.substring(output.lastIndexOf(' ') + 1));
    return new Outcome(code, output, output, project());
  }

  @Override
  protected boolean hasSeparateWorkers() {
    return true;
  }
}
