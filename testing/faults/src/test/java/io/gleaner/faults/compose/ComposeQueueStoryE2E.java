package io.gleaner.faults.compose;

import io.gleaner.faults.story.QueueStoryContract;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Plays the story from a queue with {@code docker compose run}. */
@Tag("compose")
class ComposeQueueStoryE2E extends QueueStoryContract {
  private ComposeProject compose;

  @BeforeAll
  static void images(@TempDir Path scratch) {
    ComposeE2E.images(scratch);
  }

  @BeforeEach
  void startBroker() throws IOException {
    String given = System.getenv().getOrDefault("GLEANER_TEST_IMAGE_TAG", "");
    compose = new ComposeProject(project(), given.isEmpty() ? "e2e" : given);
    compose
        .set("RUN_AS", compose.paste("echo $(id -u):$(id -g)").strip())
        .set("JOB", "story")
        .set("PARALLELISM", "2")
        .set("WORKER_OPTIONS", WORKER_OPTIONS)
        .compose("up", "--detach", "--wait", "rabbitmq");
  }

  @AfterEach
  void removeProject() {
    compose.close();
  }

  @Override
  protected String producerUri() {
    String address = compose.compose("port", "rabbitmq", "5672").strip();
    return compose
        .compose("exec", "-T", "rabbitmq", "cat", "/run/secrets/producer-uri")
        .replace("rabbitmq:5672", address);
  }

  @Override
  protected Outcome start(Choice choice, String fillOptions) throws IOException {
    String output =
        compose
            .set("COMMAND", command("."))
            .set("FILL_OPTIONS", fillOptions + " --update " + choice.option())
            .runJob();
    int code = Integer.parseInt(output.substring(output.lastIndexOf(' ') + 1));
    return new Outcome(code, output, output, project());
  }

  @Override
  protected void removeCoordinator() {
    compose.paste("docker kill $(docker compose ps --all --quiet coordinator)");
  }

  @Override
  protected boolean replacesCoordinator() {
    return false;
  }

  @Override
  protected boolean hasSeparateWorkers() {
    return true;
  }
}
