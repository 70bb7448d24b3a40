package io.gleaner.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.Setting;
import io.gleaner.settings.Setting.Visibility;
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
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** The options in the reference are made from what the commands say of themselves. */
class ReferenceTest {
  private static final Path REFERENCE = Path.of("../../docs/reference/commands.md");
  private static final String BEGINNING = "<!-- Made by ReferenceTest. -->\n";

  /** The options, other than settings of a Job, that only Gleaner gives to its own processes. */
  private static final Set<String> INTERNAL =
      Set.of(
          "--attempts-folder",
          "--batch-time",
          "--check-script",
          "--client",
          "--client-ends",
          "--client-extend",
          "--client-slots",
          "--command-file",
          "--default-name",
          "--fail-overlong-items",
          "--local-checkpoints",
          "--first-slot",
          "--handover",
          "--id",
          "--keep-client-files",
          "--kept-input",
          "--launched",
          "--preemptible",
          "--restarted",
          "--uid");

  private final Map<String, CommandLine> commands = commands();

  @Test
  void theReferenceHasEveryOptionAsTheProgramDescribesIt() throws IOException {
    String page = Files.readString(REFERENCE);
    int from = page.indexOf(BEGINNING) + BEGINNING.length();
    String generated =
        options(option -> !option.hidden(), "")
            + options(option -> option.hidden() && !isInternal(option), " (not in `--help`)")
            + settings();
    String made = page.substring(0, from) + generated + page.substring(page.indexOf("\n## ", from));
    if (Boolean.getBoolean("gleaner.reference")) {
      Files.writeString(REFERENCE, made);
    }
    assertThat(Files.readString(REFERENCE))
        .as("%s is stale: run this test with -Dgleaner.reference=true", REFERENCE)
        .isEqualTo(made);
  }

  @Test
  void theTablesOfCommandsListEveryCommand() throws IOException {
    List<String> firstCells =
        Files.readAllLines(REFERENCE).stream()
            .takeWhile(line -> !line.equals(BEGINNING.strip()))
            .filter(line -> line.startsWith("| `"))
            .map(line -> line.substring(0, line.indexOf(" | ")))
            .toList();
    assertThat(commands.keySet())
        .allSatisfy(
            name ->
                assertThat(firstCells)
                    .as(name)
                    .anyMatch(cell -> cell.matches(".*`" + name + "[ `].*")));
  }

  private static Map<String, CommandLine> commands() {
    Map<String, CommandLine> commands =
        new LinkedHashMap<>(GleanerMain.commandLine(CliContext.ofProcess(), "").getSubcommands());
    commands.put("worker", WorkerMain.commandLine(Map.of(), new PrintWriter(new StringWriter())));
    return commands;
  }

  private static boolean isInternal(OptionSpec option) {
    return option.userObject() instanceof Setting<?> setting
        ? setting.visibility() == Visibility.INTERNAL
        : INTERNAL.contains(option.longestName());
  }

  /** Lists each wanted option once, below the names of all commands that have it. */
  private String options(Predicate<OptionSpec> wanted, String headingSuffix) {
    Map<String, List<String>> owners = new LinkedHashMap<>();
    commands.forEach(
        (name, command) ->
            command.getCommandSpec().options().stream()
                .filter(option -> wanted.test(option) && !option.usageHelp())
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
          sections.merge(heading + headingSuffix, line, String::concat);
        });
    StringBuilder text = new StringBuilder();
    sections.forEach((heading, lines) -> text.append("\n### " + heading + "\n\n" + lines));
    return text.toString();
  }

  /** Tabulates the names of each setting in manifests and in Java, and when it may change. */
  private static String settings() {
    StringBuilder text =
        new StringBuilder(
            """

            ### Settings in manifests, in Java and on resuming

            An empty cell means that a WorkQueueJob or the `JobBuilder` does not have the setting. In a manifest, `--handler stream` is `handler.stream: true`.

            | Option | Field below `spec` | Method | Applied by | May change on resuming |
            |---|---|---|---|---|
            """);
    for (Setting<?> setting : JobSettings.all()) {
      if (setting.visibility() != Visibility.INTERNAL) {
        String applier =
            switch (setting.applier()) {
              case WORKERS -> "workers";
              case LEDGER -> "the ledger";
            };
        String change =
            switch (setting.resuming()) {
              case MAY_CHANGE -> "yes";
              case NEW_COMMAND -> "with `--new-command`";
              case FIXED -> "no";
            };
        text.append(
            "| %s | %s | %s | %s | %s |\n"
                .formatted(
                    code(setting.flag()),
                    code(setting.field()),
                    code(setting.method()),
                    applier,
                    change));
      }
    }
    return text.toString();
  }

  private static String code(@Nullable String name) {
    return name == null ? "" : "`" + name + "`";
  }

  private static String line(OptionSpec option) {
    assertThat(option.description())
        .as("%s needs a description, unless it is internal", option.longestName())
        .isNotEmpty();
    String value = option.arity().max() > 0 ? " " + option.paramLabel() : "";
    String meaning = String.join(" ", option.description()).replace("%%", "%");
    // Else Markdown takes what is between two of them for a formula.
    meaning = meaning.replaceAll("\\$[A-Z_]+", "`$0`");
    return "- `" + String.join(", ", option.names()) + value + "`: " + meaning + "\n";
  }
}
