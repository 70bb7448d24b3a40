package io.gleaner.faults.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.servers.Promised;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A copy of the Spring Boot example that is built as a company would build it: against a Maven
 * release in a folder, and with a local repository that is empty at first.
 *
 * @param project the folder of the copy
 * @param release the folder to which Gleaner was deployed
 */
public record SpringExample(Path project, Path release) {
  private static final Path SOURCE = ExampleFolder.ROOT.resolve("docs/examples/spring-boot");
  private static final Path INSTALLING =
      ExampleFolder.ROOT.resolve("docs/getting-started/install.md");

  /** Deploys Gleaner and copies the example, both below an empty folder. */
  public static SpringExample prepare(Path folder) throws IOException, InterruptedException {
    Path release = folder.resolve("maven release");
    run(
        folder,
        List.of(ExampleFolder.ROOT.resolve("packaging/maven/deploy").toString(), "maven release"));
    SpringExample example = new SpringExample(SOURCE, release).copyTo(folder.resolve("shop"));
    String repositories =
        Example.file(INSTALLING, "xml", "<repositories>")
            .replace("file:///srv/maven", release.toUri().toString());
    example.edit("pom.xml", "</project>", repositories + "</project>");
    example.edit("build.gradle", "mavenLocal {", "maven { url = '" + release.toUri() + "';");
    return example;
  }

  /** Copies the project's sources to a new folder. The copy shares the local repository. */
  public SpringExample copyTo(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(project)) {
      for (Path file : files.map(project::relativize).toList()) {
        if (Stream.of("target", "build", ".gradle").noneMatch(file::startsWith)) {
          Files.copy(project.resolve(file), folder.resolve(file));
        }
      }
    }
    return new SpringExample(folder, release);
  }

  /** Replaces a text that a file of the project must contain. */
  public void edit(String file, String text, String replacement) throws IOException {
    String content = Files.readString(project.resolve(file));
    assertThat(content).as(file).contains(text);
    Files.writeString(project.resolve(file), content.replace(text, replacement));
  }

  /** Returns where Maven and Gradle put the service's jar. */
  public Path jar() {
    return project.resolve("target/shop.jar");
  }

  /** Runs the Gradle of {@code GLEANER_TEST_GRADLE} in the project, or skips the test. */
  public void gradle(String... arguments) throws IOException, InterruptedException {
    String gradle = System.getenv().getOrDefault("GLEANER_TEST_GRADLE", "");
    if (gradle.isEmpty()) {
      Promised.missing("gradle", "GLEANER_TEST_GRADLE does not name Gradle's launcher");
    }
    String home = "--gradle-user-home=" + release.resolveSibling("gradle-home");
    run(
        project,
        Stream.concat(Stream.of(gradle, "--no-daemon", home), Stream.of(arguments)).toList());
  }

  /** Runs Maven in the project, and returns its output. */
  public String maven(String... arguments) throws IOException, InterruptedException {
    String local = "-Dmaven.repo.local=" + release.resolveSibling("local-repository");
    return run(
        project,
        Stream.concat(Stream.of("mvn", "-B", "-ntp", local), Stream.of(arguments)).toList());
  }

  /** Runs a command that must succeed within ten minutes, and returns its output. */
  public static String run(Path folder, List<String> command)
      throws IOException, InterruptedException {
    Path output = Files.createTempFile("output", ".txt");
    Process process =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      boolean ended = process.waitFor(10, TimeUnit.MINUTES);
      String text = Files.readString(output);
      assertThat(ended && process.exitValue() == 0).as("%s succeeds:%n%s", command, text).isTrue();
      return text;
    } finally {
      process.destroyForcibly();
      Files.delete(output);
    }
  }
}
