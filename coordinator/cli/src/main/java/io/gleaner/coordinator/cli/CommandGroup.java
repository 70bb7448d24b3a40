package io.gleaner.coordinator.cli;

import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Help;

/** Commands that {@code gleaner --help} lists under one heading. */
record CommandGroup(String heading, List<String> commands) {
  /** The groups, with the everyday ones first. A command exists only if it is listed here. */
  private static final List<CommandGroup> ALL =
      List.of(
          new CommandGroup(
              "Everyday commands",
              List.of(
                  "run", "status", "top", "logs", "results", "dead-letters", "retry", "delete")),
          new CommandGroup(
              "Follow and control a Job",
              List.of(
                  "attach", "wait", "report", "monitor", "suspend", "resume", "scale", "cancel")),
          new CommandGroup(
              "Fill a queue and start its workers separately", List.of("fill", "worker", "seal")),
          new CommandGroup(
              "Work with manifests, as kubectl does",
              List.of("coordinator", "apply", "create", "get", "describe", "tree")),
          new CommandGroup("Troubleshooting", List.of("doctor", "declare-dead")));

  /** Returns the names of all commands, in the order of the help. */
  static List<String> allCommands() {
    return ALL.stream().flatMap(group -> group.commands().stream()).toList();
  }

  /** Lists each command with the first line of its description. */
  static String render(Help help) {
    StringBuilder text = new StringBuilder();
    for (CommandGroup group : ALL) {
      text.append("\n" + group.heading() + ":\n");
      for (String name : group.commands()) {
        Help command = Objects.requireNonNull(help.subcommands().get(name));
        text.append(
            "  %-14s%s\n".formatted(name, command.commandSpec().usageMessage().description()[0]));
      }
    }
    return text.toString();
  }
}
