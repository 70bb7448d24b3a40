package io.gleaner.faults.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;

/** Checks how the program's classes are divided among the jars of the distribution. */
class JarsIT {
  @Test
  void noPackageIsSplitBetweenJars() throws IOException {
    Map<String, Set<String>> jars = new TreeMap<>();
    classes()
        .forEach((name, jar) ->
            jars.computeIfAbsent(name.replaceFirst("/[^/]*$", ""), _ -> new TreeSet<>()).add(jar));

    assertThat(jars)
        .containsKey("io/gleaner/api")
        .allSatisfy((_, names) -> assertThat(names).hasSize(1));
  }

  @Test
  void noTwoClassesHaveTheSameName() throws IOException {
    assertThat(classes().keySet().stream().map(name -> name.replaceFirst(".*/", "")))
        .contains("JobSummary.class")
        .doesNotHaveDuplicates();
  }

  /** Returns the name of the jar for each top-level class. */
  private static Map<String, String> classes() throws IOException {
    Map<String, String> classes = new TreeMap<>();
    try (Stream<Path> files = Files.walk(SeparateWorkers.LIB)) {
      for (Path file : files.toList()) {
        String jar = String.valueOf(file.getFileName());
        if (jar.matches("gleaner-.*\\.jar")) {
          try (ZipFile zip = new ZipFile(file.toFile())) {
            zip.stream()
                .map(ZipEntry::getName)
                .filter(name -> name.matches(".*/\\w+\\.class"))
                .forEach(name -> classes.put(name, jar));
          }
        }
      }
    }
    return classes;
  }
}
