package io.gleaner.coordinator.cli.manage;

import io.gleaner.coordinator.applied.client.ObjectNames;
import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.cli.backend.kubernetes.AppliedCluster;
import io.gleaner.coordinator.cli.backend.kubernetes.ClusterOptions;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.control.ItemCancellation;
import io.gleaner.coordinator.control.JobAttachment;
import io.gleaner.coordinator.control.JobServers;
import io.gleaner.coordinator.control.LaterRounds;
import io.gleaner.coordinator.control.Verdict;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.policy.JobParameters;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.messages.GivenUpMessages;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.ItemNames;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.JobView;
import io.gleaner.notation.JobName;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "cancel",
    description = {
      "Fail a Job, or single items of it, and stop what is running.",
      "Finished results are kept, and gleaner retry undoes a cancellation."
    },
    footer = {"  gleaner cancel tiles", "  gleaner cancel tiles --item 17 42"})
public final class CancelCommand extends CommonOptions implements Callable<Integer> {
  private static final int MAX_SHOWN_LENGTH = 200;
  private static final String NEXT_ROUND =
      "The next round will run the logged messages that have not succeeded.";

  @Mixin private final ClusterOptions cluster = new ClusterOptions();

  @Parameters(paramLabel = "NAME", description = "The Job's name.")
  @SuppressWarnings("NullAway.Init")
  private String name;

  @Option(
      names = "--item",
      paramLabel = "N",
      arity = "1..*",
      split = ",",
      description =
          "Cancel only the items with these numbers, counted from 1. The other items continue. If the Job takes its items from a queue (--from-queue), you can also cancel an item that has already failed. Later runs skip the cancelled items.")
  private final List<Long> numbers = new ArrayList<>();

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  private ExitCode code = ExitCode.COMPLETE;

  @Override
  public Integer call() {
    require(numbers.stream().allMatch(number -> number >= 1), "Items are numbered from 1.");
    boolean wholeJob = !spec.commandLine().getParseResult().hasMatchedOption("--item");
    // An empty list, as from --item ,, must not cancel the whole Job.
    require(wholeJob || !numbers.isEmpty(), "--item needs the number of an item.");
    locator().use(job(), wholeJob ? this::cancelJob : this::cancelItems);
    return code.code();
  }

  private JobName job() {
    if (!name.contains("/")) {
      return new JobName(name);
    }
    ObjectKey key = ObjectNames.keys(List.of(name)).get(0);
    require(
        key.kind() == Kind.WORK_QUEUE_JOB,
        "Only a Job with items can be cancelled. To stop %s, use gleaner suspend or gleaner delete."
            .formatted(key));
    return new JobName(key.name());
  }

  private void cancelJob(JobServers servers) {
    if (new LaterRounds(servers).cancel().isPresent()) {
      context.say(
          "the open round of job %s is cancelled. %s %s"
              .formatted(servers.job(), NEXT_ROUND, ItemCancellation.NOT_YET_AN_ITEM));
      return;
    }
    try (JobAttachment attached = attach(servers)) {
      JobSession session = attached.session();
      JobSnapshot before = session.summary();
      requireActiveOrCancelled(before);
      attached.cancel();
      if (before.view().suspended()) {
        // A suspended Kubernetes Job would never end.
        try (AppliedCluster applied = cluster.applied(servers, session.uid()).orElse(null)) {
          if (applied != null) {
            applied.suspend(false);
          }
        }
      }
      JobSnapshot after = session.summary();
      requireActiveOrCancelled(after);
      String stopped =
          before.running() == 0
              ? ""
              : "; stopping " + Texts.count(before.running(), "running item");
      context.say(
          "job %s is cancelled with %s done%s. To reopen it, run: gleaner retry %s"
              .formatted(servers.job(), Texts.count(after.done(), "item"), stopped, servers.job()));
      if (JobParameters.takesMessages(after.spec())) {
        context.say(
            "the job's messages are not given up. %s To give one up, run: gleaner cancel %s --item NUMBER"
                .formatted(NEXT_ROUND, servers.job()));
      }
    }
  }

  private static void requireActiveOrCancelled(JobSnapshot job) {
    if (!job.view().reason().equals(JobView.CANCELLED)) {
      Suspension.requireActive(job, "cancel");
    }
  }

  private void cancelItems(JobServers servers) {
    try (JobAttachment attached = attach(servers)) {
      JobSession session = attached.session();
      ItemCancellation result =
          ItemCancellation.at(session, numbers.stream().map(number -> number - 1).toList());
      if (result.tooLate()) {
        throw GleanerException.permanent(
            Verdict.sentence(session.summary()) + " There is nothing to cancel.");
      }
      result.sentences(session.positions()).forEach(context::say);
      reportGivenUp(servers, session, result.givenUp());
      code = result.missedAny() ? ExitCode.ERROR : ExitCode.COMPLETE;
    }
  }

  private void reportGivenUp(JobServers servers, JobSession session, BitSet items) {
    if (items.isEmpty()) {
      return;
    }
    Map<Integer, Bytes> bodies =
        new GivenUpMessages(session).bodies(items, new JobFiles(servers.folder(), session.uid()));
    ItemNames names = JobFiles.itemNames(servers.folder());
    for (int index : items.stream().toArray()) {
      Bytes body = bodies.get(index);
      context.say(
          "item %s is given up, and no later round runs it%s"
              .formatted(
                  session.positions().positionOf(index) + 1,
                  body == null
                      ? ". Its message is not on this machine."
                      : ": " + names.name(body, MAX_SHOWN_LENGTH)));
    }
    context.say("to take a message back, run: gleaner retry %s NUMBER".formatted(servers.job()));
  }

  private static JobAttachment attach(JobServers servers) {
    if (servers.summary("cancel", new StopSignal()).isEmpty()) {
      // Such an object has not started, or has no items.
      servers.requireNotApplied("delete", Kind.WORK_QUEUE_JOB, Kind.JOB, Kind.CRON_JOB);
    }
    return servers.attach("cancel");
  }
}
