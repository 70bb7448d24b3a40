package io.gleaner.coordinator.job.policy;

import static io.gleaner.settings.JobSettings.COLUMNS;
import static io.gleaner.settings.JobSettings.HANDLER;
import static io.gleaner.settings.JobSettings.OUTPUT;
import static io.gleaner.settings.JobSettings.STDIN;

import io.gleaner.coordinator.input.ItemFormat;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.InputRule;
import io.gleaner.ledger.LedgerParameters;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.Setting;
import io.gleaner.settings.Setting.Resuming;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Translates between a Job's description and its {@link LedgerParameters}. A Job cannot be resumed
 * with different parameters.
 */
public final class JobParameters {
  /**
   * The settings of the command that have members of their own. All others that need {@code
   * --new-command} are listed in the member {@code style}, unless they have their defaults.
   */
  private static final Set<Setting<?>> OWN_MEMBERS = Set.of(STDIN, COLUMNS, HANDLER, OUTPUT);

  private JobParameters() {}

  /**
   * Returns the parameters of a Job whose workers are started separately, so that its command is
   * unknown.
   */
  public static String text(ItemFormat format) {
    return items(format).text();
  }

  /**
   * Returns the parameters of a Job including its handler. The command is ignored for a Java
   * handler.
   */
  public static String text(ItemFormat format, HandlerSettings handler, List<Bytes> command) {
    LedgerParameters parameters = items(format);
    if (handler.classpath() != null) {
      return parameters.withHandler(Objects.toString(handler.handler(), "")).text();
    }
    List<String> words = command.stream().map(JobParameters::word).toList();
    parameters = parameters.withCommand(words, handler.stdin(), handler.columns());
    List<String> style =
        handler.workerOptions(setting ->
            setting.resuming() == Resuming.NEW_COMMAND && !OWN_MEMBERS.contains(setting));
    if (!style.isEmpty()) {
      parameters = parameters.withStyle(String.join(" ", style));
    }
    if (handler.isStream()) {
      parameters = parameters.withHandler(Objects.requireNonNull(handler.handler()));
    }
    if (handler.output() != null) {
      parameters = parameters.withOutput(handler.output().file());
    }
    return parameters.text();
  }

  /** Adds a Job's input rule to its parameters. {@link InputRule#RAW} leaves them unchanged. */
  public static String withInputRule(String parameters, InputRule rule) {
    return rule.equals(InputRule.RAW)
        ? parameters
        : LedgerParameters.parse(parameters).withInput(rule).text();
  }

  /** Returns the input rule in a Job's parameters, which is the raw one if they have none. */
  public static InputRule inputRule(String parameters) {
    return LedgerParameters.parse(parameters).input();
  }

  /** Returns whether a Job takes its items from the messages of a queue. */
  public static boolean takesMessages(LedgerSpec spec) {
    return inputRule(spec.parameters()).messages().isPresent();
  }

  /** Adds the rule by which a Job sorts its items to its parameters. */
  static String withOrder(String parameters, StartOrder order) {
    return LedgerParameters.parse(parameters)
        .withOrder(new LedgerParameters.Order(order.template(), order.bySize(), order.columns()))
        .text();
  }

  /** Returns the rule by which a Job sorts its items, if it does. */
  public static Optional<StartOrder> order(LedgerSpec spec) {
    return LedgerParameters.of(spec)
        .order()
        .map(order -> new StartOrder(order.by(), order.bySize(), order.columns()));
  }

  private static LedgerParameters items(ItemFormat format) {
    return LedgerParameters.ofItems(format.name().toLowerCase(Locale.ROOT));
  }

  private static String word(Bytes word) {
    return word.isUtf8()
        ? word.text()
        : "base64:" + Base64.getEncoder().encodeToString(word.array());
  }
}
