package io.gleaner.coordinator.cli;

import io.gleaner.coordinator.cli.options.BlockOptions;
import io.gleaner.coordinator.cli.backend.kubernetes.ClusterOptions;
import io.gleaner.coordinator.cli.options.CutOptions;
import io.gleaner.coordinator.cli.run.FillCommand;
import io.gleaner.coordinator.cli.options.FillOptions;
import io.gleaner.coordinator.cli.options.ItemOptions;
import io.gleaner.coordinator.cli.options.JobOptions;
import io.gleaner.coordinator.cli.options.PageOptions;
import io.gleaner.coordinator.cli.backend.kubernetes.PodOptions;
import io.gleaner.coordinator.cli.options.ProgressOptions;
import io.gleaner.coordinator.cli.options.ResultOptions;
import io.gleaner.coordinator.cli.run.RunCommand;
import io.gleaner.coordinator.cli.options.WorkOptions;
import io.gleaner.options.HandlerOptions;
import io.gleaner.options.MetricsOptions;
import java.lang.reflect.Member;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.OptionSpec;

/** The many options of {@code run} and {@code fill} in their help: under headings, by use. */
final class OptionSections {
  private final Help help;
  private final List<OptionSpec> left;

  private OptionSections(Help help) {
    this.help = help;
    this.left = new ArrayList<>(help.commandSpec().options());
    left.removeIf(OptionSpec::hidden);
  }

  static String render(Help help) {
    OptionSections sections = new OptionSections(help);
    return sections.take("The job", RunCommand.class, FillCommand.class)
        + sections.take("Items", ItemOptions.class, CutOptions.class, BlockOptions.class)
        + sections.take("The command", WorkOptions.class, HandlerOptions.class)
        + sections.take("Results", ResultOptions.class)
        + sections.take("Failures and limits", JobOptions.class)
        + sections.take(
            "Watching",
            ProgressOptions.class,
            PageOptions.class,
            MetricsOptions.class,
            FillOptions.class)
        + sections.take("Kubernetes", ClusterOptions.class, PodOptions.class)
        + sections.list("Servers and help", sections.left);
  }

  private String take(String heading, Class<?>... owners) {
    List<OptionSpec> theirs = new ArrayList<>(left);
    theirs.removeIf(
        it ->
            !List.of(owners)
                .contains(((Member) it.userObject()).getDeclaringClass().getNestHost()));
    left.removeAll(theirs);
    return list(heading, theirs);
  }

  private String list(String heading, List<OptionSpec> options) {
    return options.isEmpty()
        ? ""
        : "\n" + heading + ":\n" + help.optionListExcludingGroups(options);
  }
}
