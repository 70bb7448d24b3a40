package io.gleaner.faults.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every example of README, of the pages in docs and of each command's help is run, as it stands
 * there, and must end with 0 or with the exit code that its comment names.
 */
@Timeout(1_800)
class ExamplesE2E {
  private static final Pattern COMMANDS = Pattern.compile("(?m)^  ([a-z-]+) {2,}\\S");

  /** What examples speak of as if it were there, by a part of them; the first that fits. */
  private static final String BEFORE =
      """
      gleaner fill --job thumbs -a names.txt --follow: free; gleaner worker --job thumbs -- echo &
      gleaner fill --job thumbs -a names.txt: unapplied
      gleaner fill --job thumbs: free
      gleaner run --job index -a ids.txt -p 4 -- ./process: gleaner delete index --force
      gleaner seal: free; seq 1000 | gleaner fill --job thumbs --no-seal
      gleaner worker --job index: cp -r handler app.jar; gleaner delete index --force; gleaner fill --job index -a ids.txt
      gleaner worker --job thumbs -- convert {} -resize: filled
      gleaner worker --job thumbs --: filled
      gleaner wait thumbs &&: free; gleaner run -p 1 --job thumbs -a names.txt -- echo
      gleaner wait thumbs --timeout: free; gleaner run -p 1 --job thumbs -a names.txt -- echo
      gleaner report thumbs: free; gleaner run -p 1 --job thumbs -a names.txt -- echo
      gleaner run --job demo -p 2 -- echo: gleaner delete demo
      gleaner top thumbs: free; gleaner run -p 1 --job thumbs -a names.txt -- echo
      gleaner resume sweep: touch broken; echo 1 | gleaner run --job sweep --max-attempts 1 -- sh -c 'test ! -e broken'; rm broken; gleaner retry sweep
      gleaner retry frames: seq 42 | gleaner run --job frames --max-attempts 1 --tolerate-failed-items 42 -- false
      gleaner wait job/pi: gleaner apply -f pi.yaml
      gleaner delete job/pi: gleaner apply -f pi.yaml -f hello.yaml
      gleaner delete -f: gleaner apply -f pi.yaml
      gleaner get jobs: gleaner apply -f pi.yaml -f hello.yaml
      gleaner logs train: seq 7 | gleaner run --job train -- echo
      gleaner logs wqj/thumbs: free; gleaner apply -f thumbs.yaml
      gleaner suspend thumbs: unapplied; gleaner fill --job thumbs -a names.txt
      gleaner suspend scans: seq 5 | gleaner fill --job scans
      gleaner declare-dead renders: seq 1 | gleaner fill --job renders --lease 3s; gleaner worker --job renders --host lab2 -- sh -c 'kill -9 $PPID'; for try in $(seq 60); do gleaner status renders | grep -q silent && break; done
      gleaner cancel tiles: gleaner delete tiles --force; seq 50 | gleaner fill --job tiles
      gleaner suspend job/pi: gleaner delete job/pi; gleaner wait job/pi --for=delete; sed 's/print bpi(2000)/sleep 1200/' pi.yaml | gleaner apply -f -
      """;

  private static final String FUNCTIONS =
      """
      free() { gleaner delete thumbs --force; }
      filled() { free; gleaner fill --job thumbs -a names.txt; }
      unapplied() { gleaner delete wqj/thumbs; gleaner wait wqj/thumbs --for=delete; }
      """;

  @TempDir private Path folder;
  private final Set<String> seen = new HashSet<>();
  private final List<String> wrong = new ArrayList<>();

  @Test
  void every_example_ends_as_it_says() throws Exception {
    try (ExampleFolder place = new ExampleFolder(folder, FUNCTIONS, BEFORE)) {
      List<List<Example>> blocks =
          new ArrayList<>(Example.ofPage(ExampleFolder.ROOT.resolve("README.md")));
      for (Path page : pages()) {
        blocks.addAll(Example.ofPage(page));
      }
      // First the one that starts a coordinator: the others use its servers.
      blocks.sort((one, other) -> Boolean.compare(isFirst(other), isFirst(one)));
      run(place, blocks);
      run(place, help(place));
    }
    assertThat(wrong).isEmpty();
    assertThat(seen).as("examples that were run").hasSizeGreaterThan(70);
  }

  /**
   * Returns the pages for users, ordered by file name whatever their folder. The order matters,
   * because all examples share one set of files and Jobs.
   */
  private static List<Path> pages() throws IOException {
    Path docs = ExampleFolder.ROOT.resolve("docs");
    try (Stream<Path> files = Files.walk(docs)) {
      return files
          .filter(file -> file.toString().endsWith(".md"))
          .filter(file -> !file.startsWith(docs.resolve("internals")))
          .sorted(Comparator.comparing(Path::getFileName))
          .toList();
    }
  }

  private static boolean isFirst(List<Example> block) {
    return block.get(0).line().contains("gleaner coordinator &");
  }

  private void run(ExampleFolder place, List<List<Example>> blocks) throws Exception {
    for (List<Example> block : blocks) {
      List<Example> here = block.stream().filter(this::isNew).toList();
      if (!here.isEmpty()) {
        here.forEach(example -> seen.add(example.essence()));
        wrong.addAll(place.run(here));
      }
    }
  }

  /** What help and pages have in common is run once. What a block repeats, it means. */
  private boolean isNew(Example example) {
    return example.elsewhere().isEmpty() && !seen.contains(example.essence());
  }

  private static List<List<Example>> help(ExampleFolder place)
      throws IOException, InterruptedException {
    String overview = place.run("gleaner --help");
    List<String> commands =
        COMMANDS.matcher(overview).results().map(found -> found.group(1)).distinct().toList();
    assertThat(commands).contains("run", "worker", "coordinator");
    // All at once: most of it is waiting for a Java machine to start.
    String all =
        place.run(
            "for c in %s; do gleaner $c --help >help.$c & done; wait; for c in %1$s; do echo \"== $c\"; cat help.$c; done"
                .formatted(String.join(" ", commands)));
    List<List<Example>> examples = new ArrayList<>();
    examples.add(Example.ofHelp("", overview));
    for (String help : all.substring(3).split("\n== ", -1)) {
      examples.add(Example.ofHelp(help.substring(0, help.indexOf('\n')), help));
    }
    return examples;
  }
}
