package io.gleaner.faults.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Links between the pages lead to a file that is there, and to a heading that it has. */
class LinksTest {
  private static final Pattern BLOCK = Pattern.compile("(?ms)^```.*?^```$");
  private static final Pattern LINK = Pattern.compile("]\\((?!https?:)([^)#]*)#?([^)]*)\\)");
  private static final Pattern SOURCE = Pattern.compile("`([A-Z]\\w+|\\w+\\.lua)`");
  private static final Pattern PAGE_PATH = Pattern.compile("\\bdocs/[a-z/-]+\\.md");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");

  @Test
  void every_link_leads_somewhere() throws IOException {
    List<String> broken = new ArrayList<>();
    for (Path page : pages()) {
      for (MatchResult link : LINK.matcher(text(page)).results().toList()) {
        Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
        String heading = link.group(2);
        if (!Files.exists(target) || !(heading.isEmpty() || anchors(target).contains(heading))) {
          broken.add(ExampleFolder.ROOT.relativize(page) + ": " + link.group());
        }
      }
    }
    assertThat(broken).isEmpty();
  }

  @Test
  void every_page_that_a_message_or_comment_names_exists() throws IOException {
    List<Path> sources = new ArrayList<>();
    for (Path module : modules()) {
      try (Stream<Path> files = Files.walk(module.resolve("src/main"))) {
        files.filter(Files::isRegularFile).forEach(sources::add);
      }
    }
    List<String> named = new ArrayList<>();
    for (Path source : sources) {
      // Latin-1 can decode any file, including binary resources.
      String text = Files.readString(source, StandardCharsets.ISO_8859_1);
      PAGE_PATH.matcher(text).results().map(MatchResult::group).forEach(named::add);
    }
    assertThat(named).isNotEmpty().allMatch(page -> Files.exists(ExampleFolder.ROOT.resolve(page)));
  }

  /** Returns the folders of the modules that make up the program. */
  private static List<Path> modules() throws IOException {
    List<Path> modules = new ArrayList<>();
    for (String top : List.of("common", "worker", "coordinator")) {
      try (Stream<Path> folders = Files.list(ExampleFolder.ROOT.resolve(top))) {
        folders
            .filter(folder -> Files.isDirectory(folder.resolve("src/main")))
            .forEach(modules::add);
      }
    }
    return modules;
  }

  @Test
  void the_reading_tour_has_at_most_thirty_files_and_all_are_there() throws IOException {
    String page = text(ExampleFolder.ROOT.resolve("docs/internals/architecture.md"));
    String tour = page.substring(page.indexOf("## Reading tour")).split("\n## ", 2)[0];
    List<String> files =
        SOURCE.matcher(tour).results().map(found -> found.group(1)).distinct().toList();
    List<String> there = new ArrayList<>();
    for (Path module : modules()) {
      try (Stream<Path> all = Files.walk(module.resolve("src/main"))) {
        all.forEach(file -> there.add(file.getFileName().toString().replace(".java", "")));
      }
    }
    assertThat(files).hasSizeBetween(1, 30).isSubsetOf(there);
  }

  @Test
  void the_path_to_a_java_service_has_at_most_four_thousand_words() throws IOException {
    Path index = ExampleFolder.ROOT.resolve("docs/README.md");
    String steps = text(index).split("\\*\\*A Java service\\*\\*\n\n", 2)[1].split("\n\n", 2)[0];
    int words = 0;
    for (String step : steps.lines().toList()) {
      // The links of one step are alternatives, so only its longest page counts.
      int longest = 0;
      for (MatchResult link : LINK.matcher(step).results().toList()) {
        String page = Files.readString(index.resolveSibling(link.group(1)));
        longest = Math.max(longest, page.strip().split("\\s+", -1).length);
      }
      words += longest;
    }
    assertThat(words).isBetween(1, 4_000);
  }

  private static List<Path> pages() throws IOException {
    List<Path> pages = new ArrayList<>();
    pages.add(ExampleFolder.ROOT.resolve("README.md"));
    pages.add(ExampleFolder.ROOT.resolve("CHANGELOG.md"));
    pages.add(ExampleFolder.ROOT.resolve("CONTRIBUTING.md"));
    pages.add(ExampleFolder.ROOT.resolve("python/README.md"));
    pages.add(ExampleFolder.ROOT.resolve("testing/soak.md"));
    pages.add(ExampleFolder.ROOT.resolve("testing/benchmark/results.md"));
    for (String module :
        List.of("common", "compose", "coordinator", "k8s-manifests", "testing", "worker")) {
      pages.add(ExampleFolder.ROOT.resolve(module + "/README.md"));
    }
    try (Stream<Path> docs = Files.walk(ExampleFolder.ROOT.resolve("docs"))) {
      docs.filter(file -> file.toString().endsWith(".md")).forEach(pages::add);
    }
    return pages;
  }

  private static String text(Path page) throws IOException {
    return BLOCK.matcher(Files.readString(page)).replaceAll("");
  }

  /** As GitHub makes them: letters, digits, hyphens, and a hyphen for each blank. */
  private static List<String> anchors(Path page) throws IOException {
    return HEADING
        .matcher(text(page))
        .results()
        .map(heading -> heading.group(1).toLowerCase(Locale.ROOT))
        .map(heading -> heading.replaceAll("[^\\p{L}\\p{N} _-]", "").replace(' ', '-'))
        .toList();
  }

  @Test
  void the_java_api_page_shows_the_code_of_the_example_project() throws IOException {
    Path docs = ExampleFolder.ROOT.resolve("docs");
    Path page = docs.resolve("guides/java-api.md");

    assertThat(Example.file(page, "java", "class Checksums"))
        .isEqualTo(
            Files.readString(docs.resolve("examples/java/src/main/java/example/Checksums.java")));
    assertThat(Files.readString(docs.resolve("examples/java/src/main/java/example/Total.java")))
        .endsWith(Example.file(page, "java", "class Total"));
    assertThat(Files.readString(docs.resolve("examples/java/pom.xml")))
        .containsIgnoringWhitespaces(Example.file(page, "xml", "gleaner-api"));
  }

  /** {@link PostgresRestartFaultIT} restarts PostgreSQL under the handler of testing/backfill. */
  @Test
  void the_backfill_of_the_guide_detects_an_outage_as_the_tested_one_does() throws IOException {
    Path page = ExampleFolder.ROOT.resolve("docs/guides/services.md");
    String handler = Example.file(page, "java", "UPDATE users");
    String condition = handler.substring(handler.indexOf("catch ("), handler.indexOf("throw new"));

    assertThat(Files.readString(ExampleFolder.ROOT.resolve("testing/backfill/Backfill.java")))
        .containsIgnoringWhitespaces(condition);
  }

  @Test
  void the_spring_boot_page_shows_the_code_of_the_example_service() throws IOException {
    Path page = ExampleFolder.ROOT.resolve("docs/guides/spring-boot.md");
    Path project = ExampleFolder.ROOT.resolve("docs/examples/spring-boot");

    assertThat(Files.readString(project.resolve("src/main/java/example/Logins.java")))
        .endsWith(Example.file(page, "java", "class Logins"));
    assertThat(Files.readString(project.resolve("src/main/java/example/Shop.java")))
        .containsIgnoringWhitespaces(Example.file(page, "java", "exportWorker"));
    assertThat(Files.readString(project.resolve("pom.xml")))
        .containsIgnoringWhitespaces(Example.file(page, "xml", "gleaner-spring-boot-starter"));
  }

  /** By default, Spring commits what a handler has written before it throws a checked exception. */
  @Test
  void every_transaction_in_the_manual_rolls_back_after_any_exception() throws IOException {
    Pattern annotation = Pattern.compile("(?m)^\\s*@Transactional\\b.*");
    List<String> found = new ArrayList<>();
    try (Stream<Path> files = Files.walk(ExampleFolder.ROOT.resolve("docs"))) {
      for (Path file : files.filter(it -> it.toString().matches(".*\\.(md|java)")).toList()) {
        annotation
            .matcher(Files.readString(file))
            .results()
            .forEach(it -> found.add(file + ": " + it.group().strip()));
      }
    }

    assertThat(found).isNotEmpty().allMatch(it -> it.contains("rollbackFor = Exception.class"));
  }
}
