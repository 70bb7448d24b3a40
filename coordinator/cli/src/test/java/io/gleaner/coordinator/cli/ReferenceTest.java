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
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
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
          "--client-describe",
          "--client-ends",
          "--client-env",
          "--client-extend",
          "--client-images",
          "--client-slots",
          "--command-file",
          "--default-name",
          "--fail-overlong-items",
          "--local-checkpoints",
          "--run-folder",
          "--first-slot",
          "--handover",
          "--id",
          "--keep-client-files",
          "--take-over",
          "--kept-input",
          "--launched",
          "--preemptible",
          "--restarted",
          "--uid");

  /** The topics of the options that neither {@code run} nor {@code fill} has. */
  private static final List<CommandTopic> COMMAND_TOPICS =
      List.of(
          new CommandTopic("Separate workers and sealing", Set.of("worker", "seal")),
          new CommandTopic(
              "Inspecting a Job",
              Set.of("status", "logs", "results", "dead-letters", "report", "monitor")),
          new CommandTopic(
              "Controlling a Job", Set.of("retry", "suspend", "resume", "scale", "cancel")),
          new CommandTopic("Waiting and deleting", Set.of("wait", "delete")),
          new CommandTopic(
              "Applied objects",
              Set.of("apply", "create", "get", "describe", "logs", "wait", "delete")),
          new CommandTopic("Servers", Set.of("doctor")));

  private record CommandTopic(String heading, Set<String> commands) {}

  /** An option, and all commands that have it with the same meaning. */
  private record SharedOption(OptionSpec option, List<String> commands) {
    Optional<String> topic() {
      // Other commands use some of the same names, such as --output, with another meaning.
      boolean describesWork = !Collections.disjoint(commands, Set.of("run", "fill", "worker"));
      return OptionTopic.of(option)
          .filter(topic -> describesWork)
          .map(OptionTopic::heading)
          .or(() ->
              COMMAND_TOPICS.stream()
                  .filter(topic -> topic.commands().containsAll(commands))
                  .map(CommandTopic::heading)
                  .findFirst());
    }
  }

  private final Map<String, CommandLine> commands = commands();

  @Test
  void theReferenceHasEveryOptionAsTheProgramDescribesIt() throws IOException {
    String page = Files.readString(REFERENCE);
    int from = page.indexOf(BEGINNING) + BEGINNING.length();
    String generated = options() + settings();
    String made = page.substring(0, from) + generated + page.substring(page.indexOf("\n## ", from));
    if (Boolean.getBoolean("gleaner.reference")) {
      Files.writeString(REFERENCE, made);
    }
    assertThat(Files.readString(REFERENCE))
        .as("%s is stale: run this test with -Dgleaner.reference=true", REFERENCE)
        .isEqualTo(made);
  }

  @Test
  void everyOptionHasATopic() {
    assertThat(documentedOptions())
        .isNotEmpty()
        .allSatisfy(shared ->
            assertThat(shared.topic())
                .as(
                    "%s of %s needs a place in OptionTopic or COMMAND_TOPICS",
                    shared.option().longestName(), shared.commands())
                .isPresent());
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
        .allSatisfy(name ->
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

  private Collection<SharedOption> documentedOptions() {
    Map<String, SharedOption> byText = new LinkedHashMap<>();
    commands.forEach((name, command) -> {
      for (OptionSpec option : command.getCommandSpec().options()) {
        if (!option.usageHelp()
            && !(option.hidden() && isInternal(option))
            && !OptionTopic.isRefused(command.getCommandSpec(), option)) {
          byText
              .computeIfAbsent(
                  line(option, ""), text -> new SharedOption(option, new ArrayList<>()))
              .commands()
              .add(name);
        }
      }
    });
    return byText.values();
  }

  /** Lists links to the topics, and then each option once, below its topic. */
  private String options() {
    Collection<SharedOption> all = documentedOptions();
    List<String> headings =
        Stream.concat(
                OptionTopic.ALL.stream().map(OptionTopic::heading),
                COMMAND_TOPICS.stream().map(CommandTopic::heading))
            .distinct()
            .toList();
    StringBuilder links = new StringBuilder("\n");
    StringBuilder text = new StringBuilder();
    for (String heading : headings) {
      links.append(
          "- [%s](#%s)\n".formatted(heading, heading.toLowerCase(Locale.ROOT).replace(' ', '-')));
      StringBuilder visible = new StringBuilder();
      StringBuilder hidden = new StringBuilder();
      for (SharedOption shared : all) {
        if (shared.topic().equals(Optional.of(heading))) {
          (shared.option().hidden() ? hidden : visible)
              .append(line(shared.option(), owners(shared)));
        }
      }
      text.append("\n### " + heading + "\n")
          .append(visible.isEmpty() ? "" : "\n" + visible)
          .append(hidden.isEmpty() ? "" : "\nNot listed in `--help`:\n\n" + hidden);
    }
    return links.append(text).toString();
  }

  private String owners(SharedOption shared) {
    List<String> others = new ArrayList<>(commands.keySet());
    others.removeAll(shared.commands());
    return others.size() > 2
        ? String.join(", ", shared.commands())
        : "all commands" + (others.isEmpty() ? "" : " but " + String.join(", ", others));
  }

  /** Tabulates the names of each setting in manifests and in Java, and when it may change. */
  private static String settings() {
    StringBuilder text =
        new StringBuilder(
            """

            ### Settings in manifests, in Java and on resuming

            The table shows each option's field in a WorkQueueJob manifest, and its method in Java's `JobBuilder`. An empty cell means that there is no such field or method. In a manifest, write `--handler stream` as `handler.stream: true`. If a setting is applied by the ledger (the Job's record in Redis), changing it also affects workers that are already running. A change of `--env`, `--software`, `--send`, `--container-arg` or the handler's classes is treated as [a change of the command](../guides/again.md#when-the-command-changes). Such a change needs `--new-command`, although the last column says yes.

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

  private static String line(OptionSpec option, String owners) {
    assertThat(option.description())
        .as("%s needs a description, unless it is internal", option.longestName())
        .isNotEmpty();
    String value = option.arity().max() > 0 ? " " + option.paramLabel() : "";
    String meaning = String.join(" ", option.description()).replace("%%", "%");
    // Else Markdown takes what is between two of them for a formula.
    meaning = meaning.replaceAll("\\$[A-Z_]+", "`$0`");
    return "- `"
        + String.join(", ", option.names())
        + value
        + "` ("
        + owners
        + "): "
        + meaning
        + "\n";
  }
}
