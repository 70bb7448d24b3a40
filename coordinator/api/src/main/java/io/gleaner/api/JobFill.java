package io.gleaner.api;

import io.gleaner.config.JobName;
import io.gleaner.coordinator.concurrent.CloseStack;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.control.JobLocator;
import io.gleaner.coordinator.control.JobServers;
import io.gleaner.coordinator.control.NamedJobHome;
import io.gleaner.coordinator.control.Rerun;
import io.gleaner.coordinator.control.RerunOptions;
import io.gleaner.coordinator.control.RunRequest;
import io.gleaner.coordinator.input.ItemFormat;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.input.OtherInputException;
import io.gleaner.coordinator.job.description.JobParameters;
import io.gleaner.coordinator.job.description.JobPolicy;
import io.gleaner.coordinator.job.session.JobFiles;
import io.gleaner.coordinator.lifecycle.JobRun;
import io.gleaner.coordinator.lifecycle.RunOwner;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.item.Chunk;
import io.gleaner.ledger.ColumnRecord;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.queue.amqp.QueueType;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.Setting;
import io.gleaner.settings.Settings;
import java.util.List;
import java.util.Optional;

/** Publishes a builder's items and seals the Job, with the same steps as {@code gleaner fill}. */
final class JobFill implements RunOwner {
  private final JobLocator locator;
  private final Items items;
  private final JobPolicy policy;
  private final boolean columns;
  private final GivenItems list;

  /** Prepares to fill a Job with these valid settings. */
  JobFill(JobLocator locator, Items items, Settings settings) {
    this.locator = locator;
    this.items = items;
    this.policy = new JobPolicy(settings.appliedBy(Setting.Applier.LEDGER));
    this.columns = items.format() == ItemFormat.CSV || settings.get(JobSettings.COLUMNS);
    this.list = new GivenItems(items, locator.caller());
  }

  /** Creates or resumes the Job, and returns when it is sealed. */
  void run(JobName name, boolean newCommand) {
    // A file that cannot be read must not leave an empty Job behind.
    var unused = items.first();
    LedgerSpec spec = policy.ledgerSpec(JobParameters.text(items.format()), Chunk.SIZE, columns);
    RerunOptions options =
        RerunOptions.forFill(RerunOptions.Mode.REPEAT, spec, List.of(), frontEnd());
    StopSignal stop = new StopSignal();
    JobServers servers = locator.shared(name);
    RunRequest request =
        new Rerun(options, list, null, stop).request(servers, "fill", QueueType.QUORUM);
    try (CloseStack claim = StartedJob.claim(servers.folder());
        JobRun run = JobRun.openToFill(NamedJobHome.on(servers, request), stop)) {
      run.workWatch().beginFill(newCommand);
      publish(run, name);
    }
  }

  private void publish(JobRun run, JobName name) {
    try {
      if (!run.startFilling(this).fill(/* seal= */ true).complete()) {
        throw GleanerException.permanent(
            "Filling Job %s was interrupted: call fill() again with the same items."
                .formatted(name));
      }
    } catch (OtherInputException e) {
      throw e.advising(
          "Give the same items to resume the Job, use another name for a new Job, or change its list with gleaner fill --update.");
    } catch (GleanerException e) {
      run.discardIfUnsortable(e);
      throw e;
    } catch (RuntimeException e) {
      // A stream of items is the caller's code, and may throw anything.
      throw JobException.of(e);
    }
  }

  @Override
  public ItemSource openInput(JobFiles files) {
    return items.open(files, list.wantedRule(), Notices.to(this::notice));
  }

  @Override
  public Results openResults(JobFiles files) {
    return Results.open(files, files.results());
  }

  @Override
  public boolean comparesInput() {
    return true;
  }

  @Override
  public Optional<ColumnRecord.Kind> itemKind() {
    return Optional.of(columns ? ColumnRecord.Kind.ROWS : ColumnRecord.Kind.WHOLE);
  }

  @Override
  public FrontEnd frontEnd() {
    return FrontEnd.JAVA;
  }

  @Override
  public void notice(String sentence) {
    locator.caller().say(sentence);
  }
}
