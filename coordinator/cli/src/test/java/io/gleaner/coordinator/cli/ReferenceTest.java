package io.gleaner.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.worker.cli.WorkerMain;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** The options in the reference are made from what the commands say of themselves. */
class ReferenceTest {
  private static final Path REFERENCE = Path.of("../../docs/reference/commands.md");
  private static final String BEGINNING = "<!-- Made by ReferenceTest. -->\n";

  @Test
  void theReferenceHasEveryOptionAsTheProgramDescribesIt() throws IOException {
    String page = Files.readString(REFERENCE);
    int from = page.indexOf(BEGINNING) + BEGINNING.length();
    String made = page.substring(0, from) + options() + page.substring(page.indexOf("\n## ", from));
    if (Boolean.getBoolean("gleaner.reference")) {
      Files.writeString(REFERENCE, made);
    }
    assertThat(Files.readString(REFERENCE))
        .as("%s is stale: run this test with -Dgleaner.reference=true", REFERENCE)
        .isEqualTo(made);
  }

  /** Each option once, below the names of all commands that have it. */
  private static String options() {
    Map<String, CommandLine> commands =
        new LinkedHashMap<>(GleanerMain.commandLine(CliContext.ofProcess(), "").getSubcommands());
    commands.put("worker", WorkerMain.commandLine(Map.of(), new PrintWriter(new StringWriter())));
    Map<String, List<String>> owners = new LinkedHashMap<>();
    commands.forEach(
        (name, command) ->
            command.getCommandSpec().options().stream()
                .filter(option -> !option.hidden() && !option.usageHelp())
                .forEach(
                    option ->
                        owners.computeIfAbsent(line(option), line -> new ArrayList<>()).add(name)));
    Map<String, String> sections = new LinkedHashMap<>();
    owners.forEach(
        (line, names) -> {
          List<String> others = new ArrayList<>(commands.keySet());
          others.removeAll(names);
          String heading = others.size() > 2 ? String.join(", ", names) : "All commands";
          heading +=
              others.isEmpty() || others.size() > 2 ? "" : " but " + String.join(", ", others);
          sections.merge(heading, line, String::concat);
        });
    StringBuilder text = new StringBuilder();
    sections.forEach((heading, lines) -> text.append("\n### " + heading + "\n\n" + lines));
    return text.toString();
  }

  private static String line(OptionSpec option) {
    String value = option.arity().max() > 0 ? " " + option.paramLabel() : "";
    String meaning = String.join(" ", option.description()).replace("%%", "%");
    // Else Markdown takes what is between two of them for a formula.
    meaning = meaning.replaceAll("\\$[A-Z_]+", "`$0`");
    return "- `" + String.join(", ", option.names()) + value + "`: " + meaning + "\n";
  }
}
