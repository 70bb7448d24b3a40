package io.gleaner.worker.setup;

import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.item.OneLine;
import io.gleaner.ledger.ByteStreams;
import io.gleaner.ledger.ColumnRecord;
import io.gleaner.ledger.LedgerParameters;
import io.gleaner.placeholder.CommandWords;
import io.gleaner.placeholder.NumericHeader;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.JsonFields;
import io.gleaner.worker.runtime.JobListener;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Decides whether a worker without {@code --columns} reads its items as columns. It does if its
 * command names one of those that the Job has recorded, unless the command asks for the whole item
 * as well. With or without that option, the command's braces are checked against those columns.
 */
public record ColumnUse(HandlerSettings settings, List<Bytes> command, Notices notices) {
  private static final int MAX_LIST_LENGTH = 200;

  /** Returns whether the worker must know the Job's columns before it can open its handler. */
  public static boolean dependsOnJob(HandlerSettings settings, List<Bytes> command) {
    return hasPlaceholders(settings)
        && CommandWords.mayNameColumn(settings.textsWithPlaceholders(command));
  }

  /** Only a command that is started for each item has placeholders. */
  public static boolean hasPlaceholders(HandlerSettings settings) {
    return settings.classpath() == null && !settings.isStream();
  }

  public HandlerSettings withColumns() {
    return settings.with(JobSettings.COLUMNS, true);
  }

  /** Returns whether the first item of such a Job can change how the command reads its items. */
  public boolean needsFirstItem(ColumnRecord.Kind kind, LedgerParameters job) {
    return kind == ColumnRecord.Kind.OBJECTS
        ? !takesMessages(job) && new JsonFields(settings, command).arePossible()
        : dependsOnJob(settings, command);
  }

  private static boolean takesMessages(LedgerParameters job) {
    return job.input().messages().isPresent();
  }

  /**
   * Returns the settings for a Job with these columns. Throws a configuration error if the command
   * names one of them and also one that does not exist, if it has a misspelt column, or if the
   * Job's table seems to have no header.
   */
  public HandlerSettings settingsFor(ColumnRecord columns, LedgerParameters job) {
    BooleanSupplier isStrict = () -> job.input().strict();
    JsonFields fields = new JsonFields(settings, command);
    if (takesMessages(job) && isStrict.getAsBoolean() && fields.areExpected()) {
      return fields.withColumnsOfMessages();
    }
    Bytes sample = columns.sample();
    if (sample == null) {
      // Such a Job has ended without any item, so no column is missing.
      return columns.awaitsFirstItem() ? withColumns() : settings;
    }
    if (job.itemFormat().equals("csv")) {
      NumericHeader.check(settings.textsWithPlaceholders(command), sample, isStrict);
    }
    if (settings.columns()) {
      settings.words(command).checkBraces(sample, isStrict).forEach(notices::say);
      return settings;
    }
    if (columns.kind() == ColumnRecord.Kind.OBJECTS
        ? fields.areIn(sample)
        : namesColumn(settings.textsWithPlaceholders(command), sample)) {
      if (readsJson() && !namesColumn(settings.textsWithPlaceholders(List.of()), sample)) {
        notices.say(
            "The command has a column's name in braces, but it also reads the whole item. The braces are therefore left unchanged, and the item is passed as JSON. To replace each name with its column's value, add --columns.");
        return settings;
      }
      withColumns().checkFirst(command, sample, isStrict).forEach(notices::say);

      if (columns.kind() != ColumnRecord.Kind.OBJECTS
          && !readsJson()
          && namesColumn(command.stream().filter(this::mayBeProgram).toList(), sample)) {
        notices.say(
            "The command names columns of this Job, so they are filled in. If it reads the item as JSON instead, add {} where it expects the item.");
      }
      return withColumns();
    }
    // A command that takes the whole item may have the keys of its JSON in braces.
    List<String> unknown =
        new ArrayList<>(
            words(command).checkNames(sample, () -> !readsJson() && isStrict.getAsBoolean()));
    unknown.addAll(
        words(settings.textsWithPlaceholders(List.of())).checkNames(sample, () -> false));
    // Braces in a command that has {} too are usually meant for its program.
    if (!unknown.isEmpty() && withColumns().words(command).addsItem()) {
      notices.say(
          "No column matches %s, so the command gets that text as it is, and each item as JSON."
              .formatted(OneLine.of(String.join(", ", unknown), MAX_LIST_LENGTH)));
    }
    return settings;
  }

  /** Such a command may be a program for the item's JSON, with braces of its own, as in jq. */
  private boolean readsJson() {
    return settings.stdin() || command.stream().anyMatch(word -> word.latin1().contains("{}"));
  }

  /**
   * An argument with spaces, or a quoted part of a shell command, may be a program that has braces
   * of its own. Numbers in braces are not meant for JSON.
   */
  private boolean mayBeProgram(Bytes word) {
    return !CommandWords.namesIn(List.of(word)).isEmpty()
        && word.latin1().matches(command.size() == 1 ? "(?s).*['\"].*" : "(?s).* .*");
  }

  private boolean namesColumn(List<Bytes> texts, Bytes sample) {
    return !texts.isEmpty() && words(texts).namesColumnOf(sample);
  }

  private CommandWords words(List<Bytes> texts) {
    return CommandWords.of(texts, true, true, settings.style(), Set.of());
  }

  /** Returns a listener that says so if the command gets several lines as one JSON argument. */
  public JobListener batchNotice(ByteStreams streams) {
    return new JobListener() {
      @Override
      public void working() {
        if (hasPlaceholders(settings) && !settings.columns() && !settings.stdin()) {
          // The record is certain to be stored only once there is an item.
          ColumnRecord.read(streams)
              .thenAccept(read -> read.ifPresent(ColumnUse.this::noteBatches));
        }
      }
    };
  }

  private void noteBatches(ColumnRecord columns) {
    if (columns.kind() == ColumnRecord.Kind.BATCHES) {
      notices.say(
          "Each item is a batch of lines, which the command gets as one JSON array. Add --columns to pass each line as an argument.");
    }
  }
}
