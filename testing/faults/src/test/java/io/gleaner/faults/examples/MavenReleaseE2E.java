package io.gleaner.faults.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("release")
@Timeout(1200)
class MavenReleaseE2E {
  @Test
  void theSpringExampleBuildsAgainstTheDeployedFolderAlone(@TempDir Path folder) throws Exception {
    SpringExample example = SpringExample.prepare(folder);

    example.maven("-DskipTests", "package");

    List<String> libraries =
        entries(example.jar()).stream()
            .filter(name -> name.startsWith("BOOT-INF/lib/gleaner-"))
            .map(name -> name.replaceAll(".*/|\\.jar$", ""))
            .toList();
    assertThat(libraries).anyMatch(name -> name.startsWith("gleaner-client-"));
    for (String library : libraries) {
      assertThat(entries(find(example.release(), library + "-sources.jar")))
          .anyMatch(name -> name.endsWith(".java"));
      assertThat(entries(find(example.release(), library + "-javadoc.jar"))).contains("index.html");
    }
  }

  private static Path find(Path folder, String name) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      return files
          .filter(file -> file.endsWith(name))
          .findAny()
          .orElseThrow(() -> new AssertionError(name + " was not deployed"));
    }
  }

  private static List<String> entries(Path jar) throws IOException {
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      return zip.stream().map(ZipEntry::getName).toList();
    }
  }
}
