package io.gleaner.faults.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.servers.Promised;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the web page in a real browser. The manual's screenshot is one of those that this test
 * leaves in {@code target/pictures}.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class PageE2E {
  private static final Path PROGRAM = Path.of(System.getProperty("gleaner.program", "gleaner"));
  private static final Pattern LINK = Pattern.compile("http://\\S+#key=\\w+");
  private static final int ITEMS = 400;

  /** With this handler, some items fail once, some always fail, and one is slow. */
  private static final String HANDLER =
      """
      case $1 in
        frame-17.png) echo "<b>opened</b>"; echo "decoding layer 3"; sleep 60 ;;
        *7.png) test "$GLEANER_ATTEMPT" -gt 1 || { sleep 0.2; echo "connection reset" >&2; exit 75; } ;;
        *3[01].png) echo "reading $1" >&2; echo "$1: not a PNG file" >&2; exit 2 ;;
      esac
      sleep 0.$((RANDOM % 6 + 3))
      """;

  @TempDir private Path folder;
  private final List<Process> started = new ArrayList<>();

  @BeforeAll
  static void aBrowserIsThere() {
    if (Browser.program().isEmpty()) {
      Promised.missing("browser", "there is no Chromium on the PATH");
    }
  }

  @Test
  void itShowsWhatAJobDoesItsButtonsWorkAndItGoesOnWithTheNextRun() throws Exception {
    Path pictures = Files.createDirectories(Path.of("target/pictures"));
    Files.writeString(
        folder.resolve("names"),
        IntStream.rangeClosed(1, ITEMS)
            .mapToObj(i -> "frame-" + i + ".png\n")
            .collect(Collectors.joining()));
    Files.writeString(folder.resolve("handler"), HANDLER);
    Process run = run("first");
    try (Browser browser = Browser.start(Files.createDirectory(folder.resolve("profile")))) {
      browser.appear(1280, 1220, false);
      browser.open(link("first"));
      browser.await("document.querySelector('tr.slow') && $('groups').children.length");
      browser.await("shown.done > 130 && shown.left");
      assertThat(browser.text())
          .contains(
              "thumbs",
              "of 400 items done",
              " left, done at ",
              "frame-17.png",
              "decoding layer 3",
              "× median")
          .contains("exited with 2", "not a PNG file");
      awaitPlots(browser);
      browser.picture(pictures.resolve("light.png"));
      browser.click("#workers button", "frame-17.png");
      browser.await("$('log-text').textContent.includes('<b>opened</b>')");
      browser.picture(pictures.resolve("log.png"));
      browser.evaluate("$('log').close()");
      browser.appear(1280, 1090, true);
      awaitPlots(browser);
      plotsSayTheirValues(browser);
      browser.picture(pictures.resolve("dark.png"));
      browser.appear(390, 1900, false);
      awaitPlots(browser);
      browser.picture(pictures.resolve("narrow.png"));
      assertThat(browser.evaluate("document.body.scrollWidth").asInt()).isLessThanOrEqualTo(390);

      browser.await("shown.running > 0");
      String question = "$('do-suspend').click(); $('question').textContent";
      assertThat(browser.evaluate(question).asText()).containsPattern("interrupts \\d+ item");
      browser.evaluate("$('yes').click()");
      browser.await("shown.status === 'Suspended' && shown.workers.length === 0");
      browser.evaluate("$('do-resume').click()");
      browser.await("shown.status === 'Running' && shown.workers.length > 0");
      browser.click("#do-finish", "");
      browser.await("shown.status === 'Finishing' || shown.status === 'Suspended'");
      browser.evaluate("$('do-resume').click()");
      browser.await("shown.status === 'Running' && shown.workers.length > 0");
      browser.click("#groups summary", "");
      browser.click("#groups .failed-item summary", "");
      browser.click("#groups .failed-item button", "Retry");
      browser.await("/1 item put back/.test($('outcome').textContent)");
      assertThat(browser.errors()).isEmpty();

      run.destroyForcibly().waitFor();
      browser.await("/No answer since/.test($('notice').textContent)");
      int before = browser.evaluate("shown.done").asInt();
      Process next = run("next");
      browser.await("$('notice').textContent === '' && shown.done > " + before);
      browser.evaluate("$('do-stop').click()");
      browser.evaluate("$('yes').click()");
      assertThat(next.waitFor()).isEqualTo(130);
      browser.await("$('status').textContent === 'Stopped'");
      report(browser);
      assertThat(errors(browser)).isEmpty();
    } finally {
      started.forEach(Process::destroyForcibly);
    }
  }

  /** Waits until both plots fill their boxes and are painted in the page's current colours. */
  private static void awaitPlots(Browser browser) {
    browser.await(painted("course", "done") + " && " + painted("durations", "done"));
    browser.await("!shown.failed || " + painted("course", "failed"));
  }

  private static String painted(String plot, String colour) {
    return """
    (canvas => canvas?.offsetWidth === $('%1$s').clientWidth && new Uint32Array(
        canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height).data.buffer)
      .includes(parseInt('ff' + colour('%2$s').match(/\\w\\w/g).reverse().join(''), 16))
    )($('%1$s').querySelector('canvas'))\
    """
        .formatted(plot, colour);
  }

  private static void plotsSayTheirValues(Browser browser) {
    browser.evaluate("$('course').focus()");
    browser.press("Home");
    browser.press("ArrowRight");
    String chosen = browser.evaluate("$('course-reading').value").asText();
    assertThat(chosen).matches("[\\d:]+ · \\d+ items? ended.*");
    browser.point("durations");
    browser.await("shown.now > " + browser.evaluate("shown.now").asLong());
    assertThat(browser.evaluate("$('course-reading').value").asText()).contains(" ended");
    assertThat(browser.evaluate("$('durations-reading').value").asText())
        .matches(".+s to .+s · \\d+ items?");
    assertThat(browser.evaluate("document.querySelectorAll('.uplot').length").asInt()).isEqualTo(2);
    assertThat(browser.evaluate("$('course').ariaLabel").asText()).contains("of 400 items ended");
    assertThat(browser.evaluate("$('durations').ariaLabel").asText()).startsWith("Durations of ");
  }

  private static void plotsShowOneItemAndNone(Browser browser) {
    browser.evaluate(
        """
        show({...shown, total: 1, done: 1, failed: 0, over: true, left: null,
          course: {from: shown.now, width: 100, done: [1], failed: [0]},
          durations: {count: 1, median: 0, p95: 0, longest: 0, spans: [{from: 0, to: 1, count: 1}]}})\
        """);
    awaitPlots(browser);
    browser.evaluate("show({...shown, course: {done: []}, durations: {count: 0}})");
    assertThat(browser.text()).doesNotContain("Over time", "How long items take");
  }

  /**
   * Returns the console's errors, except for those that the end or the start of a run causes: a
   * connection fails, or a poll finds the ledger busy and is repeated.
   */
  private static List<String> errors(Browser browser) {
    return browser.errors().stream()
        .filter(error -> !error.matches(".*ERR_(CONNECTION_(REFUSED|RESET)|EMPTY_RESPONSE).*"))
        .filter(error -> !error.matches(".*status of 503.*/api/look.*"))
        .toList();
  }

  private void report(Browser browser) throws IOException, InterruptedException {
    Path report = folder.resolve("report.html");
    assertThat(gleaner("report", "report", "thumbs", "-o", report.toString()).waitFor()).isZero();
    browser.open(report.toUri().toString());
    browser.await("typeof shown === 'object' && shown");
    assertThat(browser.text()).contains("thumbs", "of 400 items done", "failed, tried again");
    awaitPlots(browser);
    assertThat(report)
        .content()
        .contains("Leon Sorokin", "Permission is hereby granted", "Zero-Clause BSD");
    browser.click("#groups summary", "not a PNG file");
    browser.click("#groups .failed-item summary", "");
    browser.awaitText("reading frame-");
    plotsShowOneItemAndNone(browser);
  }

  private Process run(String name) throws IOException {
    return gleaner(
        name,
        "run",
        "--job",
        "thumbs",
        "-a",
        "names",
        "-p",
        "4",
        "--on-exit",
        "2=FailIndex",
        "--ui",
        "--",
        "bash",
        "handler");
  }

  private Process gleaner(String name, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of(PROGRAM.toAbsolutePath().toString()));
    command.addAll(List.of(arguments));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectInput(new File("/dev/null"))
            .redirectOutput(folder.resolve(name + ".out").toFile())
            .redirectError(folder.resolve(name + ".err").toFile());
    builder.environment().keySet().removeIf(variable -> variable.startsWith("GLEANER_"));
    builder.environment().put("XDG_STATE_HOME", folder.resolve("state").toString());
    Process process = builder.start();
    started.add(process);
    return process;
  }

  private String link(String name) {
    return Awaitility.await()
        .atMost(1, TimeUnit.MINUTES)
        .until(
            () ->
                LINK.matcher(Files.readString(folder.resolve(name + ".err")))
                    .results()
                    .map(MatchResult::group)
                    .findFirst()
                    .orElse(""),
            found -> !found.isEmpty());
  }
}
