package io.gleaner.coordinator.cli.manage;

import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.control.ControlPlane;
import io.gleaner.coordinator.control.JobAttachment;
import io.gleaner.coordinator.job.session.RateChange;
import io.gleaner.notation.JobName;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "scale",
    description = {
      "Change a Job's parallelism or its rate limit.",
      "When a run is scaled down, its running items finish first."
    },
    footer = {
      "  gleaner scale train -p 8",
      "  gleaner scale backfill --rate 200/s",
      "  gleaner scale job/pi --parallelism 4"
    })
public final class ScaleCommand extends CommonOptions implements Runnable {
  @Parameters(
      paramLabel = "NAME|TYPE/NAME",
      arity = "1..*",
      description = "The name of a Job, or applied Jobs as TYPE/NAME.")
  private final List<String> words = new ArrayList<>();

  @Option(
      names = {"-p", "--parallelism", "--replicas"},
      paramLabel = "N",
      description =
          "For a Job of gleaner run, N replaces the run's -p, and counts items or workers as that -p does. For a Job created with gleaner apply, N is the number of workers, and 0 stops all of them.")
  private @Nullable Integer parallelism;

  @Option(
      names = "--rate",
      paramLabel = "N/s",
      description =
          "Start at most N attempts per second (N/s), minute (N/m) or hour (N/h) across all workers, or remove the limit with --rate none. You can change the rate of any unfinished Job. The change lasts until the next gleaner run or gleaner fill for that Job.")
  private @Nullable String rate;

  @Override
  public void run() {
    require(parallelism != null || rate != null, "Give --parallelism, --rate or both.");
    RateChange change = rate == null ? null : RateChange.parse(rate);
    String first = words.get(0);
    // A word that names an object type is taken for that type, as in the other commands.
    if (words.size() == 1 && !first.contains("/") && Kind.named(first).isEmpty()) {
      locator().attach(new JobName(first), "scale", job -> scale(job, change));
      return;
    }
    require(
        change == null, "--rate needs the name of one Job, as in: gleaner scale NAME --rate 200/s");
    int workers = Objects.requireNonNull(parallelism);
    try (ControlPlane open = controlPlane()) {
      require(workers >= 0, "--parallelism must not be negative.");
      for (ObjectKey key : open.keys(words)) {
        open.editor().scale(key, workers);
        context.println(key + " scaled");
      }
    }
  }

  private void scale(JobAttachment job, @Nullable RateChange change) {
    JobName name = job.session().job();
    if (parallelism != null) {
      context.say("job %s is scaled to %s.".formatted(name, job.scale(parallelism)));
    }
    if (change != null) {
      change.applyTo(job.session());
      context.say("job %s %s.".formatted(name, change.describe()));
    }
  }
}
