package io.gleaner.coordinator.runner;

import io.gleaner.coordinator.concurrent.CloseStack;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.control.Fill;
import io.gleaner.coordinator.control.FillRequest;
import io.gleaner.coordinator.control.FillRequest.Flag;
import io.gleaner.coordinator.control.JobLocator;
import io.gleaner.coordinator.control.JobServers;
import io.gleaner.coordinator.control.ListInput;
import io.gleaner.coordinator.control.MessageList;
import io.gleaner.coordinator.input.ItemFormat;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.input.OtherInputException;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.policy.JobPolicy;
import io.gleaner.coordinator.lifecycle.RunOwner;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.spi.CarriedError;
import io.gleaner.coordinator.spi.Items;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Chunk;
import io.gleaner.ledger.ColumnRecord;
import io.gleaner.notation.JobName;
import io.gleaner.queue.amqp.QueueType;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.Setting;
import io.gleaner.settings.Settings;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Publishes a builder's items and seals the Job, with the same steps as {@code gleaner fill}. */
final class JobFill implements RunOwner {
  private final JobLocator locator;
  private final Items items;
  private final JobPolicy policy;
  private final boolean columns;
  private final ListInput list;
  private @Nullable Fill fill;

  /** Prepares to fill a Job with these valid settings. */
  JobFill(JobLocator locator, Items items, @Nullable MessageList messages, Settings settings) {
    this.locator = locator;
    this.items = items;
    this.policy = new JobPolicy(settings.appliedBy(Setting.Applier.LEDGER));
    this.columns = items.format() == ItemFormat.CSV || settings.get(JobSettings.COLUMNS);
    this.list = messages != null ? messages : new GivenItems(items, locator.caller());
  }

  /** Creates, resumes or redoes the Job, and returns its uid when it is sealed. */
  String run(JobName name, boolean newCommand, boolean redoAll, boolean update) {
    // A file that cannot be read must not leave an empty Job behind.
    items.first();
    Map<Flag, Boolean> given =
        Map.of(Flag.REDO_ALL, redoAll, Flag.NEW_COMMAND, newCommand, Flag.UPDATE, update);
    Set<Flag> flags = given.keySet().stream().filter(given::get).collect(Collectors.toSet());
    FillRequest request =
        new FillRequest(policy, items.format(), Chunk.SIZE, columns, List.of(), flags, frontEnd());
    JobServers servers = locator.shared(name);
    try (CloseStack claim = StartedJob.claim(servers.folder());
        MessageList messages = list.messages().orElse(null);
        Fill opened = Fill.open(servers, request, QueueType.QUORUM, list, null, new StopSignal())) {
      fill = opened;
      publish(opened, name);
      opened.nothingRan().ifPresent(this::notice);
      if (messages != null) {
        messages.requireNoneOversized();
      }
      return opened.run().session().uid();
    }
  }

  private void publish(Fill opened, JobName name) {
    try {
      if (!opened.start(this).fill(/* seal= */ true).complete()) {
        throw GleanerException.permanent(
            "Filling Job %s was interrupted: call fill() again with the same items."
                .formatted(name));
      }
    } catch (OtherInputException e) {
      if (list.messages().isPresent()) {
        throw MessageList.changedLog(e);
      }
      throw e.advising(
          "Give the same items to resume the Job, call redoAll() to start it anew, use another name for a new Job, or change its list with gleaner fill --update.");
    } catch (GleanerException e) {
      if (list.messages().isEmpty()) {
        opened.run().discardIfUnsortable(e);
      }
      throw e;
    } catch (RuntimeException e) {
      // A stream of items is the caller's code, and may throw anything.
      throw new CarriedError(e);
    }
  }

  @Override
  public ItemSource openInput(JobFiles files) {
    return Objects.requireNonNull(fill)
        .openInput(files)
        .orElseGet(() -> items.open(files.items(), list.wantedRule(), notices()));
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
