package io.gleaner.coordinator.cli.run;

import static io.gleaner.coordinator.cli.context.CommonOptions.require;

import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.cli.context.Interruption;
import io.gleaner.coordinator.cli.options.FillOptions;
import io.gleaner.coordinator.cli.options.WorkOptions;
import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.control.EarlierJob;
import io.gleaner.coordinator.control.JobServers;
import io.gleaner.coordinator.control.ReplacedJob;
import io.gleaner.coordinator.control.RunRequest;
import io.gleaner.coordinator.input.InputRule;
import io.gleaner.coordinator.input.Spool;
import io.gleaner.coordinator.items.fill.NextList;
import io.gleaner.coordinator.items.fill.StaleOutputs;
import io.gleaner.coordinator.job.description.JobParameters;
import io.gleaner.coordinator.job.session.JobFiles;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.Phase;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.FutureTask;

/**
 * Says how a Job is opened. For {@code --update}, opening first replaces the existing Job with one
 * that has only the unfinished items of the new list. It can be repeated after a kill at any point,
 * because the log of results always belongs to one of the two Jobs. A complete Job whose outputs
 * are out of date by {@code --when-newer} is updated in the same way.
 *
 * @param workingFolder the folder in which the commands run, if it is on this machine
 * @param checkpoints whether items keep checkpoints. The next Job cannot use them, so an unfinished
 *     Job is then resumed if its list is the same.
 */
record ListUpdate(
    FillOptions options,
    JobServers servers,
    CliContext context,
    Interruption interruption,
    Optional<Path> workingFolder,
    Optional<StaleOutputs> stale,
    boolean checkpoints) {
  private static final Duration LOOK = Duration.ofMillis(100);

  /** The file in the state folder with the checksum of the list from which the Job was made. */
  private static final String CHECKSUM = "update-checksum";

  /** Refuses options of {@code run} that cannot be combined with {@code --update}. */
  static void check(boolean named, boolean dryRun, WorkOptions work) {
    require(named, "--update goes by what was done under a name: add --job NAME.");
    require(!dryRun, "--dry-run looks at no earlier run: leave out --update to see all items.");
    require(
        !StaleOutputs.usesNumber(work.command(), work.settings().output()),
        "With --update, {#} would begin at 1 again for the new items: use the item itself.");
  }

  /**
   * Returns the request that opens the Job of a run or a fill. With {@code --update} that is the
   * next Job of its name; if the update is refused, the existing Job stays. The input keeps the
   * rule of the first version.
   */
  RunRequest request(String role, LedgerSpec asked, boolean newCommand) {
    return new RunRequest(
        role,
        options.job.queueType,
        newCommand,
        earlier -> {
          InputRule rule = earlier.inputRule(options.items.rule());
          options.items.follow(rule, context);
          options.items.update |=
              stale.isPresent()
                  && (rule.updated() || hasStaleOutputs(earlier, role, asked, newCommand));
          if (options.items.update) {
            Optional<String> list = checkpoints ? options.items.checksum() : Optional.empty();
            earlier.leftByUpdate().ifPresent(left -> again(left, newCommand));
            if (earlier.stored().isPresent()
                && replace(role, earlier.queue(), asked, newCommand, list)) {
              rule = rule.forUpdate();
            }
            list.ifPresent(checksum -> servers.folder().create().write(CHECKSUM, checksum));
            if (!options.items.keyColumns().isEmpty()) {
              JobFiles.keepKey(servers.folder(), options.items.keyColumns());
            }
          }
          return asked.withParameters(JobParameters.withInputRule(asked.parameters(), rule));
        });
  }

  private boolean hasStaleOutputs(
      EarlierJob earlier, String role, LedgerSpec asked, boolean newCommand) {
    if (earlier.stored().filter(job -> job.view().phase() == Phase.COMPLETE).isEmpty()) {
      return false;
    }
    try (ReplacedJob existing = lead(role, asked, newCommand)) {
      return existing.hasAny(stale.orElseThrow());
    }
  }

  private ReplacedJob lead(String role, LedgerSpec asked, boolean newCommand) {
    return ReplacedJob.lead(servers, role, asked, workingFolder, newCommand, interruption.stop);
  }

  /** Deletes the Job in favour of the next one. Returns false if it is to be resumed instead. */
  private boolean replace(
      String role, QueueAccess queue, LedgerSpec asked, boolean newCommand, Optional<String> list) {
    try (ReplacedJob existing = lead(role, asked, newCommand)) {
      JobFiles files = existing.files();
      if (options.items.typed() && Spool.hasEnd(files.items()) && !existing.hasEnded()) {
        // The list was piped in and is stored, so this is the printed command for resuming.
        return false;
      }
      if (list.isPresent() && list.equals(files.folder().note(CHECKSUM)) && !existing.hasEnded()) {
        if (stale.filter(existing::hasAny).isPresent()) {
          context.say(
              "some finished items have stale outputs. This run only continues the interrupted update, so that its checkpoints are kept: repeat the command afterwards to make them again.");
        }
        return false;
      }
      existing.replace(
          queue,
          options.endListener(),
          /* foreignWorkers= */ role.equals("fill"),
          (results, whole) -> context.say(compare(files, results, whole).sentence(whole)));
      files.folder().delete(CHECKSUM);
      return true;
    }
  }

  /**
   * Repeats an update that was killed between deleting one Job and creating the next, since the
   * list may have changed.
   */
  private void again(JobFiles files, boolean newCommand) {
    workingFolder.ifPresent(here -> files.runIn(here.toString(), newCommand));
    try (Results results = Results.open(files, files.results())) {
      context.say(compare(files, results, /* listIsLogged= */ false).sentence(true));
    }
  }

  /**
   * Refuses an empty pipe if there are results. An empty pipe is the only sign that its writer has
   * failed.
   */
  private void checkEnd(long bytes, Results results) {
    interruption.checkEnd();
    require(
        bytes > 0 || results.bytes() == 0,
        ("The input is empty, as when the program that writes it has failed: job %s keeps its list"
                + " and its results. If no item is left of the list, give an empty file with -a.")
            .formatted(servers.job()));
  }

  /**
   * Compares the new list with the results. It runs on its own thread, because a read from a
   * terminal or a pipe cannot be interrupted.
   *
   * @param listIsLogged whether every item of the previous list has a result
   */
  private NextList.Difference compare(JobFiles files, Results results, boolean listIsLogged) {
    FutureTask<NextList.Difference> comparing =
        new FutureTask<>(
            () ->
                NextList.leave(
                    files,
                    results,
                    listIsLogged && stale.isPresent() && options.items.leavesInputOut()
                        ? StaleOutputs.listIn(results.log())
                        : options.items.readAll(context, bytes -> checkEnd(bytes, results)),
                    options.items.key,
                    item -> stale.filter(rule -> rule.mustRepeat(item)).isPresent()));
    Thread reading = Background.run("list", comparing, failure -> {});
    while (!comparing.isDone()) {
      Background.join(reading, LOOK);
      interruption.stop.goOnOrThrow(Duration.ZERO);
    }
    return Background.result(comparing);
  }
}
