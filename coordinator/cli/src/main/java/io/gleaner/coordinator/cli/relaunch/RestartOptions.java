package io.gleaner.coordinator.cli.relaunch;

import static io.gleaner.coordinator.cli.context.CommonOptions.require;

import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.control.JobServers;
import io.gleaner.failure.ExitCode;
import io.gleaner.notation.JobName;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/** The options with which {@code resume} and {@code retry} also start a Job's run again. */
public final class RestartOptions {
  @Option(
      names = "--run",
      description =
          "Also restart the Job's gleaner run if that run has stopped. The new run uses the stored command line, input and working folder. Exit with the exit code of the new run.")
  private boolean run;

  @Option(names = "--detach", description = "With --run, continue in the background.")
  private boolean detach;

  /** Returns whether the run is to be started again. */
  public boolean isWanted() {
    return run;
  }

  /** Refuses these options for anything but the Job of a run. */
  public void refuseForObjects() {
    require(
        !run && !detach,
        "--run takes the name of one Job that gleaner run started. Applied objects are run by gleaner coordinator.");
  }

  /** Returns the words that say how to continue a Job, unless --run is about to do that. */
  public String hint(JobServers servers) {
    return run ? "" : servers.toGoOn();
  }

  /**
   * Makes a change to a Job, then starts its run if that was asked for, and returns the exit code.
   */
  public int after(CommonOptions common, JobName job, Consumer<JobServers> change) {
    require(run || !detach, "--detach says how to start the run: add --run.");
    if (run) {
      return new Restart(common, job, detach).after(change);
    }
    common.locator().use(job, change);
    return ExitCode.COMPLETE.code();
  }
}
