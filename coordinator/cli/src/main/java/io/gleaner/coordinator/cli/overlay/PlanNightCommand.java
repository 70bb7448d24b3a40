package io.gleaner.coordinator.cli.overlay;

import io.gleaner.config.OptionWords;
import io.gleaner.config.QuotedWords;
import io.gleaner.coordinator.cli.context.CommonOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Works out the options of one night's {@code gleaner run} from a nightly Job's values. The script
 * must choose the run's folder by them, so they are printed as lines for its shell.
 */
@Command(name = PlanNightCommand.NAME)
public final class PlanNightCommand extends CommonOptions implements Runnable {
  public static final String NAME = "overlay-plan-night";

  /** In every night, these options would hide each later change or repeat all work. */
  private static final List<String> FOR_ONE_NIGHT = List.of("--new-command", "--redo-all");

  /** The folder of the Job's ConfigMap. */
  @Option(names = "--values")
  private Path values = Path.of("/job");

  /** The user's options, which the pod's shell has expanded and quoted. */
  @Option(names = "--options")
  private String options = "";

  @Option(names = "--defaults")
  private String defaults = "";

  /** Whether a night has already ended with the options that count for one night. */
  @Option(names = "--accepted")
  private boolean accepted;

  @Override
  public void run() {
    OptionWords all =
        new OptionWords(stillInForce(options))
            .withStartOptions(context.jobValues().startOptions())
            .withDefaults(stillInForce(defaults));
    List<String> arguments = new ArrayList<>(all.words());
    new NightlyFiles(values, all)
        .usedByWorkers().stream()
            .filter(file -> !all.hasValue(file.toString(), "--send"))
            .forEach(file -> arguments.add("--send=" + file));
    OptionWords given = OptionWords.of(options + " " + defaults);
    context.println("gleaner_continues=" + given.has("--refresh", "--update"));
    context.println("gleaner_accepts=" + FOR_ONE_NIGHT.stream().anyMatch(given::has));
    context.println("set -- " + QuotedWords.quote(arguments));
  }

  private List<String> stillInForce(String text) {
    return QuotedWords.of(text).words().stream()
        .filter(word -> !accepted || !FOR_ONE_NIGHT.contains(word))
        .toList();
  }
}
