package io.gleaner.coordinator.cli.run;

import static io.gleaner.coordinator.cli.context.CommonOptions.require;

import io.gleaner.config.JobName;
import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.cli.context.Interruption;
import io.gleaner.coordinator.cli.options.FillOptions;
import io.gleaner.coordinator.cli.options.WorkOptions;
import io.gleaner.coordinator.client.JobServers;
import io.gleaner.coordinator.collect.Collector;
import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.description.JobParameters;
import io.gleaner.coordinator.fill.NextList;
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
import io.gleaner.ledger.JobSummary;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.options.OutputSettings;
import java.time.Duration;
import java.util.concurrent.FutureTask;

/**
 * What {@code --update} does before a Job is opened: the one that is there makes room for the next
 * of its name, which has what is not done of the list. Killed at any point, the same command does
 * it again: what is done is known from the results, which one of the two always has.
 */
record ListUpdate(
    FillOptions options, JobServers servers, CliContext context, Interruption interruption) {
  private static final Duration LOOK = Duration.ofMillis(100);

  /** Refuses what does not go with it in a run, as that the Job has no name. */
  static void check(boolean named, boolean dryRun, WorkOptions work) {
    require(named, "--update goes by what was done under a name: add --job NAME.");
    OutputSettings output = work.settings().output();
    require(
        output == null || output.whenNewer() == null,
        "With --update what is done stays done, however new its file: use --when-newer without it, and without --job.");
    require(!dryRun, "--dry-run looks at no earlier run: leave out --update to see all items.");
    require(
        work.command().stream().noneMatch(word -> word.text().contains("{#}")),
        "With --update {#} would begin at 1 again for what is new: use the item itself.");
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
          if (options.items.update) {
            earlier.leftByUpdate().ifPresent(this::again);
            if (earlier.stored().isPresent() && replace(role, earlier.queue(), asked, newCommand)) {
              rule = rule.forUpdate();
            }
          }
          return asked.withParameters(JobParameters.withInputRule(asked.parameters(), rule));
        });
  }

  /** Deletes the Job in favour of the next one. Returns false if it is to be resumed instead. */
  private boolean replace(String role, QueueAccess queue, LedgerSpec asked, boolean newCommand) {
    JobName name = servers.job();
    try (JobSession session = servers.attach(role, interruption.stop)) {
      require(
          servers.own() || !servers.haveApplied(),
          "Job %s was applied, and its list with it: take another --job.".formatted(name));
      if (!newCommand) {
        SpecDifference.checkCommand(name, session.spec(), asked);
      }
      session.lead(servers.files(session.uid()));
      JobFiles files = servers.files(session.uid()).prepare();
      if (options.items.typed() && Spool.hasEnd(files.items()) && !session.summary().ended()) {
        // Its list was piped in, and is kept: the command that was printed goes on with it.
        return false;
      }
      requireNoneFound(session);
      EndListener listener = options.endListener();
      if (listener != null && session.summary().ended()) {
        // A run that was killed may not have told of its end.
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

  /** What items have found and is not done would be lost: it is in no list. */
  private void requireNoneFound(JobSession session) {
    JobSummary seen = session.summary();
    require(
        session.read(it -> it.found(seen.mark(), seen.total())).isEmpty(),
        ("Items of job %s have found others, which are in no list, and not all of these are done:"
                + " run it to its end without --update first.")
            .formatted(servers.job()));
  }

  /** An update that was killed between two Jobs is done once more: the list may have grown. */
  private void again(JobFiles files) {
    try (Results results = files.openResults(files.results())) {
      context.say(compare(files, results).sentence(true));
    }
  }

  /** Sees to it that nothing more is done of the Job, whose workers may be others' business. */
  private void end(JobSession session, boolean others) {
    if (servers.own()) {
      // Its workers have ended with its servers.
      return;
    }
    JobSummary seen = session.summary();
    if (!seen.ended()) {
      require(
          !others || seen.workers().stream().noneMatch(seen::isLive),
          "Workers are at work on job %s: gleaner wait %s tells when it has ended."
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
          ("What job %s has done is not known here, as its results were collected on another"
                  + " machine or into a file: run it there, or take another --job.")
              .formatted(servers.job()));
      Collector.showNow(session, results);
      boolean whole = seen.total() == seen.done() + seen.failed();
      context.say(compare(files, results).sentence(whole));
    }
  }

  /** Of a pipe: that it brings nothing is all that shows here of a writer who has failed. */
  private void checkEnd(long bytes, Results results) {
    interruption.checkEnd();
    require(
        bytes > 0 || results.bytes() == 0,
        ("The input is empty, as when the program that writes it has failed: job %s keeps its list"
                + " and its results. If no item is left of the list, give an empty file with -a.")
            .formatted(servers.job()));
  }

  /** On a thread of its own, as nothing interrupts a read from a terminal or a pipe. */
  private NextList.Difference compare(JobFiles files, Results results) {
    FutureTask<NextList.Difference> comparing =
        new FutureTask<>(
            () ->
                NextList.leave(
                    files,
                    results,
                    options.items.readAll(context, bytes -> checkEnd(bytes, results)),
                    options.items.key));
    Thread reading = Background.run("list", comparing, failure -> {});
    while (!comparing.isDone()) {
      Background.join(reading, LOOK);
      interruption.stop.goOnOrThrow(Duration.ZERO);
    }
    return Background.result(comparing);
  }
}
