package io.gleaner.coordinator.cli.options;

import static io.gleaner.coordinator.cli.context.CommonOptions.require;
import static io.gleaner.settings.JobSettings.MAX_ATTEMPTS;
import static io.gleaner.settings.JobSettings.MAX_FAILED_ITEMS;
import static io.gleaner.settings.JobSettings.RATE;
import static io.gleaner.settings.JobSettings.RETRY_DELAY;

import io.gleaner.coordinator.lifecycle.Halt;
import io.gleaner.notation.Quantities;
import io.gleaner.options.ParallelTimeout;
import io.gleaner.placeholder.CommandWords.ReplacementValues;
import io.gleaner.placeholder.TextTemplate;
import io.gleaner.settings.Setting;
import io.gleaner.settings.Settings;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Options of GNU parallel that {@code run} translates into its own settings and options. The
 * reference lists them, but the help leaves them out.
 */
public final class ParallelOptions {
  private static final Pattern DELAY = Pattern.compile("(\\d{1,6}\\.?\\d*|\\.\\d+)([smhd]?)");

  @Mixin private final ParallelTimeout timeout = new ParallelTimeout();

  @Option(
      names = "--retries",
      paramLabel = "N",
      hidden = true,
      description = "Like --max-attempts, but --retry-delay defaults to 0.")
  private @Nullable Integer retries;

  @Option(
      names = {"--halt", "--halt-on-error", "--haltonerror"},
      paramLabel = "WHEN",
      hidden = true,
      description =
          "Fail the Job when N items have failed. Write now,fail=N to stop the running items, or soon,fail=N to let them finish. N may be a percentage. Default: never. With now or soon, failed items are not retried unless you give --max-attempts or --retries.")
  private String halt = "never";

  @Option(
      names = "--delay",
      paramLabel = "SECONDS",
      hidden = true,
      description =
          "Time to wait between the starts of two attempts. Give a number of seconds, or a duration such as 1m.")
  private @Nullable String delay;

  @Option(
      names = {"--tagstring", "--tag-string"},
      paramLabel = "TEXT",
      hidden = true,
      description =
          "Like --tag, but prefix each output line with TEXT, which may contain placeholders.")
  private @Nullable String tagString;

  @Option(
      names = "-t",
      hidden = true,
      description = "Print each command on standard error when it ends.")
  private boolean commandsToStandardError;

  @Option(
      names = "-v",
      hidden = true,
      description = "Print each command on standard output before its output.")
  private boolean commandsToStandardOutput;

  @Option(
      names = "--resume",
      hidden = true,
      description = "Skip the items listed in the --joblog file, or resume the Job named by --job.")
  private boolean resume;

  @Option(
      names = {"--resume-failed", "--resumefailed"},
      hidden = true,
      description = "Like --resume, but also run the items that failed.")
  private boolean resumeFailed;

  @Option(
      names = {"--dryrun", "--dr"},
      hidden = true,
      description = "The same as --dry-run.")
  public boolean dryRun;

  @Option(names = "--keeporder", hidden = true, description = "The same as --keep-order.")
  private boolean keepOrder;

  @Option(names = "--jl", paramLabel = "FILE", hidden = true, description = "The same as --joblog.")
  private @Nullable Path jobLog;

  /** These ask for what Gleaner always does. An array, because picocli allows those to repeat. */
  @Option(
      names = {
        "--bar",
        "--eta",
        "--group",
        "--gnu",
        "--plain",
        "--silent",
        "--will-cite",
        "--willcite",
        "--no-notice",
        "--nonotice",
        "--nn"
      },
      hidden = true,
      description = "These options of GNU parallel are accepted and have no effect.")
  boolean[] alwaysInEffect = {};

  // These two concern parallel's temporary files. IneffectiveOptions warns of them.
  @Option(
      names = {"--tmpdir", "--tempdir"},
      paramLabel = "DIR",
      hidden = true,
      description = "Ignored with a warning.")
  @Nullable String temporaryFolder;

  @Option(names = "--compress", hidden = true, description = "Ignored with a warning.")
  boolean compress;

  /**
   * Sets the options that these stand for. The command and the settings must have been checked
   * first, so that an error never names an option that the user did not give.
   *
   * @param named whether the Job was given a name
   * @param slots how many items run at once
   */
  public void applyTo(FillOptions options, WorkOptions work, boolean named, int slots) {
    timeout.applyTo(work);
    applyTo(options.job, slots);
    ResultOptions results = options.results;
    results.keepOrder |= keepOrder;
    if (jobLog != null) {
      require(results.jobLog == null, "--jl is short for --joblog: give only one of them.");
      results.jobLog = jobLog;
    }
    if (tagString != null) {
      TextTemplate text = work.template(tagString.replace("\\t", "\t"));
      results.customTag = it -> text.expand(new ReplacementValues(it.body(), it.index(), 1));
    }
    results.commandsToStandardError = commandsToStandardError;
    results.commandsToStandardOutput = commandsToStandardOutput;
    results.parallelExitValues = work.usesShell();
    if (resumes()) {
      require(
          named || results.jobLog != null,
          "--resume needs to know what is done: add --joblog FILE, or --job NAME.");
      require(
          !options.items.fromQueue(),
          "With --from-queue, the same command resumes the Job: leave --resume out.");
      require(!options.items.update, "--update already skips what is done: leave --resume out.");
      require(!options.items.refresh, "--refresh already skips what is done: leave --resume out.");
      boolean numbered =
          work.decodedCommand().stream()
              .anyMatch(word -> word.contains("{#}") || word.contains("PARALLEL_SEQ"));
      results.resume = new ResultOptions.Resume(resumeFailed, numbered);
    }
    options.check();
  }

  void applyTo(JobOptions job, int slots) {
    Settings given = job.values();
    if (retries != null) {
      require(retries >= 1, "--retries counts all attempts at an item, and must be at least 1.");
      requireOnlyOne("--retries", MAX_ATTEMPTS, given);
      job.set(MAX_ATTEMPTS, retries);
      job.setIfAbsent(RETRY_DELAY, Duration.ZERO);
    }
    long stepMicros = 0;
    if (delay != null) {
      requireOnlyOne("--delay", RATE, given);
      stepMicros = delayMicros(delay);
    }
    Halt rule = Halt.parse(halt, slots);
    if (rule != null) {
      requireOnlyOne("--halt", MAX_FAILED_ITEMS, given);
      // Retries would let other items run on for seconds after the failure that is to stop them.
      job.setIfAbsent(MAX_ATTEMPTS, 1);
      Long limit = rule.maxFailedItems();
      if (limit != null) {
        job.set(MAX_FAILED_ITEMS, limit);
      }
      stepMicros = Math.max(stepMicros, rule.leastStepMicros());
      job.halt = rule;
    }
    job.setIfAbsent(RATE, stepMicros);
  }

  private static void requireOnlyOne(String option, Setting<?> setting, Settings given) {
    require(
        !given.has(setting),
        "%s and %s set the same thing: give only one of them.".formatted(option, setting.flag()));
  }

  /** Returns whether the same command, without a Job's name, continues where this one stops. */
  public boolean resumes() {
    return resume || resumeFailed;
  }

  private static long delayMicros(String text) {
    Matcher delay = DELAY.matcher(text);
    if (!delay.matches()) {
      require(
          text.matches("(\\d+(ms|[smhd]))+"),
          "--delay %s is not supported: give a time such as 0.2, 5s or 1m.".formatted(text));
      return TimeUnit.MILLISECONDS.toMicros(Quantities.duration(text).toMillis());
    }
    String unit = delay.group(2).isEmpty() ? "s" : delay.group(2);
    long unitMicros = TimeUnit.MILLISECONDS.toMicros(Quantities.duration("1" + unit).toMillis());
    return new BigDecimal(delay.group(1)).multiply(BigDecimal.valueOf(unitMicros)).longValue();
  }
}
