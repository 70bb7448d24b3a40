package io.gleaner.faults.judge;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * How the refreshes of one project behaved.
 *
 * @param read the files of the project that its command reads
 * @param missed those of them whose edit the refresh did not notice
 * @param falseAlarms the runs that should have been silent and were not
 */
record Verdict(String project, List<String> read, List<String> missed, List<String> falseAlarms) {
  /** Runs the project in the folder, and judges both halves from one first run. */
  static Verdict judge(Project project, Path folder) throws IOException {
    Workspace workspace = new Workspace(project, folder.resolve("refreshed"));
    List<String> falseAlarms = new ArrayList<>();

    Outcome first = workspace.runByHand();
    if (first.exitCode() != 0 || !first.notices().isEmpty()) {
      falseAlarms.add("in the first run: " + first);
    }
    List<String> read =
        project.traced() ? trace(project, folder.resolve("traced"), first) : List.of();

    Outcome unedited = workspace.runByCron();
    if (!unedited.isSilent()) {
      falseAlarms.add("after no edit: " + unedited);
    }

    Snapshot baseline = workspace.snapshot();
    List<String> missed = new ArrayList<>();
    for (String file : read) {
      workspace.edit(file);
      Outcome edited = workspace.runByCron();
      assertThat(edited.exitCode()).as("%s, %s: %s", project.name(), file, edited).isIn(0, 2);
      if (edited.isSilent()) {
        missed.add(file);
      }
      baseline.restore();
    }

    for (String file : workspace.unusedFiles()) {
      workspace.edit(file);
    }
    workspace.edit("shopping_list.txt");
    workspace.edit("new_idea.py");
    Outcome unrelated = workspace.runByCron();
    boolean baselineIsSilent = unedited.isSilent();
    // If this refresh is silent, it also proves that the restored baseline was silent.
    if (!unrelated.isSilent()) {
      falseAlarms.add("after unrelated edits: " + unrelated);
      baseline.restore();
      baselineIsSilent = baselineIsSilent && workspace.runByCron().isSilent();
    }
    // A refresh that speaks without an edit gets no credit for speaking after one.
    return new Verdict(project.name(), read, baselineIsSilent ? missed : read, falseAlarms);
  }

  private static List<String> trace(Project project, Path folder, Outcome withGleaner)
      throws IOException {
    Workspace workspace = new Workspace(project, folder);
    Outcome plain = workspace.runPlainLoop();
    assertThat(plain.exitCode()).as("%s without Gleaner: %s", project.name(), plain).isZero();
    assertThat(withGleaner.sortedOutput())
        .as("%s with Gleaner: %s", project.name(), withGleaner)
        .isEqualTo(plain.sortedOutput());
    List<String> read = workspace.filesRead();
    assertThat(read)
        .as("the files that %s reads", project.name())
        .isNotEmpty()
        .doesNotContainAnyElementsOf(workspace.unusedFiles());
    return read;
  }

  /** Returns a summary line, followed by each missed file and each false alarm. */
  String report() {
    List<String> lines = new ArrayList<>();
    lines.add(
        "%s: %d of %d edits noticed, %d false alarms"
            .formatted(project, read.size() - missed.size(), read.size(), falseAlarms.size()));
    missed.forEach(file -> lines.add("  missed " + file));
    falseAlarms.forEach(alarm -> lines.add("  false alarm " + alarm));
    return String.join("\n", lines);
  }
}
