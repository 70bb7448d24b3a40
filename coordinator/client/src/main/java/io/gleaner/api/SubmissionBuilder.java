package io.gleaner.api;

import static io.gleaner.coordinator.spi.Checked.require;

import io.gleaner.coordinator.input.ItemFormat;
import io.gleaner.coordinator.job.policy.JobParameters;
import io.gleaner.coordinator.job.policy.JobPolicy;
import io.gleaner.coordinator.spi.Checked;
import io.gleaner.coordinator.spi.Items;
import io.gleaner.coordinator.submitted.HandedOverItems;
import io.gleaner.coordinator.submitted.Order;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.item.Chunk;
import io.gleaner.ledger.ColumnRecord;
import io.gleaner.ledger.InputRule;
import io.gleaner.ledger.LedgerParameters;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.notation.JobName;
import io.gleaner.notation.Quantities;
import io.gleaner.retry.FailureRule;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.Naming;
import io.gleaner.settings.Setting;
import io.gleaner.settings.Settings;
import io.gleaner.settings.SettingsCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes a Job that lives wholly on the servers, and then submits it. It needs only its items.
 * The handler and the other settings of workers belong to {@link GleanerClient#worker}. A builder
 * is not thread-safe.
 */
public final class SubmissionBuilder {
  /** With the default delays, these attempts outlast a dependency that is away for two minutes. */
  private static final int DEFAULT_ATTEMPTS = 10;

  private static final Duration MAX_KEEP = Duration.ofDays(36_525);
  private static final int MAX_PARAMETER_BYTES = 64 << 10;

  private final JobName name;
  private final GleanerClient client;
  private @Nullable Items items;
  private boolean itemsAreJson;
  private Bytes parameters = Bytes.EMPTY;
  private Predicate<Bytes> equalsParameters = stored -> false;
  private long keepMillis = LedgerSpec.UNSET;
  private Settings settings = Settings.NONE;

  SubmissionBuilder(JobName name, GleanerClient client) {
    this.name = name;
    this.client = client;
  }

  /**
   * Takes the items from a collection. A {@code byte[]} is used as it is, and any other element as
   * the UTF-8 of its {@code toString()}.
   *
   * @param values the items, each of at most 8 MiB; they are copied now
   * @return this builder
   * @throws IllegalArgumentException if an element is null, or has no {@code toString()} of its own
   */
  public SubmissionBuilder items(Collection<?> values) {
    return take(Items.of(values), /* json= */ false);
  }

  /**
   * Takes the items from a stream, which may be larger than the heap. Its elements are converted
   * like those of a collection, and {@link #submit} closes it.
   *
   * @param values a finite stream of items
   * @return this builder
   */
  public SubmissionBuilder items(Stream<?> values) {
    return take(Items.of(values), /* json= */ false);
  }

  /**
   * Takes the items from a stream that is opened only when it is needed, for a list that costs a
   * query. {@link #submit} does not call the supplier if the Job exists, and calls it again if the
   * submission must start over.
   *
   * @param values is called on the thread that submits. Every stream that it returns is closed
   * @return this builder
   */
  public SubmissionBuilder items(Supplier<? extends Stream<?>> values) {
    Objects.requireNonNull(values);
    return take(Items.supplied(() -> Items.of(values.get())), /* json= */ false);
  }

  /**
   * Takes the items from a collection of records or other objects, each of which is written as JSON
   * by the client's {@link JsonConversion}.
   *
   * @param values the items; they are converted now
   * @return this builder
   * @throws IllegalArgumentException if a value cannot be written as JSON
   */
  public SubmissionBuilder jsonItems(Collection<?> values) {
    return take(Items.of(values.stream().map(client.json()::write).toList()), /* json= */ true);
  }

  /**
   * Works like {@link #items(Stream)}, and converts each value to JSON.
   *
   * @param values a finite stream of records or other objects
   * @return this builder
   */
  public SubmissionBuilder jsonItems(Stream<?> values) {
    return take(asJson(values), /* json= */ true);
  }

  /**
   * Works like {@link #items(Supplier)}, and converts each value to JSON.
   *
   * @param values supplies a stream of records or other objects
   * @return this builder
   */
  public SubmissionBuilder jsonItems(Supplier<? extends Stream<?>> values) {
    Objects.requireNonNull(values);
    return take(Items.supplied(() -> asJson(values.get())), /* json= */ true);
  }

  /**
   * Takes each line of a file as an item, like {@link JobBuilder#itemsFromLines}.
   *
   * @param file a file that does not change until {@link #submit} has returned
   * @return this builder
   */
  public SubmissionBuilder itemsFromLines(Path file) {
    return take(Items.of(file, ItemFormat.LINES), /* json= */ false);
  }

  /**
   * Takes each row of a CSV file as an item, which is a JSON object with the names of the first
   * row.
   *
   * @param file a file that does not change until {@link #submit} has returned
   * @return this builder
   */
  public SubmissionBuilder itemsFromCsv(Path file) {
    return take(Items.of(file, ItemFormat.CSV), /* json= */ false);
  }

  /**
   * Tells the commands of {@code gleaner worker} that each item is a JSON array or object of
   * columns, like {@link JobBuilder#columns}.
   *
   * @return this builder
   */
  public SubmissionBuilder columns() {
    return set(JobSettings.COLUMNS, true);
  }

  /**
   * Stores an object with the Job, which the handler's context, {@code onEnd} and {@link
   * GleanerClient#find} read on any replica. It appears in no log, metric or list of Jobs.
   *
   * @param value a record or another object, whose JSON has at most 64 KiB; it is converted now
   * @return this builder
   * @throws IllegalArgumentException if the value is too large, or cannot be written as JSON
   */
  public SubmissionBuilder parameters(Object value) {
    Bytes json = client.json().write(Objects.requireNonNull(value, "The parameters are null."));
    require(
        json.size() <= MAX_PARAMETER_BYTES,
        "The parameters of Job %s have %s bytes as JSON, and the limit is 64 KiB. Store the large parts elsewhere, and pass their ids."
            .formatted(name, json.size()));
    parameters = json;
    equalsParameters = stored -> value instanceof Record && equalsJson(value, stored);
    return this;
  }

  private boolean equalsJson(Object value, Bytes stored) {
    try {
      return value.equals(client.json().read(stored, value.getClass()));
    } catch (IOException _) {
      return false;
    }
  }

  /**
   * Makes a client's workers delete the Job this long after its end, but never before {@link
   * WorkerBuilder#onEnd} has returned. The name can then be submitted again. By default the Job
   * stays, and so keeps its name from running a second time.
   *
   * @param duration from zero to 100 years
   * @return this builder
   */
  public SubmissionBuilder keepFor(Duration duration) {
    require(
        !duration.isNegative() && duration.compareTo(MAX_KEEP) <= 0,
        "keepFor must be between zero and 100 years, not %s.".formatted(duration));
    keepMillis = duration.toMillis();
    return this;
  }

  /**
   * Sets how often an item is attempted before it counts as failed. The default is ten attempts,
   * which span two to four minutes, and of which only three may be lost with their replica. A
   * number that you set limits all attempts alike.
   *
   * @param count at least 1
   * @return this builder
   */
  public SubmissionBuilder maxAttempts(int count) {
    return set(JobSettings.MAX_ATTEMPTS, count);
  }

  /**
   * Sets the delay before the second attempt at an item. It doubles for each further one, up to
   * {@link #maxRetryDelay}. The default is one second.
   *
   * @param delay zero or more
   * @return this builder
   */
  public SubmissionBuilder retryDelay(Duration delay) {
    return set(JobSettings.RETRY_DELAY, delay);
  }

  /**
   * Limits the delay between two attempts at an item. The default is one minute, or the {@link
   * #retryDelay} if that is longer.
   *
   * @param delay at least as long as the first delay
   * @return this builder
   */
  public SubmissionBuilder maxRetryDelay(Duration delay) {
    return set(JobSettings.MAX_RETRY_DELAY, delay);
  }

  /**
   * Adds a rule for the exit code of an {@link io.gleaner.worker.handler.AttemptFailure}, like
   * {@link JobBuilder#onExit}.
   *
   * @param rule exit codes and an action, such as {@code 75=Wait:30s}
   * @return this builder
   * @throws IllegalArgumentException if the text is not a rule
   */
  public SubmissionBuilder onExit(String rule) {
    FailureRule parsed = Checked.argument(() -> FailureRule.parse(rule));
    return set(
        JobSettings.ON_EXIT,
        Stream.concat(settings.get(JobSettings.ON_EXIT).stream(), Stream.of(parsed)).toList());
  }

  /**
   * Limits how often attempts start, and spaces them evenly across all workers. By default there is
   * no limit.
   *
   * @param rate a number per second, minute or hour, such as {@code 5/s} or {@code 1000/h}
   * @return this builder
   * @throws IllegalArgumentException if the text is not a rate
   */
  public SubmissionBuilder rate(String rate) {
    return set(JobSettings.RATE, Checked.argument(() -> Quantities.stepMicros(rate)));
  }

  /**
   * Fails the Job if it has not ended this long after the start of its submission. By default there
   * is no limit.
   *
   * @param limit more than zero
   * @return this builder
   */
  public SubmissionBuilder deadline(Duration limit) {
    return set(JobSettings.ACTIVE_DEADLINE, limit);
  }

  /**
   * Fails the Job as soon as more than this many items have failed. By default, all items run
   * however many fail.
   *
   * @param count zero or more
   * @return this builder
   */
  public SubmissionBuilder maxFailedItems(long count) {
    return set(JobSettings.MAX_FAILED_ITEMS, count);
  }

  /**
   * Lets the Job be complete although up to this many items have failed. The default is 0.
   *
   * @param count zero or more
   * @return this builder
   */
  public SubmissionBuilder tolerateFailedItems(long count) {
    return set(JobSettings.TOLERATE_FAILED_ITEMS, count);
  }

  /**
   * Sets how long a silent worker keeps its items before others take them over. The default is 15
   * seconds, and grows for long items.
   *
   * @param duration at least 3 seconds
   * @return this builder
   */
  public SubmissionBuilder lease(Duration duration) {
    return set(JobSettings.LEASE, duration);
  }

  /**
   * Lets idle workers start a second attempt at the longest-running items, like {@link
   * JobBuilder#speculate}.
   *
   * @return this builder
   */
  public SubmissionBuilder speculate() {
    return set(JobSettings.SPECULATE, true);
  }

  /**
   * Limits how many short items of a large list share one message in the queue. The default is 512.
   *
   * @param count a multiple of 8 up to 512, or 0 to give each item its own message
   * @return this builder
   */
  public SubmissionBuilder chunk(int count) {
    return set(JobSettings.CHUNK, count);
  }

  /**
   * Creates the Job, unless a submitted Job has this name already. It then returns that Job,
   * whether it is running or has ended, so every replica of a service may submit the same name.
   * {@link Job#created} tells whether this call has created it. The existing Job must have the same
   * parameters, and the same items in any order if they are given as a collection. A supplier, a
   * stream or a file stays unread, and the other settings are not compared.
   *
   * <p>No item runs before the whole list is stored. If the list throws, or this process dies while
   * it reads the list, nothing has run, and the next caller starts afresh with its own list. A call
   * that finds another submission under way waits for it. The items are read on the calling thread,
   * and an exception of theirs is passed on unchanged.
   *
   * @return a handle that needs no closing
   * @throws IllegalArgumentException if the items are missing, or a setting is invalid
   * @throws IllegalStateException under the Spring Boot starter, if the thread has an open
   *     transaction that can write
   * @throws ServersUnavailableException if a server that the Job needs stays away, or the broker
   *     blocks publishers, for 30 seconds
   * @throws JobException if the name belongs to another kind of Job or to one with other parameters
   *     or items, a file of items cannot be read, the broker cannot hold the list, or the thread is
   *     interrupted
   */
  public Job submit() {
    Items given = items;
    if (given == null) {
      throw new IllegalArgumentException("The Job has no items: call items or jsonItems.");
    }
    Notices notices = Notices.to(notice -> NoticeLog.log(notice, /* hosted= */ false));
    InputRule rule = given.wantedRule();
    try (HandedOverItems list =
        new HandedOverItems(
            () -> given.read(rule, notices),
            given.canReadAgain(),
            given.inMemory(),
            itemsAreJson)) {
      client.checkSubmission(name);
      SettingsCheck.run(
          settings,
          List.of(),
          Naming.METHOD,
          (method, problem) -> require(false, method + " " + problem));
      return client.submit(order(given, list));
    } catch (GleanerException e) {
      // The client passes on whatever reading the items has thrown, including the errors of a file.
      throw JobException.of(e);
    } finally {
      given.release();
    }
  }

  private Order order(Items given, HandedOverItems list) {
    boolean columns = given.format() == ItemFormat.CSV || settings.get(JobSettings.COLUMNS);
    Settings policy =
        Settings.NONE
            .with(JobSettings.MAX_ATTEMPTS, DEFAULT_ATTEMPTS)
            .withAll(settings.appliedBy(Setting.Applier.LEDGER))
            .with(JobSettings.DISCARD_RESULTS, true);
    String identity =
        LedgerParameters.parse(
                JobParameters.withInputRule(JobParameters.text(given.format()), given.wantedRule()))
            .asSubmitted()
            .withLimitedLosses(!settings.has(JobSettings.MAX_ATTEMPTS))
            .withUserParameters(parameters.size() > 0)
            .text();
    return new Order(
        name,
        new JobPolicy(policy).ledgerSpec(identity, Chunk.SIZE, columns),
        keepMillis,
        parameters,
        equalsParameters,
        client.hasCallbackFor(name),
        columns ? ColumnRecord.Kind.ROWS : ColumnRecord.Kind.OBJECTS,
        list);
  }

  private Items asJson(Stream<?> values) {
    return Items.of(values.map(client.json()::write));
  }

  private SubmissionBuilder take(Items given, boolean json) {
    items = given;
    itemsAreJson = json;
    return this;
  }

  private <T> SubmissionBuilder set(Setting<T> setting, T value) {
    settings = settings.with(setting, value);
    return this;
  }
}
