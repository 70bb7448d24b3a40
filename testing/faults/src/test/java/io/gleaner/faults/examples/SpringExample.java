package io.gleaner.faults.examples;

import static org.assertj.core.api.Assertions.assertThat;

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
    Path project = folder.resolve("shop");
    try (Stream<Path> files = Files.walk(SOURCE)) {
      for (Path file : files.filter(it -> !it.startsWith(SOURCE.resolve("target"))).toList()) {
        Files.copy(file, project.resolve(SOURCE.relativize(file)));
      }
    }
    String repositories =
        Example.file(INSTALLING, "xml", "<repositories>")
            .replace("file:///srv/maven", release.toUri().toString());
    Path pom = project.resolve("pom.xml");
    Files.writeString(
        pom, Files.readString(pom).replace("</project>", repositories + "</project>"));
    return new SpringExample(project, release);
  }

  /** Runs Maven in the project, and returns its output. */
  public String maven(String... arguments) throws IOException, InterruptedException {
    String local = "-Dmaven.repo.local=" + project.resolveSibling("local-repository");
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
