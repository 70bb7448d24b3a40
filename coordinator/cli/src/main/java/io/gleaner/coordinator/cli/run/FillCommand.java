package io.gleaner.coordinator.cli.run;

import io.gleaner.config.JobValues;
import io.gleaner.coordinator.cli.backend.kubernetes.ClusterOptions;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.cli.context.Interruption;
import io.gleaner.coordinator.cli.options.FillOptions;
import io.gleaner.coordinator.cli.options.ItemOptions;
import io.gleaner.coordinator.cli.options.SweepSigns;
import io.gleaner.coordinator.control.Fill;
import io.gleaner.coordinator.control.FillRequest;
import io.gleaner.coordinator.control.FillRequest.Flag;
import io.gleaner.coordinator.control.JobAttachment;
import io.gleaner.coordinator.control.JobServers;
import io.gleaner.coordinator.control.MessageList;
import io.gleaner.coordinator.control.RerunOptions;
import io.gleaner.coordinator.control.StoredInputRules;
import io.gleaner.coordinator.input.OtherInputException;
import io.gleaner.coordinator.lifecycle.JobRun;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Remedy;
import io.gleaner.item.Chunk;
import io.gleaner.ledger.ColumnRecord;
import io.gleaner.ledger.Provenance;
import io.gleaner.notation.JobName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "fill",
    description = "Publish a Job's items and seal it, without starting workers.",
    footer = {
      "  gleaner fill --job thumbs --items names.txt",
      "  find . -name '*.png' -print0 | gleaner fill --job thumbs -0",
      "  gleaner fill --job thumbs ::: a.png b.png c.png",
      "  gleaner fill --job thumbs --from-queue uploads --until 30s",
      "  gleaner fill --job thumbs -a names.txt --follow --results out.jsonl"
    })
public final class FillCommand extends CommonOptions implements Callable<Integer> {
  private static final Duration LONGEST_STOP = Duration.ofSeconds(5);

  /** The default of --chunk under compose, whose workers start a command for each item. */
  private static final int COMPOSE_CHUNK = 32;

  @Option(names = "--job", required = true, paramLabel = "NAME", description = "The Job's name.")
  private JobName job;

  @Option(
      names = "--no-seal",
      description =
          "Leave the Job open for more items. To add some, fill the Job again with the earlier items followed by the new ones. The Job cannot complete until you run gleaner seal, or fill it without this option.")
  private boolean noSeal;

  @Option(
      names = "--missing",
      description =
          "Publish all unfinished items again, for example after the queue was purged. Duplicate messages are harmless. The Job keeps its settings, except those that you give in this call.")
  private boolean missing;

  @Option(
      names = "--follow",
      description =
          "Show progress and results until the Job ends. Exit with 0 if the Job completed, 3 if it failed, or 2 if some results were made by a different command than the workers now run. You must start the workers separately.")
  private boolean follow;

  @Option(
      names = "--new-command",
      description =
          "Keep the results of finished items even if the workers' command, script or image has changed. You may omit the list of items; fill then adds none.")
  private boolean newCommand;

  @Option(
      names = "--redo-all",
      description =
          "Start the Job anew, so that all items run again. The earlier results are saved first, and the last five sets of results are kept. If you repeat this command before the restarted Job has ended, the Job continues instead of starting over.")
  private boolean redoAll;

  @Mixin private final FillOptions options = new FillOptions();
  @Mixin private final ClusterOptions cluster = new ClusterOptions();

  @Parameters(
      paramLabel = "::: ITEM",
      arity = "0..*",
      description =
          "Items given as arguments, as in gleaner run. Use :::: FILE to read them from a file.")
  private final List<String> sweep = new ArrayList<>();

  @Override
  public Integer call() {
    context = options.progress.applyTo(context);
    if (!sweep.isEmpty()) {
      String first = sweep.get(0);
      require(SweepSigns.indexIn(sweep) == 0, "unexpected argument '%s'.".formatted(first));
    }
    JobValues values = context.jobValues();
    values.requireWholeOptions();
    ItemOptions items = options.items;
    if (values.replacesList()) {
      items.dropDefaultList();
    }
    items.fitWorkers(cluster.takeMaxArgs(), 1);
    items.combine(sweep);
    checkOptions();
    if (newCommand && items.leavesInputOut() && !(follow || missing || items.update)) {
      return acceptNewCommand().code();
    }
    items.checkPairs(() -> new StoredInputRules(locator(), job).areStrict());
    items.check(context, first -> {});
    if (items.kind() == ColumnRecord.Kind.BATCHES && values.passesBatchesAsJson()) {
      context.say(
          "the command gets each batch of lines as one JSON array. To pass each line as an argument, add --columns to WORKER_OPTIONS.");
    }
    Interruption interruption = Interruption.listen(context, LONGEST_STOP, this::exitMessage);
    try {
      return interruption.runWithExitMessage(() -> run(interruption)).code();
    } catch (GleanerException e) {
      throw e.wordedFor(context.frontEndOfFill());
    }
  }

  private void checkOptions() {
    ItemOptions items = options.items;
    options.check();
    options.job.check();
    RerunOptions.checkChoice(newCommand, redoAll, context.frontEndOfFill());
    require(
        !items.refresh,
        "--refresh must know the command and its files, and fill does not. To go on with a new list, %s instead.%s"
            .formatted(
                context.frontEndOfFill().word(Remedy.ACCEPT_LIST),
                context.frontEnd() != FrontEnd.RUN
                    ? ""
                    : " To refresh, use gleaner run --refresh with the same servers."));
    require(
        !(follow && noSeal),
        "--follow waits for the job's end, and with --no-seal it has none: leave one out.");
    require(
        follow || !options.results.given(),
        "--results, --keep-order, --tag and --joblog say where results go: add --follow, or"
            + " collect them with gleaner results.");
    require(
        !(noSeal && items.update),
        "--update takes the whole list, and with --no-seal more will come: leave one out.");
    require(
        !(noSeal && options.sortsItems()),
        "--longest-first and --largest-first sort the whole list, and with --no-seal more will come: leave one out.");
    require(
        !(noSeal && items.fromQueue()),
        "With --from-queue, --until says when the Job is sealed: leave --no-seal out.");
    require(follow || !options.page.wanted(), "--ui shows a job up to its end: add --follow.");
    require(
        follow || !cluster.isGiven(),
        "--on kubernetes says whose workers to watch: add --follow, or leave it out.");
    require(
        follow || (options.endListener() == null && !options.metrics.given()),
        "--on-end, --on-end-url and --metrics are for who stays until the end: add --follow.");
  }

  private ExitCode acceptNewCommand() {
    try (JobServers servers = locator().shared(job);
        JobAttachment attached = servers.attach("fill")) {
      Provenance record = attached.session().provenance();
      require(
          record.run().isEmpty(),
          "Job %s has the command of a run. To keep its results, repeat that run with --new-command."
              .formatted(job));
      attached.session().acceptWork(record.newWork());
      context.remark(
          "job %s keeps its results, and goes on with the command of its %s worker."
              .formatted(job, record.differs() ? "latest" : "next"));
      return ExitCode.COMPLETE;
    }
  }

  private String exitMessage() {
    String workers =
        context.jobValues().isCompose()
            ? "The workers continue until you run docker compose stop worker"
            : "The workers continue";
    return "interrupted; the items in the queue are kept. %sResume with the same command%s."
        .formatted(
            follow
                ? workers + ", and their results and --output files appear when you resume. "
                : "",
            options.items.fromQueue() ? "" : " and the same input");
  }

  private Set<Flag> flags() {
    Map<Flag, Boolean> given =
        Map.of(
            Flag.UPDATE, options.items.update,
            Flag.REDO_ALL, redoAll,
            Flag.MISSING, missing,
            Flag.FOLLOW, follow,
            Flag.NEW_COMMAND, newCommand);
    return given.keySet().stream().filter(given::get).collect(Collectors.toSet());
  }

  private ExitCode run(Interruption interruption) {
    boolean compose = context.jobValues().isCompose();
    FillRequest request =
        new FillRequest(
            options.job.policy(),
            options.items.format(),
            compose ? COMPOSE_CHUNK : Chunk.SIZE,
            options.items.haveColumns(),
            options.items.key,
            flags(),
            context.frontEndOfFill());
    MessageList messages = options.items.messages(job, this, options.results.jsonLines());
    if (messages != null) {
      messages.serveMetrics(options.metrics);
    }
    JobServers servers = locator().shared(job);
    try (messages;
        Fill fill =
            new GivenList(options, job, context, interruption::checkEnd, messages)
                .openFill(servers, request, interruption.stop)) {
      JobRun run = fill.run();
      ForegroundFill shown = new ForegroundFill(options, context, fill, interruption, messages);
      try {
        return follow
            ? shown.follow((open, listener) ->
                cluster.workers(servers, run.session(), seen -> Optional.empty()))
            : shown.fill(!noSeal, missing);
      } catch (OtherInputException e) {
        throw shown.advise(e, !noSeal);
      } catch (GleanerException e) {
        if (messages == null) {
          run.discardIfUnsortable(e);
        }
        throw e;
      }
    }
  }
}
