package io.gleaner.faults.kubernetes;

import static io.gleaner.faults.examples.ExampleProject.THUMBNAILS;
import static io.gleaner.faults.examples.ExampleProject.assertThumbnails;

import io.gleaner.servers.Promised;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs the overlay of the thumbnails example as its README says, but in a namespace of its own. */
@Tag("kubernetes")
@Timeout(1_200)
class ThumbnailsOverlayE2E {
  // Only root could delete the servers' volumes.
  @TempDir(cleanup = CleanupMode.NEVER)
  private Path checkout;

  @Test
  void everyPictureGetsAThumbnail() throws IOException {
    ClusterNamespace.missing().ifPresent(why -> Promised.missing("kubernetes", why));
    Path project = THUMBNAILS.copyBelow(checkout);
    Programs.run("", List.of("cp", "-R", Overlay.MANIFESTS.toString(), checkout + "/")).orThrow();

    try (Installation site = new Installation(checkout)) {
      site.install();
      String commands =
          THUMBNAILS
              .block("sh", "run-job")
              .replace("kind load docker-image", ClusterImages.loadCommand())
              .replace("run-job .", "run-job " + site.overlay("thumbnails", project, ""));
      String script = "cd '" + checkout + "'\n" + THUMBNAILS.setup() + commands;
      Programs.run("", site.cluster().asUser(List.of("bash", "-ec", script))).orThrow();
    }

    assertThumbnails(project.resolve("fetched/small"), 8);
  }
}
