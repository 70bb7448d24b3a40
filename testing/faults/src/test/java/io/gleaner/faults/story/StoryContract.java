package io.gleaner.faults.story;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * The life of a small project, which every way of starting a Job must get right. The project has a
 * table, a script with a helper file, a shell line and output files. After each step, the results
 * and files equal those of a plain loop, or Gleaner has reported the change.
 */
public abstract class StoryContract {
  /** The pattern of the output files, for {@code --output}. */
  protected static final String OUTPUT = "out/{name}.txt";

  private static final String WARNING =
      "(?i)another command|ha(s|ve) changed|--new-command|do not run again|out of date|warning";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private String filter = "tr a-z A-Z";

  /** What the user wants to become of the finished items. */
  protected enum Choice {
    REPEAT(""),
    ACCEPT("--new-command"),
    START_ANEW("--redo-all");

    private final String option;

    Choice(String option) {
      this.option = option;
    }

    /** Returns the option of {@code gleaner run} for this choice, or an empty text. */
    public String option() {
      return option;
    }
  }

  /**
   * What a user has after one start.
   *
   * @param printed text that has each result on a line of its own
   * @param folder the folder that has the output files below it
   */
  public record Outcome(int code, String printed, String messages, Path folder) {}

  /** Runs the rows of table.csv that are new or have failed, and waits for the Job's end. */
  protected abstract Outcome start(Choice choice) throws Exception;

  /** Returns true if the workers start by themselves, so that no change can be refused. */
  protected abstract boolean hasSeparateWorkers();

  @Test
  @Timeout(1_200)
  protected void resultsEqualAPlainLoopsUnlessAChangeIsReported() throws Exception {
    Path table = project().resolve("table.csv");
    Path helper = project().resolve("helper.sh");
    Files.writeString(table, "name,size\nada,1\ngrace h,2\nedsger,0\n");
    Files.writeString(
        project().resolve("main.sh"), ". \"$(dirname \"$0\")/helper.sh\"\nshare \"$1\" \"$2\"\n");
    Files.writeString(helper, "share() { echo \"$1 gets $((60 / $2))\"; }\n");
    assertQuietAndRight("an item fails", start(Choice.REPEAT), 3);

    Files.writeString(helper, "share() { echo \"$1 gets $((60 / ($2 ? $2 : 60)))\"; }\n");
    assertReported("the helper is fixed", start(Choice.REPEAT));
    assertRight("the fix is accepted", start(Choice.ACCEPT), 0);

    Files.writeString(table, "barbara,4\nalan; t,5\n", StandardOpenOption.APPEND);
    assertQuietAndRight("rows are added", start(Choice.REPEAT), 0);
    assertQuietAndRight("nothing changes", start(Choice.REPEAT), 0);

    filter = "tr 0-9 A-J";
    assertReported("the command changes", start(Choice.REPEAT));
    assertQuietAndRight("it starts anew", start(Choice.START_ANEW), 0);
  }

  /** Returns the folder with table.csv, main.sh and helper.sh. */
  protected final Path project() throws IOException {
    return Files.createDirectories(folder.resolve("project"));
  }

  /** Returns the current shell line, for workers that find the scripts in the given folder. */
  protected final String command(String scripts) {
    return "set -o pipefail; sh %s/main.sh {name} {size} | %s >{output} && test -s {output} && sed s/^/result:/ {output}"
        .formatted(scripts, filter);
  }

  /** Runs a script in the project's folder, with the program under test on the PATH. */
  protected final Outcome shell(String script, Map<String, String> variables) throws Exception {
    Path program = Path.of(System.getProperty("gleaner.program", "gleaner")).toAbsolutePath();
    Path out = folder.resolve("stdout");
    Path err = folder.resolve("stderr");
    ProcessBuilder builder =
        new ProcessBuilder("bash", "-c", script)
            .directory(project().toFile())
            .redirectInput(Path.of("/dev/null").toFile())
            .redirectOutput(out.toFile())
            .redirectError(err.toFile());
    Map<String, String> env = builder.environment();
    env.keySet().removeIf(name -> name.startsWith("GLEANER_"));
    env.put("PATH", program.getParent() + ":" + System.getenv("PATH"));
    env.put("XDG_STATE_HOME", folder.resolve("state").toString());
    env.putAll(variables);
    Process shell = builder.start();
    try {
      assertThat(shell.waitFor(4, TimeUnit.MINUTES)).as(Files.readString(err)).isTrue();
      return new Outcome(
          shell.exitValue(), Files.readString(out), Files.readString(err), project());
    } finally {
      shell.descendants().forEach(ProcessHandle::destroy);
      shell.destroy();
    }
  }

  /** Checks the outcome of a start after the command or its script has changed. */
  protected void assertReported(String step, Outcome outcome) {
    assertThat(outcome.messages()).as(step).contains("--new-command");
    if (hasSeparateWorkers()) {
      assertThat(outcome.messages()).as(step).contains("another command");
      assertThat(outcome.code()).as("%s: %s", step, outcome).isEqualTo(2);
    } else {
      assertThat(outcome.code()).as("%s: %s", step, outcome).isIn(0, 2);
    }
  }

  private void assertQuietAndRight(String step, Outcome outcome, int code) throws Exception {
    assertRight(step, outcome, code);
    assertThat(outcome.messages()).as(step).doesNotContainPattern(WARNING);
  }

  private void assertRight(String step, Outcome outcome, int code) throws Exception {
    Outcome loop = plainLoop();
    assertThat(outcome.code()).as("%s: %s", step, outcome).isEqualTo(code);
    assertThat(results(outcome)).as("%s: %s", step, outcome).isNotEmpty().isEqualTo(results(loop));
    assertThat(files(outcome)).as("%s: %s", step, outcome).isEqualTo(files(loop));
  }

  private Outcome plainLoop() throws Exception {
    Path target = Files.createTempDirectory(folder, "loop");
    String script =
        """
        mkdir "$TARGET/out"
        tail -n +2 table.csv | while IFS=, read -r name size; do
          output=$TARGET/out/$name.txt
          %s || rm "$output"
        done
        """
            .formatted(command(".").replaceAll("\\{(\\w+)}", "\"\\$$1\""));
    Outcome loop = shell(script, Map.of("TARGET", target.toString()));
    return new Outcome(loop.code(), loop.printed(), loop.messages(), target);
  }

  private static List<String> results(Outcome outcome) {
    return outcome.printed().lines().filter(line -> line.startsWith("result:")).sorted().toList();
  }

  /** Returns the content of each output file. Hidden copies of replaced files are left out. */
  private static Map<String, String> files(Outcome outcome) throws IOException {
    Map<String, String> contents = new TreeMap<>();
    try (Stream<Path> files = Files.list(outcome.folder().resolve("out"))) {
      for (Path file : files.toList()) {
        if (!Files.isHidden(file)) {
          contents.put(String.valueOf(file.getFileName()), Files.readString(file));
        }
      }
    }
    return contents;
  }
}
