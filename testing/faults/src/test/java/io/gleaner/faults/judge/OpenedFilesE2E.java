package io.gleaner.faults.judge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.gleaner.faults.process.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Judges refreshes of small projects. An edit of a file that the command reads, according to
 * strace, must run an item, be refused or be reported. Nothing else may cause any of these.
 *
 * <p>The test does not depend on Gleaner's own rules, and at least 95 % of the edits must be
 * noticed. The projects are resources of this package, in the format that {@link Project}
 * describes. Write a new one as a user would, whether or not Gleaner can follow it. {@code
 * -Dgleaner.projects=REGEX} selects projects by name. The test is skipped without strace, Python,
 * Perl, Rscript, node, sqlite3, jq or make.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OpenedFilesE2E {
  private static final int REQUIRED_PERCENT = 95;
  private static final int CONCURRENT_PROJECTS = 2;

  private final List<Verdict> verdicts = new ArrayList<>();

  /** Returns a regular expression that matches the names of the projects to run. */
  String selection() {
    return System.getProperty("gleaner.projects", ".*");
  }

  List<String> requiredPrograms() {
    return List.of("strace", "python3", "perl", "Rscript", "node", "sqlite3", "jq", "make");
  }

  @BeforeAll
  void runTheProjects(@TempDir Path folder) throws InterruptedException, ExecutionException {
    for (String program : requiredPrograms()) {
      assumeTrue(
          Command.quietly(List.of("sh", "-c", "command -v " + program)),
          "skipped: " + program + " is not installed");
    }
    assumeTrue(
        Command.quietly(List.of("strace", "true")), "skipped: strace may not trace processes here");

    List<Callable<Verdict>> tasks =
        Project.all().stream()
            .filter(project -> project.name().matches(selection()))
            .<Callable<Verdict>>map(project -> () -> judge(project, folder))
            .toList();
    assertThat(tasks).as("the projects that match %s", selection()).isNotEmpty();
    ExecutorService pool = Executors.newFixedThreadPool(CONCURRENT_PROJECTS);
    try {
      for (Future<Verdict> verdict : pool.invokeAll(tasks)) {
        verdicts.add(verdict.get());
      }
    } finally {
      pool.shutdownNow();
    }
  }

  @Test
  void aRefreshNoticesEditsOfTheFilesThatTheCommandReads() {
    int read = verdicts.stream().mapToInt(verdict -> verdict.read().size()).sum();
    assumeFalse(read == 0, "skipped: only quiet commands are selected");
    List<String> missed =
        verdicts.stream()
            .flatMap(verdict -> verdict.missed().stream().map(f -> verdict.project() + "/" + f))
            .toList();
    int noticed = read - missed.size();
    double percent = 100.0 * noticed / read;

    System.out.printf("Score: %d of %d edits noticed (%.1f %%)%n", noticed, read, percent);

    assertThat(percent)
        .as("the percentage of edits noticed; missed: %s", missed)
        .isGreaterThanOrEqualTo(REQUIRED_PERCENT);
  }

  @Test
  void aCorrectCommandGetsNoNoticeAndNoRefusal() {
    List<String> noisy =
        verdicts.stream()
            .filter(verdict -> !verdict.falseAlarms().isEmpty())
            .map(Verdict::report)
            .toList();

    System.out.printf(
        "Score: %d of %d commands silent%n", verdicts.size() - noisy.size(), verdicts.size());

    assertThat(noisy).isEmpty();
  }

  private static Verdict judge(Project project, Path folder) throws IOException {
    Verdict verdict = Verdict.judge(project, folder.resolve(project.name()));
    System.out.println(verdict.report());
    return verdict;
  }
}
