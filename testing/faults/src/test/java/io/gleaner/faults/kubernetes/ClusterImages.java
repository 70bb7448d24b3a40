package io.gleaner.faults.kubernetes;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds images with Docker and loads them into the cluster, whatever its container runtime.
 * GLEANER_TEST_LOAD_IMAGES is a shell command that takes the images' names, such as {@code kind
 * load docker-image}. Without it, the cluster must be able to use Docker's images directly.
 */
public final class ClusterImages {
  private static String tag = "";

  private ClusterImages() {}

  /** Returns the tag of Gleaner's images. The first call builds and loads them. */
  public static synchronized String tag() {
    if (tag.isEmpty()) {
      String given = System.getenv().getOrDefault("GLEANER_TEST_IMAGE_TAG", "");
      String chosen = given.isEmpty() ? build() : given;
      load(List.of("gleaner-worker:" + chosen, "gleaner-coordinator:" + chosen));
      tag = chosen;
    }
    return tag;
  }

  /** Returns the command that loads images, or one that does nothing. */
  static String loadCommand() {
    String command = System.getenv().getOrDefault("GLEANER_TEST_LOAD_IMAGES", "");
    return command.isEmpty() ? "true" : command;
  }

  static void load(List<String> images) {
    List<String> command = new ArrayList<>(List.of("sh", "-c", loadCommand() + " \"$@\"", "sh"));
    command.addAll(images);
    Programs.run("", command).orThrow();
  }

  private static String build() {
    Path program = Path.of(System.getProperty("gleaner.program", "gleaner"));
    String distribution = program.normalize().resolve("../..").normalize().toString();
    String script = "../../packaging/images/build";
    Programs.run("", List.of(script, "--distribution", distribution, "--tag", "e2e")).orThrow();
    return "e2e";
  }
}
