package io.gleaner.coordinator.cli.kubectl;

import io.gleaner.coordinator.applied.client.NamespaceRules;
import io.gleaner.coordinator.applied.client.ObjectNames;
import io.gleaner.coordinator.applied.client.WaitCondition;
import io.gleaner.coordinator.applied.manifest.Manifest;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.cli.backend.kubernetes.ClusterOptions;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.cli.options.ProgressOptions;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.coordinator.control.ControlPlane;
import io.gleaner.coordinator.control.JobAttachment;
import io.gleaner.coordinator.control.JobServers;
import io.gleaner.coordinator.control.LaterRounds;
import io.gleaner.coordinator.control.Verdict;
import io.gleaner.coordinator.items.fill.LostItemsCheck;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.coordinator.watch.progress.Progress;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.ledger.Provenance;
import io.gleaner.notation.JobName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "wait",
    description = {
      "Wait until a Job has ended, or an object meets a condition.",
      "With NAME, exit with 0 if the Job is complete, with 3 if it has failed, and with 2 if its results do not all come from the current command of its workers.",
      "With TYPE/NAME and --for, wait for a condition of an applied object."
    },
    footer = {
      "  gleaner wait thumbs --timeout 1h",
      "  gleaner wait job/pi --for=condition=complete --timeout 60s"
    })
public final class WaitCommand extends CommonOptions implements Callable<Integer> {
  @Mixin private final ProgressOptions told = new ProgressOptions();
  @Mixin private final ClusterOptions cluster = new ClusterOptions();
  @Mixin private final ManifestFiles files = new ManifestFiles();
  @Mixin private final SelectorOption selector = new SelectorOption();

  @Option(names = "--all", description = "Wait for all applied objects of the given types.")
  private boolean all;

  @Parameters(paramLabel = "NAME", arity = "0..*", description = "What to wait for.")
  private final List<String> words = new ArrayList<>();

  @Option(
      names = "--for",
      paramLabel = "WHAT",
      description =
          "Wait until the applied objects reach this state: condition=NAME[=VALUE], jsonpath={PATH}[=VALUE], create or delete. With this option, --timeout defaults to 30s. With condition=complete, exit with 1 as soon as a Job has failed.")
  private @Nullable String wanted;

  @Option(
      names = "--timeout",
      paramLabel = "D",
      description =
          "Stop waiting after this duration, such as 10m, and exit with code 1. Default: no limit, or 30s with --for.")
  private @Nullable Duration timeout;

  private ExitCode verdict = ExitCode.COMPLETE;

  @Override
  public Integer call() {
    context = told.applyTo(context);
    require(
        !words.isEmpty() || !files.names.isEmpty(),
        "Name what to wait for: a run's Job, TYPE/NAME or -f FILE.");
    boolean applied =
        !files.names.isEmpty() || selectsByType() || words.size() > 1 || words.get(0).contains("/");
    require(
        wanted != null || !applied, "Say what to wait for: --for=condition=complete, for example.");
    if (wanted != null) {
      awaitObjects(WaitCondition.parse(wanted));
    } else {
      StopSignal stop = timeout == null ? new StopSignal() : new StopSignal(timeout);
      awaitRun(new JobName(words.get(0)), stop);
    }
    return verdict.code();
  }

  private void awaitObjects(WaitCondition waiting) {
    Duration limit = timeout == null ? Duration.ofSeconds(30) : timeout;
    require(files.names.isEmpty() || words.isEmpty(), "Give names or -f FILE, not both.");
    require(
        !selectsByType() || ObjectSelection.namesTypes(words),
        "-l and --all take a type and no names, as in: gleaner wait jobs -l app=report.");
    boolean byName = files.names.isEmpty() && !selectsByType();
    List<ObjectKey> named = new ArrayList<>(byName ? ObjectNames.keys(words) : List.of());
    List<Manifest> manifests = manifests(waiting);
    try (ControlPlane open = controlPlane()) {
      boolean untilDeleted = waiting.equals(new WaitCondition.Existence(false));
      named.addAll(NamespaceRules.keys(manifests, open.objects(), untilDeleted));
      ObjectWaiter waiter = new ObjectWaiter(open, waiting, limit);
      waiter.awaitAll(
          selectsByType() ? selected(waiter) : named,
          key -> context.println(key + " condition met"));
    }
  }

  private boolean selectsByType() {
    return all || selector.isGiven();
  }

  /** A file's ConfigMaps and Secrets have no conditions to wait for. */
  private List<Manifest> manifests(WaitCondition waiting) {
    return files.read(context, false).stream()
        .filter(it -> !(waiting instanceof WaitCondition.Condition && it.key().kind().holdsData()))
        .toList();
  }

  private List<ObjectKey> selected(ObjectWaiter waiter) {
    ObjectSelection selection = ObjectSelection.parse(words, selector.parse());
    if (waiter.condition().equals(new WaitCondition.Existence(true))) {
      waiter.poll(() -> !selection.keys(waiter.plane()).isEmpty(), waiter.timeout());
    }
    List<ObjectKey> keys = selection.keys(waiter.plane());
    if (keys.isEmpty() && !waiter.condition().equals(new WaitCondition.Existence(false))) {
      throw GleanerException.permanent("no matching resources found");
    }
    return keys;
  }

  private void awaitRun(JobName job, StopSignal stop) {
    try {
      locator().reading().follow(job, stop, servers -> awaitRun(servers, stop));
    } catch (StoppedException e) {
      throw GleanerException.unreachable(
          "Job %s has not ended in the given time.".formatted(job), e);
    }
  }

  private void awaitRun(JobServers servers, StopSignal stop) {
    // Starting the embedded servers may have used up the timeout, but they answer at once, so it is
    // not applied to them.
    Optional<JobSnapshot> cancelled =
        new LaterRounds(servers).await(servers.own() ? new StopSignal() : stop);
    if (cancelled.isPresent()) {
      context.summarize(cancelled.get(), Verdict.sentence(cancelled.get()));
      verdict = Verdict.exitCode(cancelled.get());
      return;
    }
    try (QueueAccess queue = servers.queue("wait");
        JobAttachment attached = servers.attach("wait", servers.own() ? new StopSignal() : stop)) {
      JobSession session = attached.session();
      servers.requireRun(session.summary());
      Provenance work = session.provenance();
      Progress progress = told.of(context);
      boolean isSubmitted = session.spec().isSubmitted();
      LostItemsCheck lost =
          isSubmitted
              ? LostItemsCheck.ofSubmitted(() -> presentQueue(servers, session.summary()))
              : new LostItemsCheck(queue.admin());
      JobSnapshot end;
      try (WorkerPool workers = cluster.workers(servers, session, lost)) {
        end = attached.awaitEnd(workers, stop, progress::update);
      } finally {
        progress.end();
      }
      // A run's embedded servers may have ended with its Job.
      if (endpoints().isPresent()) {
        work = session.provenance();
      }
      work.notice(end.job(), context.frontEnd()).ifPresent(context::say);
      context.summarize(end, Verdict.sentence(end));
      if (isSubmitted && end.view().reason().equals(LostItemsCheck.ITEMS_LOST)) {
        context.say(
            "items were in neither the queue nor with a worker. To run the list again, run gleaner delete %s, and submit the Job anew."
                .formatted(end.job()));
      } else if (end.view().reason().equals(LostItemsCheck.ITEMS_LOST)) {
        BitSet missing = session.read(LedgerReading::settled);
        missing.flip(0, Math.toIntExact(end.total()));
        context.say(
            ("items were in neither the queue nor with a worker, and no run was active to publish them again: %s. If you have the input, gleaner retry %s opens the job again,"
                    + " and gleaner fill --job %s --missing publishes them.")
                .formatted(LostItemsCheck.ranges(missing), end.job(), end.job()));
      }
      verdict = Verdict.exitCode(end);
      awaitFiles(attached, stop);
      if ((servers.own() || endpoints().isPresent()) && attached.hasAbandonedFiles()) {
        context.say(
            "the --output files of job %1$s are not all in place, because nobody has collected them. To put them there, run: gleaner results %1$s"
                .formatted(end.job()));
      }
      if (work.needsChoice(end.spec())) {
        verdict = Verdict.ofOtherWork(servers.job(), verdict, context::sayError);
      }
    }
  }

  /** A retry gives a submitted Job other queues. */
  private static QueueAccess presentQueue(JobServers servers, JobSnapshot job) {
    return servers.queue(job.queueSuffix().orElse(""), "wait");
  }

  private static void awaitFiles(JobAttachment attached, StopSignal stop) {
    try {
      attached.awaitFiles(stop);
    } catch (StoppedException e) {
      throw GleanerException.unreachable(
          "The run of job %s has not written all its results in the given time."
              .formatted(attached.servers().job()),
          e);
    }
  }
}
