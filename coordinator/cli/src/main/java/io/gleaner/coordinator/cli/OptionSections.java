package io.gleaner.coordinator.cli;

import io.gleaner.coordinator.cli.backend.Backends;
import io.gleaner.coordinator.cli.options.BlockOptions;
import io.gleaner.coordinator.cli.options.CutOptions;
import io.gleaner.coordinator.cli.options.FillOptions;
import io.gleaner.coordinator.cli.options.ItemOptions;
import io.gleaner.coordinator.cli.options.JobOptions;
import io.gleaner.coordinator.cli.options.PageOptions;
import io.gleaner.coordinator.cli.options.ParallelismOptions;
import io.gleaner.coordinator.cli.options.ProgressOptions;
import io.gleaner.coordinator.cli.options.ResultOptions;
import io.gleaner.coordinator.cli.run.FillCommand;
import io.gleaner.coordinator.cli.run.RunCommand;
import io.gleaner.settings.MetricsOptions;
import io.gleaner.settings.Setting;
import io.gleaner.settings.Setting.Section;
import java.lang.reflect.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.OptionSpec;

/** Groups the options in the help of {@code run} and {@code fill} by task, common ones first. */
final class OptionSections {
  /** The options that most runs use, in the order in which the help lists them. */
  private static final List<String> COMMON =
      List.of(
          "--parallelism",
          "--items",
          "--null",
          "--job",
          "--detach",
          "--shell",
          "--keep-order",
          "--tag",
          "--results",
          "--max-attempts",
          "--item-timeout",
          "--dry-run",
          "--ui");

  private final Help help;
  private final List<OptionSpec> remaining;

  private OptionSections(Help help) {
    this.help = help;
    this.remaining = new ArrayList<>(help.commandSpec().options());
    remaining.removeIf(OptionSpec::hidden);
  }

  static String render(Help help) {
    OptionSections sections = new OptionSections(help);
    return sections.takeCommon()
        + sections.take(
            "The job",
            RunCommand.class,
            FillCommand.class,
            ParallelismOptions.class,
            Backends.class)
        + sections.take(
            "Items", Section.ITEMS, ItemOptions.class, CutOptions.class, BlockOptions.class)
        + sections.take("The command", Section.COMMAND)
        + sections.take("Resources and environment", Section.RESOURCES)
        + sections.take("Results", ResultOptions.class)
        + sections.take("Failures and limits", Section.FAILURES, JobOptions.class)
        + sections.take(
            "Monitoring and notifications",
            ProgressOptions.class,
            PageOptions.class,
            MetricsOptions.class,
            FillOptions.class)
        + sections.takeBackends()
        + sections.list("Servers and help", sections.remaining);
  }

  private String takeCommon() {
    List<OptionSpec> common =
        COMMON.stream()
            .flatMap(
                name -> remaining.stream().filter(option -> List.of(option.names()).contains(name)))
            .toList();
    remaining.removeAll(common);
    return list("Common options", common);
  }

  private String take(String heading, Class<?>... owners) {
    return take(heading, option -> List.of(owners).contains(owner(option)));
  }

  private String take(String heading, Section section, Class<?>... owners) {
    return take(
        heading,
        option ->
            option.userObject() instanceof Setting<?> setting
                ? setting.section() == section
                : List.of(owners).contains(owner(option)));
  }

  private String take(String heading, Predicate<OptionSpec> belongs) {
    List<OptionSpec> taken = remaining.stream().filter(belongs).toList();
    remaining.removeAll(taken);
    return list(heading, taken);
  }

  /** Gives each backend a section that is named after the package of its options. */
  private String takeBackends() {
    String prefix = Backends.class.getPackageName() + ".";
    StringBuilder text = new StringBuilder();
    for (String name :
        remaining.stream().map(option -> owner(option).getPackageName()).distinct().toList()) {
      if (name.startsWith(prefix)) {
        String heading =
            Character.toUpperCase(name.charAt(prefix.length()))
                + name.substring(prefix.length() + 1);
        text.append(
            take(
                heading.equals("Ssh") ? "SSH" : heading,
                option -> owner(option).getPackageName().equals(name)));
      }
    }
    return text.toString();
  }

  private static Class<?> owner(OptionSpec option) {
    return option.userObject() instanceof Member field
        ? field.getDeclaringClass().getNestHost()
        : Setting.class;
  }

  private String list(String heading, List<OptionSpec> options) {
    return options.isEmpty()
        ? ""
        : "\n" + heading + ":\n" + help.optionListExcludingGroups(options);
  }
}
