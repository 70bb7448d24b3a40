package io.gleaner.faults.compose;

import static io.gleaner.faults.examples.ExampleProject.THUMBNAILS;
import static io.gleaner.faults.examples.ExampleProject.assertThumbnails;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the thumbnails example with compose, as its README says. */
@Tag("compose")
@Timeout(900)
class ThumbnailsComposeE2E {
  @TempDir private Path checkout;

  @Test
  void everyPictureGetsAThumbnail() throws IOException {
    ComposeE2E.images(checkout);
    Path project = THUMBNAILS.copyBelow(checkout);
    Files.createSymbolicLink(checkout.resolve("compose"), Path.of("../../compose").toRealPath());
    // The test keeps its own unique project name.
    String commands =
        THUMBNAILS.block("sh", "docker compose").replaceAll(" COMPOSE_PROJECT_NAME=\\S+", "");
    String script = "set -e; cd '" + checkout + "'\n" + THUMBNAILS.setup() + commands;

    try (ComposeProject compose = new ComposeProject(checkout, ComposeE2E.TAG)) {
      assertThat(compose.paste(script)).contains("8 done, 0 failed");
    }

    assertThumbnails(project.resolve("from-compose"), 8);
  }
}
