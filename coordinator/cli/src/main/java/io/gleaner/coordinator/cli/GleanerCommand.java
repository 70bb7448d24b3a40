package io.gleaner.coordinator.cli;

import io.gleaner.coordinator.applied.display.Description;
import io.gleaner.coordinator.applied.display.Tree;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.coordinator.applied.objects.WorkerRecord;
import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.cli.kubectl.CreateCommand;
import io.gleaner.coordinator.cli.kubectl.ListedObjects;
import io.gleaner.coordinator.cli.kubectl.ObjectSelection;
import io.gleaner.coordinator.cli.kubectl.SelectorOption;
import io.gleaner.coordinator.cli.manage.AttachedOverview;
import io.gleaner.coordinator.control.ControlPlane;
import io.gleaner.coordinator.job.policy.JobParameters;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.watch.page.HtmlReport;
import io.gleaner.disk.FileErrors;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.notation.JobName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The top-level {@code gleaner} command, and those subcommands that are too short for a class of
 * their own.
 */
@Command(
    name = "gleaner",
    addMethodSubcommands = false,
    description = "Runs a list of work items on many workers, and knows when all of it is done.",
    commandListHeading = "",
    synopsisSubcommandLabel = "COMMAND",
    footerHeading = "%nExample:%n",
    footer = {
      "  seq 100 | gleaner run -p 4 -- 'echo $(({} * {}))'",
      "",
      "Start with gleaner run -h. For all details, run gleaner COMMAND --help.",
      "Exit codes: 0 complete, 1 error, 2 usage, 3 the Job failed."
    })
final class GleanerCommand {
  private final CliContext context;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help.")
  boolean help;

  @Option(names = "--version", versionHelp = true, description = "Show the version.")
  boolean version;

  GleanerCommand(CliContext context) {
    this.context = context;
  }

  /**
   * Lists {@code worker} in the help. The launcher script starts the worker program without calling
   * this.
   */
  @Command(name = "worker", description = "Start a worker that processes a Job's items.")
  int worker() {
    context.say("The worker is a program of its own: start it as gleaner worker.");
    return ExitCode.USAGE.code();
  }

  @Command(
      name = "seal",
      description = "Declare that a Job gets no more items, so that it can complete.",
      footer = "  gleaner seal thumbs --total 1000")
  void seal(
      @Mixin CommonOptions common,
      @Parameters(paramLabel = "NAME", description = "The Job's name.") JobName job,
      @Option(
              names = "--total",
              paramLabel = "N",
              description =
                  "Expected number of items. Sealing fails if the Job does not have exactly N items. Default: the number published so far.")
          @Nullable Long total) {
    common.locator().attach(job, "seal", attached -> seal(attached.session(), total));
  }

  private void seal(JobSession session, @Nullable Long total) {
    JobName job = session.job();
    JobSession.requireNotSubmitted(job, session.spec());
    GleanerException.refuseIf(
        JobParameters.takesMessages(session.spec()),
        "Job %s takes its items from a queue, and sealing it could drop messages that were already acknowledged. To end its round, stop its run or fill, and repeat that command without --until."
            .formatted(job));
    GleanerException.refuseIf(
        session.spec().sortsItems() && session.summary().total() < 0,
        "Job %s sorts its items, and is sealed once all are published. If its fill was interrupted, repeat that command."
            .formatted(job));
    long wanted = total == null ? session.summary().mark() : total;
    LedgerReply reply = session.asLeaderDurably(token -> new LedgerRequest.Seal(token, wanted));
    if (reply instanceof LedgerReply.SealRefused refused) {
      throw GleanerException.configuration(
          refused.total() >= 0
              ? "Job %s is sealed already, with %s items.".formatted(job, refused.mark())
              : "Job %s cannot be sealed with %s items: %s were filled."
                  .formatted(job, wanted, refused.mark()));
    }
    context.say("job %s is sealed with %s items.".formatted(job, wanted));
  }

  @Command(
      name = "report",
      description = "Write a report on a Job to a self-contained HTML file.",
      footer = "  gleaner report thumbs -o report.html")
  void report(
      @Mixin CommonOptions common,
      @Parameters(paramLabel = "NAME", description = "The Job's name.") JobName job,
      @Option(
              names = {"-o", "--output"},
              paramLabel = "FILE",
              required = true,
              description = "The HTML file to write. An existing file is replaced.")
          Path file) {
    common
        .locator()
        .reading()
        .use(
            job,
            servers -> {
              try (AttachedOverview seen = new AttachedOverview(servers, "report", Notices.NONE)) {
                Files.writeString(file, HtmlReport.of(seen.lookToEnd(), seen.reader().failures()));
                context.say("%s shows job %s.".formatted(file, job));
              } catch (IOException e) {
                throw FileErrors.opening(file, e);
              }
            });
  }

  @Command(
      name = "describe",
      description = {
        "Show the details of an applied object or a worker.",
        "The types are job, cronjob, workqueuejob, worker, configmap and secret."
      },
      footer = {"  gleaner describe job/pi", "  gleaner describe cronjob hello"})
  void describe(
      @Mixin SelectorOption selector,
      @Mixin CommonOptions common,
      @Parameters(paramLabel = "TYPE/NAME", arity = "1..*", description = "What to describe.")
          List<String> words) {
    List<String> texts = new ArrayList<>();
    try (ControlPlane open = common.controlPlane()) {
      for (ListedObjects listed :
          ObjectSelection.parse(words, selector.parse()).read(open, false)) {
        listed.objects().forEach(object -> texts.add(open.describe(object)));
        for (WorkerRecord worker : listed.workers()) {
          texts.add(Description.of(worker, ZoneId.systemDefault()));
        }
      }
    }
    context.print(String.join("\n\n", texts));
  }

  @Command(
      name = "tree",
      description = "Show an object with the Jobs and workers that belong to it.",
      footer = "  gleaner tree cronjob/hello")
  void tree(
      @Mixin CommonOptions common,
      @Parameters(paramLabel = "TYPE/NAME", arity = "1..*", description = "The object.")
          List<String> words) {
    try (ControlPlane open = common.controlPlane()) {
      for (ObjectKey key : open.keys(words)) {
        List<StoredObject> all = open.objects().list();
        List<WorkerRecord> workers = open.workers().workers();
        context.print(Tree.of(open.object(key), all, workers, Instant.now()));
      }
    }
  }

  @Command(
      name = "create",
      description = {
        "Create objects from files or from arguments.",
        "Arguments describe a ConfigMap, a Secret, or a Job from a CronJob's template.",
        "Unlike apply, it accepts generateName and fails if an object exists already."
      },
      footer = {
        "  gleaner create job hello-now --from=cronjob/hello",
        "  gleaner create configmap settings --from-literal=MODE=fast --dry-run -o yaml"
      })
  void create(@Mixin CreateCommand command) {
    command.run();
  }
}
