package io.gleaner.coordinator.cli.options;

import static io.gleaner.coordinator.cli.context.CommonOptions.require;

import io.gleaner.coordinator.controller.job.JobSpec;
import io.gleaner.coordinator.launch.SlotPlan;
import io.gleaner.settings.HandlerSettings;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Options that say how many items or workers run at once, and how many workers may fail. */
public final class ParallelismOptions {
  @Option(
      names = {"-p", "--parallelism"},
      paramLabel = "N",
      converter = PlainNumber.class,
      description =
          "Number of items to run at once. With -c, --speculate, a Java handler or --on kubernetes, N is the number of workers instead, and -c sets how many items each worker runs at once. With --ssh, N is always the number of items. Default: the number of processors. With --item-cpus, --item-memory or --item-gpus, the default is as many items as fit on the machine.")
  private @Nullable Integer parallelism;

  @Option(
      names = "-j",
      paramLabel = "N",
      description =
          "Like -p, but also accepts a percentage of the processors (50%%), a number to add to the processor count (+1, -1), or 0 for up to "
              + JobsOption.UNLIMITED_SLOTS
              + " items at once.")
  private @Nullable String jobs;

  @Option(
      names = {"--jobs", "-P", "--max-procs"},
      paramLabel = "N",
      hidden = true,
      description = "The same as -j.")
  private @Nullable String jobsAlias;

  @Option(
      names = "--backoff-limit",
      paramLabel = "N",
      description =
          "Fail the Job when more than N worker processes have failed. A crash does not count if an item caused it. Default: ${DEFAULT-VALUE}.")
  private int backoffLimit = JobSpec.DEFAULT_BACKOFF_LIMIT;

  /**
   * Parses a number without a plus sign. Java reads +1 as 1, while GNU parallel means one more than
   * the processors.
   */
  private static final class PlainNumber implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      if (!text.matches("-?[0-9]{1,9}")) {
        throw new TypeConversionException(
            "'%s' is not a number. For a value that depends on the processors, such as 50%% or +1, use -j."
                .formatted(text));
      }
      return Integer.valueOf(text);
    }
  }

  /** Returns the value of -p or -j, which defaults to the number of processors. */
  public int requested() {
    int processors = Runtime.getRuntime().availableProcessors();
    return parallelism != null
        ? parallelism
        : jobsOption().map(it -> it.resolve(processors)).orElse(processors);
  }

  /** Returns whether -p or -j was given. */
  public boolean isGiven() {
    return parallelism != null || jobsOption().isPresent();
  }

  /** Returns the value of -p, as opposed to that of -j. */
  public OptionalInt total() {
    return parallelism == null ? OptionalInt.empty() : OptionalInt.of(parallelism);
  }

  /** Returns what -j makes of a host's number of processors, as it does in GNU parallel. */
  public IntUnaryOperator perHost() {
    return jobsOption()
        .<IntUnaryOperator>map(it -> it::resolve)
        .orElse(IntUnaryOperator.identity());
  }

  /** Returns whether a number was given that does not depend on this machine's processors. */
  public boolean isExplicit() {
    return parallelism != null || jobsOption().filter(JobsOption::isPlainNumber).isPresent();
  }

  /** Returns how many workers may fail before the Job does. */
  public int backoffLimit() {
    require(backoffLimit >= 0, "--backoff-limit must not be negative.");
    return backoffLimit;
  }

  /**
   * Checks the options and divides the slots among workers.
   *
   * @param countsItems whether -p counts items that may share a worker, rather than workers
   */
  public SlotPlan plan(HandlerSettings handler, boolean countsItems) {
    require(
        Stream.of(parallelism, jobs, jobsAlias).filter(Objects::nonNull).count() <= 1,
        "-p, -j and --jobs set the same thing: give only one of them.");
    boolean unlimited = jobsOption().filter(JobsOption::isUnlimited).isPresent();
    require(
        !unlimited || countsItems,
        "-j 0 does not go with -c, --speculate or a Java handler, where -j counts worker processes:"
            + " give a number.");
    int wanted = requested();
    require(
        wanted >= 1 && wanted <= SlotPlan.MAX_PARALLELISM,
        "-p must be between 1 and %s, not %s.".formatted(SlotPlan.MAX_PARALLELISM, wanted));
    return countsItems
        ? SlotPlan.ofSlots(wanted, handler, unlimited)
        : SlotPlan.ofWorkers(wanted, handler);
  }

  private Optional<JobsOption> jobsOption() {
    return Optional.ofNullable(jobs != null ? jobs : jobsAlias).map(JobsOption::new);
  }
}
