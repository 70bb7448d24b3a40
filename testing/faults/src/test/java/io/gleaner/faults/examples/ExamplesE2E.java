package io.gleaner.faults.examples;

import static io.gleaner.faults.examples.ExampleFolder.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the examples of each page in a folder of its own. An example must exit with 0, or with the
 * code that its comment names.
 *
 * <p>A page is named by its path, such as {@code docs/guides/run.md}, and a command's help is the
 * page {@code help/COMMAND}. The regular expression in GLEANER_TEST_PAGES selects pages by a part
 * of their names. The projects in docs/examples have their own tests.
 */
@Tag("examples")
class ExamplesE2E {
  private static final String HELP = "help/";
  private static final Pattern COMMANDS = Pattern.compile("(?m)^  ([a-z][a-z-]+) {2,}\\S");

  @ParameterizedTest(name = "{0}")
  @MethodSource("pages")
  @Execution(ExecutionMode.CONCURRENT)
  @Timeout(900)
  void everyExampleEndsAsItsPageSays(String page, @TempDir Path folder) throws Exception {
    try (ExampleFolder place = new ExampleFolder(folder)) {
      assertThat(place.runPage(blocks(page))).as(page).isEmpty();
    }
  }

  static List<String> pages() throws IOException {
    List<String> pages = new ArrayList<>(List.of("README.md"));
    try (Stream<Path> files = Files.walk(ROOT.resolve("docs"))) {
      for (Path file : files.sorted().toList()) {
        String page = ROOT.relativize(file).toString();
        if (page.endsWith(".md")
            && !page.startsWith("docs/internals/")
            && !page.startsWith("docs/examples/")
            && !blocks(page).isEmpty()) {
          pages.add(page);
        }
      }
    }
    pages.add(HELP);
    COMMANDS.matcher(help("")).results().forEach(command -> pages.add(HELP + command.group(1)));
    assertThat(pages).contains("docs/guides/run.md", "help/run", "help/worker", "help/coordinator");
    Pattern selected = Pattern.compile(System.getenv().getOrDefault("GLEANER_TEST_PAGES", ""));
    return pages.stream().distinct().filter(selected.asPredicate()).toList();
  }

  /** Returns a page's blocks of examples, without the examples that other tests run. */
  private static List<List<Example>> blocks(String page) throws IOException {
    List<List<Example>> blocks =
        page.startsWith(HELP)
            ? List.of(Example.ofHelp(page, help(page.substring(HELP.length()))))
            : Example.ofPage(ROOT.resolve(page));
    return blocks.stream()
        .map(block -> block.stream().filter(example -> example.elsewhere().isEmpty()).toList())
        .filter(block -> !block.isEmpty())
        .toList();
  }

  private static String help(String command) throws IOException {
    List<String> words =
        new ArrayList<>(List.of(ExampleFolder.PROGRAM.toString(), command, "--help"));
    words.remove("");
    Process gleaner = new ProcessBuilder(words).redirectErrorStream(true).start();
    return new String(gleaner.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }
}
