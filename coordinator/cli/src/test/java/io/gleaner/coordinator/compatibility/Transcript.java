package io.gleaner.coordinator.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.ledger.InputRule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * A file in {@code src/test/resources/transcripts} that records how the program answers a list of
 * inputs. Each input is a line that begins with {@code $}, and its answer follows it.
 *
 * <p>After an intended change, or after adding an input to a file, run the test with {@code
 * -Dgleaner.transcripts=true} to record the answers again, and review the difference.
 */
public final class Transcript {
  private static final String PROMPT = "$ ";

  private final Path file;

  public Transcript(String name) {
    file = Path.of("src/test/resources/transcripts", name + ".txt");
  }

  /** Checks the answers to the inputs that the file lists. */
  public void verify(UnaryOperator<String> program) throws IOException {
    List<String> inputs =
        Files.readAllLines(file).stream()
            .filter(line -> line.startsWith(PROMPT))
            .map(line -> line.substring(PROMPT.length()))
            .toList();
    verify(inputs, program);
  }

  /** Checks that the file has exactly these inputs, with the answers that the program gives. */
  public void verify(Collection<String> inputs, UnaryOperator<String> program) throws IOException {
    assertThat(inputs).isNotEmpty();
    StringBuilder answers = new StringBuilder();
    for (String input : inputs) {
      answers.append(PROMPT + input + "\n" + program.apply(input).stripTrailing() + "\n\n");
    }
    String actual = answers.toString().stripTrailing() + "\n";
    if (Boolean.getBoolean("gleaner.transcripts")) {
      Files.writeString(file, actual);
    }
    assertThat(actual.lines().toList())
        .as("%s: if the change is intended, run this test with -Dgleaner.transcripts=true", file)
        .containsExactlyElementsOf(Files.readAllLines(file));
  }

  /**
   * Describes what a Job's workers are told and what its ledger stores. The arguments are sorted by
   * name, because only the order of a repeated option has a meaning.
   */
  public static String of(JobDescription job) {
    List<String> arguments =
        job.handler().workerOptions().stream()
            .sorted(Comparator.comparing(argument -> argument.split("=", 2)[0]))
            .toList();
    return "worker: " + String.join(" ", arguments) + "\nledger: " + job.ledgerSpec(InputRule.RAW);
  }
}
