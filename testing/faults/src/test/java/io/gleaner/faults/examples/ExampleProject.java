package io.gleaner.faults.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;

/** A project in docs/examples, whose README has the commands that tests run. */
public enum ExampleProject {
  THUMBNAILS("docs/examples/thumbnails"),
  SAMPLE_SHEET("docs/examples/sample-sheet");

  private final String path;

  ExampleProject(String path) {
    this.path = path;
  }

  /** Copies the project to its usual path below {@code checkout}, and returns the copy. */
  public Path copyBelow(Path checkout) throws IOException {
    Path copy = Files.createDirectories(checkout.resolve(path));
    copyFilesTo(copy);
    return copy;
  }

  /** Copies the project's files, except those that running it has made. */
  public void copyFilesTo(Path folder) throws IOException {
    List<String> generated = Files.readAllLines(source().resolve(".gitignore"));
    try (Stream<Path> files = Files.list(source())) {
      for (Path file : files.toList()) {
        String name = file.getFileName().toString();
        if (!generated.contains(name)) {
          Files.copy(file, folder.resolve(name), StandardCopyOption.COPY_ATTRIBUTES);
        }
      }
    }
  }

  /** Returns the commands that enter the project from the top of a checkout, and make its data. */
  public String setup() throws IOException {
    return block("sh", "cd " + path);
  }

  /** Returns the README's first block in this language that contains these words. */
  public String block(String language, String words) throws IOException {
    return Example.file(source().resolve("README.md"), language, words);
  }

  /** Asserts that a folder has a complete thumbnail of each of the first pictures. */
  public static void assertThumbnails(Path folder, int count) {
    for (int number = 1; number <= count; number++) {
      assertThat(folder.resolve("rings-" + number + ".pgm"))
          .content()
          .startsWith("P2\n80 60\n255\n")
          .hasLineCount(3 + 80 * 60);
    }
  }

  private Path source() {
    return ExampleFolder.ROOT.resolve(path);
  }
}
