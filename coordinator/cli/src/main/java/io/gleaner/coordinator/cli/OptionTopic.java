package io.gleaner.coordinator.cli;

import io.gleaner.coordinator.cli.backend.kubernetes.KubernetesOptions;
import io.gleaner.coordinator.cli.backend.slurm.SlurmOptions;
import io.gleaner.coordinator.cli.backend.ssh.SshOptions;
import io.gleaner.coordinator.cli.options.BlockOptions;
import io.gleaner.coordinator.cli.options.CutOptions;
import io.gleaner.coordinator.cli.options.FillOptions;
import io.gleaner.coordinator.cli.options.ItemOptions;
import io.gleaner.coordinator.cli.options.PageOptions;
import io.gleaner.coordinator.cli.options.ParallelOptions;
import io.gleaner.coordinator.cli.options.ParallelismOptions;
import io.gleaner.coordinator.cli.options.ProgressOptions;
import io.gleaner.coordinator.cli.options.QueueOptions;
import io.gleaner.coordinator.cli.options.ResultOptions;
import io.gleaner.coordinator.cli.run.FillCommand;
import io.gleaner.coordinator.cli.run.RedoOptions;
import io.gleaner.coordinator.cli.run.RunCommand;
import io.gleaner.options.MetricsOptions;
import io.gleaner.options.ParallelTimeout;
import io.gleaner.options.ServerOptions;
import io.gleaner.settings.Setting;
import io.gleaner.settings.Setting.Section;
import java.lang.reflect.Member;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * A heading under which the help and the reference list options of {@code run} and {@code fill}.
 *
 * @param members the topic's options, each given by its longest name, or together with others by
 *     their {@link Section}, their class or their package
 */
public record OptionTopic(String heading, Set<Object> members) {
  static final List<OptionTopic> ALL =
      List.of(
          topic(
              "The Job",
              RunCommand.class,
              FillCommand.class,
              ParallelismOptions.class,
              "--concurrency"),
          topic(
              "Running again", RedoOptions.class, "--refresh", "--update", "--key", "--when-newer"),
          topic("Items", Section.ITEMS, ItemOptions.class, CutOptions.class, BlockOptions.class),
          topic("Items from a queue", QueueOptions.class),
          topic("The command", Section.COMMAND),
          topic(
              "Results and output files",
              ResultOptions.class,
              "--output",
              "--send-output",
              "--max-result",
              "--max-waiting-results"),
          topic(
              "Failures and limits",
              Section.FAILURES,
              "--item-timeout",
              "--backoff-limit",
              "--max-lease"),
          topic("Resources and environment", Section.RESOURCES),
          topic(
              "Monitoring and notifications",
              ProgressOptions.class,
              PageOptions.class,
              MetricsOptions.class,
              FillOptions.class),
          topic("Other machines", "--on", "--send", "--send-input", "--software"),
          topic("SSH", SshOptions.class.getPackage()),
          topic("Slurm", SlurmOptions.class.getPackage()),
          topic("Kubernetes", KubernetesOptions.class.getPackage()),
          topic("Servers", ServerOptions.class, "--queue-type", "--chunk"),
          topic("Compatibility with GNU parallel", ParallelOptions.class, ParallelTimeout.class),
          topic("Help and diagnostics", "--help", "--version", "--verbose"));

  private static OptionTopic topic(String heading, Object... members) {
    return new OptionTopic(heading, Set.of(members));
  }

  /** Returns the topic that lists an option most specifically, if any does. */
  static Optional<OptionTopic> of(OptionSpec option) {
    Stream<Object> keys =
        option.userObject() instanceof Setting<?> setting
            ? Stream.of(option.longestName(), setting.section())
            : Stream.of(option.longestName(), owner(option), owner(option).getPackage());
    return keys.flatMap(key -> ALL.stream().filter(topic -> topic.members().contains(key)))
        .findFirst();
  }

  /** Returns true if a command parses an option only to explain why it cannot be used. */
  public static boolean isRefused(CommandSpec command, OptionSpec option) {
    return command.userObject() instanceof FillCommand && option.longestName().equals("--refresh");
  }

  /** Lists a command's visible options by topic. */
  static String render(Help help) {
    Map<OptionTopic, List<OptionSpec>> options =
        help.commandSpec().options().stream()
            .filter(option -> !option.hidden() && !isRefused(help.commandSpec(), option))
            .collect(Collectors.groupingBy(option -> of(option).orElseThrow()));
    return ALL.stream()
        .filter(options::containsKey)
        .map(topic ->
            "\n" + topic.heading() + ":\n" + help.optionListExcludingGroups(options.get(topic)))
        .collect(Collectors.joining());
  }

  private static Class<?> owner(OptionSpec option) {
    return option.userObject() instanceof Member member
        ? member.getDeclaringClass().getNestHost()
        : Object.class;
  }
}
