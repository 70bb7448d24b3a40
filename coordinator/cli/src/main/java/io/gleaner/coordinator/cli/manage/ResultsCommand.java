package io.gleaner.coordinator.cli.manage;

import io.gleaner.config.JobName;
import io.gleaner.coordinator.cli.backend.kubernetes.ClusterOptions;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.cli.context.Interruption;
import io.gleaner.coordinator.cli.options.ResultOptions;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.control.ResultReader;
import io.gleaner.failure.ExitCode;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "results",
    description = {"Print a Job's results so far.", "You can print them any number of times."},
    footer = {
      "  gleaner results thumbs --tag",
      "  gleaner results thumbs --results out.jsonl --follow"
    })
public final class ResultsCommand extends CommonOptions implements Callable<Integer> {
  private static final Duration LONGEST_STOP = Duration.ofSeconds(5);

  @Mixin private final ResultOptions options = new ResultOptions();
  @Mixin private final ClusterOptions cluster = new ClusterOptions();

  @Parameters(index = "0", paramLabel = "NAME", description = "The job's name.")
  private JobName job;

  @Option(names = "--follow", description = "Keep printing new results until the Job ends.")
  private boolean follow;

  @Override
  public Integer call() {
    options.check();
    if (!follow) {
      return show(new StopSignal()).code();
    }
    // Signals are handled so that the lead is released. Otherwise the next command would wait for
    // it to expire.
    Interruption interruption =
        Interruption.listen(context, LONGEST_STOP, () -> "interrupted; what is collected is kept.");
    return interruption.over(() -> show(interruption.stop)).code();
  }

  private ExitCode show(StopSignal stop) {
    try (ResultReader reader =
        new ResultReader(
            locator(),
            job,
            follow,
            files -> options.openAgain(ResultOptions.ShownJob.of(files, context)),
            (servers, session) -> cluster.workers(servers, session, seen -> Optional.empty()))) {
      return reader.read(stop);
    }
  }
}
