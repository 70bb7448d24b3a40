package io.gleaner.coordinator.cli.monitor;

import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.cli.manage.AttachedOverview;
import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.coordinator.control.JobServers;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.standstill.FactReader;
import io.gleaner.coordinator.standstill.StandstillReport;
import io.gleaner.coordinator.standstill.StandstillWatch;
import io.gleaner.coordinator.submitted.SharedServers;
import io.gleaner.coordinator.watch.page.FailureIndex;
import io.gleaner.coordinator.watch.page.OverviewReader;
import io.gleaner.coordinator.watch.page.PageSource;
import io.gleaner.coordinator.watch.statistics.JobOverview;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.Phase;
import io.gleaner.notation.JobName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Supplies the monitor's web page: the list of all Jobs, and the page of each. */
final class MonitorPage implements PageSource, AutoCloseable {
  /** The location of the list with a filter is this prefix and the filter's text. */
  private static final String FILTER = "?";

  private final Monitor monitor;
  private final SharedServers servers;
  private final CliContext context;
  private final Buttons buttons;
  private final boolean isReadOnly;

  /** The Jobs whose pages are open, by uid. */
  private final Map<String, AttachedOverview> open = new HashMap<>();

  MonitorPage(Monitor monitor, SharedServers servers, CliContext context, boolean isReadOnly) {
    this.isReadOnly = isReadOnly;
    this.monitor = monitor;
    this.servers = servers;
    this.context = context;
    this.buttons = new Buttons(servers.endpoints(), context);
  }

  @Override
  public Sight look(String at) {
    if (at.isEmpty() || at.startsWith(FILTER)) {
      String filter = at.isEmpty() ? "" : at.substring(FILTER.length());
      return JobTables.of(monitor.snapshot(), filter, System.currentTimeMillis());
    }
    return read(at, this::pageOf);
  }

  private OfJob pageOf(OverviewReader reader) {
    JobOverview picture = reader.share(false);
    JobSnapshot job = picture.job();
    String standstill =
        picture.standstill().isEmpty() ? listedStandstill(job) : picture.standstill();
    return new OfJob(
        picture.withStandstill(context.worded(standstill)),
        PageSource.statusOf(job),
        isReadOnly ? List.of() : actions(job),
        /* last= */ false,
        reader.parameters(job));
  }

  /** A page that has just been opened has no diagnosis of its own yet, but the list may. */
  private String listedStandstill(JobSnapshot job) {
    return monitor.snapshot().jobs().stream()
        .flatMap(listed -> listed.watched().stream())
        .filter(listed -> isUnchanged(listed.summary(), job))
        .flatMap(listed -> listed.standstill().stream())
        .map(StandstillReport::message)
        .findFirst()
        .orElse("");
  }

  private static boolean isUnchanged(JobSnapshot before, JobSnapshot job) {
    return before.uid().equals(job.uid())
        && before.view().equals(job.view())
        && before.unfinished() == job.unfinished()
        && before.workers().size() == job.workers().size();
  }

  private static List<String> actions(JobSnapshot job) {
    List<String> actions = new ArrayList<>();
    // A retry also reopens a Job that was cancelled or has missed its deadline.
    if (job.failed() > 0 || job.view().phase() == Phase.FAILED) {
      actions.add("retry");
    }
    if (!job.ended()) {
      actions.addAll(PageSource.suspensionActions(job.view().suspended(), job.view().draining()));
      actions.add("cancel");
    }
    return actions;
  }

  @Override
  public List<String> log(String at, long item) {
    return read(at, reader -> reader.log(item));
  }

  @Override
  public FailureIndex.Page failures(String at, FailureIndex.Choice choice, int from, int size) {
    return read(at, reader -> reader.failures().page(choice, from, size));
  }

  @Override
  public String retry(String at, FailureIndex.Choice choice) {
    requireButtons();
    FailureIndex failures = read(at, OverviewReader::failures);
    return failures.retry(
        choice, indexes -> press(at, "retry", indexes.stream().map(failures::positionOf).toList()));
  }

  @Override
  public String act(String at, String action, int count) {
    requireButtons();
    return press(at, action, List.of());
  }

  private void requireButtons() {
    GleanerException.refuseIf(isReadOnly, "This monitor is read-only, and changes no Job.");
  }

  private String press(String at, String action, List<Long> positions) {
    JobName job = new JobName(at);
    // This refuses a Job of another version, which the action would upgrade.
    summary(job);
    return context.worded(buttons.press(job, action, positions, () -> monitor.follow(job.value())));
  }

  private <T> T read(String at, Function<OverviewReader, T> question) {
    try {
      return question.apply(reader(summary(new JobName(at))));
    } catch (StoppedException e) {
      throw RetryLoop.reasonFor(e);
    }
  }

  private JobSnapshot summary(JobName job) {
    boolean isOtherVersion =
        monitor.snapshot().jobs().stream()
            .anyMatch(it -> it.name().equals(job.value()) && it.isOtherVersion());
    GleanerException.refuseIf(
        isOtherVersion,
        context.worded(
            "Another version of Gleaner has stored job %1$s, and the monitor upgrades no Job. For details, run: gleaner status %1$s"
                .formatted(job)));
    return servers
        .read(job.value())
        .orElseThrow(
            CommonOptions.refusal(
                "There is no job %s on the servers. It has been deleted, or the name is wrong."
                    .formatted(job)));
  }

  private synchronized OverviewReader reader(JobSnapshot job) {
    return open.computeIfAbsent(job.uid(), uid -> attach(job)).reader();
  }

  /** Opens a Job without a write, so that its page also works while Redis refuses writes. */
  private AttachedOverview attach(JobSnapshot job) {
    JobServers own =
        new JobServers(new JobName(job.job()), servers.endpoints(), null, () -> {}, context);
    JobSession session = servers.session(job, Monitor.noRetry(context));
    FactReader facts =
        new FactReader(
            session.calls(),
            // A retry gives a submitted Job new queues.
            () -> servers.queueState(session.calls().reading().summary().orElse(job)),
            found -> "");
    return new AttachedOverview(
        session, new StandstillWatch(facts, Notices.NONE).start(), own::collectedFiles);
  }

  /** Stops reading the Jobs whose pages nobody has asked for in a while. */
  synchronized void closeLeftPages() {
    open.values().removeIf(AttachedOverview::closeIfLeft);
  }

  @Override
  public synchronized void close() {
    open.values().forEach(AttachedOverview::close);
    open.clear();
  }
}
