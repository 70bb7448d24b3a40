package io.gleaner.coordinator.cli.run;

import static io.gleaner.coordinator.cli.context.CommonOptions.require;

import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.cli.context.Interruption;
import io.gleaner.coordinator.cli.options.FillOptions;
import io.gleaner.coordinator.cli.options.WorkOptions;
import io.gleaner.coordinator.client.EarlierJob;
import io.gleaner.coordinator.client.JobServers;
import io.gleaner.coordinator.collect.Collector;
import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.description.JobParameters;
import io.gleaner.coordinator.fill.NextList;
import io.gleaner.coordinator.fill.StaleOutputs;
import io.gleaner.coordinator.input.InputRule;
import io.gleaner.coordinator.input.Spool;
import io.gleaner.coordinator.notify.EndNotice;
import io.gleaner.coordinator.notify.EndNotice.EndListener;
import io.gleaner.coordinator.output.Results;
import io.gleaner.coordinator.runner.JobRun;
import io.gleaner.coordinator.session.JobFiles;
import io.gleaner.coordinator.session.JobSession;
import io.gleaner.coordinator.session.QueueAccess;
import io.gleaner.coordinator.session.SpecDifference;
import io.gleaner.coordinator.terminal.Texts;
import io.gleaner.ledger.JobSummary;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.Phase;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.FutureTask;

/**
 * Opens a Job, and for {@code --update} first replaces the existing Job with one that has only the
 * unfinished items of the new list. It can be repeated after a kill at any point, because the log
 * of results always belongs to one of the two Jobs. A complete Job whose outputs are out of date by
 * {@code --when-newer} is updated in the same way.
 *
 * @param workingFolder the folder in which the commands run, if it is on this machine
 */
record ListUpdate(
    FillOptions options,
    JobServers servers,
    CliContext context,
    Interruption interruption,
    Optional<Path> workingFolder,
    Optional<StaleOutputs> stale) {
  private static final Duration LOOK = Duration.ofMillis(100);

  /** Refuses options of {@code run} that cannot be combined with {@code --update}. */
  static void check(boolean named, boolean dryRun, WorkOptions work) {
    require(named, "--update goes by what was done under a name: add --job NAME.");
    require(!dryRun, "--dry-run looks at no earlier run: leave out --update to see all items.");
    require(
        !StaleOutputs.usesNumber(work.command(), work.settings().output()),
        "With --update, {#} would begin at 1 again for the new items: use the item itself.");
  }

  /**
   * Opens the Job of a run or a fill. With {@code --update} that is the next Job of its name; if
   * the update is refused, the existing Job stays. The input keeps the rule of the first version.
   */
  JobRun open(String role, LedgerSpec asked, boolean newCommand) {
    return servers.openRun(
        role,
        options.job.queueType,
        newCommand,
        interruption.stop,
        earlier -> {
          InputRule rule = earlier.inputRule(options.items.rule());
          options.items.follow(rule, context);
          options.items.update |=
              stale.isPresent()
                  && (rule.updated() || hasStaleOutputs(earlier, role, asked, newCommand));
          if (options.items.update) {
            earlier.leftByUpdate().ifPresent(left -> again(left, newCommand));
            if (earlier.stored().isPresent() && replace(role, earlier.queue(), asked, newCommand)) {
              rule = rule.forUpdate();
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
    try (JobSession session = servers.attach(role, interruption.stop)) {
      JobFiles files = lead(session, asked, newCommand);
      try (Results results = files.openResults(files.results())) {
        Collector.showNow(session, results);
        return stale.orElseThrow().anyIn(results.log());
      }
    }
  }

  /** Takes the lead of the existing Job, unless this run has another command or folder. */
  private JobFiles lead(JobSession session, LedgerSpec asked, boolean newCommand) {
    require(
        servers.own() || !servers.haveApplied(),
        "Job %s was applied, and its list with it: take another --job.".formatted(servers.job()));
    if (!newCommand) {
      SpecDifference.checkCommand(servers.job(), session.spec(), asked);
    }
    session.lead(servers.files(session.uid()));
    JobFiles files = servers.files(session.uid()).prepare();
    workingFolder.ifPresent(here -> files.runIn(here.toString(), newCommand));
    return files;
  }

  /** Deletes the Job in favour of the next one. Returns false if it is to be resumed instead. */
  private boolean replace(String role, QueueAccess queue, LedgerSpec asked, boolean newCommand) {
    try (JobSession session = servers.attach(role, interruption.stop)) {
      JobFiles files = lead(session, asked, newCommand);
      if (options.items.typed() && Spool.hasEnd(files.items()) && !session.summary().ended()) {
        // The list was piped in and is stored, so this is the printed command for resuming.
        return false;
      }
      requireNoneFound(session);
      EndListener listener = options.endListener();
      if (listener != null && session.summary().ended()) {
        // A run that was killed may not have sent its notification.
        var unused = new EndNotice(listener, interruption.stop, context::say).tell(session);
      }
      end(session, role.equals("fill"));
      files.keepParameters(session.spec().parameters());
      leave(session, files);
      queue.admin().delete();
      session.delete();
      return true;
    }
  }

  /**
   * Refuses the update while items that other items added are unfinished. They are in no list, so
   * they would be lost.
   */
  private void requireNoneFound(JobSession session) {
    JobSummary seen = session.summary();
    require(
        session.read(it -> it.found(seen.mark(), seen.total())).isEmpty(),
        ("Items of job %s have found others, which are in no list, and not all of these are done:"
                + " run it to its end without --update first.")
            .formatted(servers.job()));
  }

  /**
   * Repeats an update that was killed between deleting one Job and creating the next, since the
   * list may have changed.
   */
  private void again(JobFiles files, boolean newCommand) {
    workingFolder.ifPresent(here -> files.runIn(here.toString(), newCommand));
    try (Results results = files.openResults(files.results())) {
      context.say(compare(files, results, /* listIsLogged= */ false).sentence(true));
    }
  }

  /**
   * Ends the Job and waits until no item runs. With {@code others}, its workers were started by
   * someone else and must have stopped already.
   */
  private void end(JobSession session, boolean others) {
    if (servers.own()) {
      // The embedded servers were just started, so no earlier worker is alive.
      return;
    }
    JobSummary seen = session.summary();
    if (!seen.ended()) {
      require(
          !others || seen.workers().stream().noneMatch(seen::isLive),
          "Workers are still running job %s: use gleaner wait %s to wait for its end."
              .formatted(servers.job(), servers.job()));
      session.asLeader(token -> new LedgerRequest.Fail(token, "ListUpdated"));
    }
    while (!session.durably(session::summary).view().isOver()) {
      interruption.stop.goOnOrThrow(LOOK);
    }
  }

  private void leave(JobSession session, JobFiles files) {
    try (Results results = files.openResults(files.results())) {
      JobSummary seen = session.summary();
      require(
          results.next() >= seen.resultsFrom() && results.log().missing() == 0,
          ("What job %s has done is not known here. It lacks %s, which may have been deleted, or"
                  + " collected on another machine or into a file. Run it there, or take another --job.")
              .formatted(
                  servers.job(),
                  Texts.count(
                      Math.max(seen.resultsFrom() - results.next(), results.log().missing()),
                      "stored result")));
      Collector.showNow(session, results);
      boolean whole = seen.total() == seen.done() + seen.failed();
      context.say(compare(files, results, whole).sentence(whole));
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
