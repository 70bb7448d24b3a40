package io.gleaner.coordinator.job.description;

import static io.gleaner.settings.JobSettings.COLUMNS;
import static io.gleaner.settings.JobSettings.HANDLER;
import static io.gleaner.settings.JobSettings.OUTPUT;
import static io.gleaner.settings.JobSettings.STDIN;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.gleaner.coordinator.input.InputRule;
import io.gleaner.coordinator.input.ItemFormat;
import io.gleaner.coordinator.input.MessageMark;
import io.gleaner.item.Bytes;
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
import java.util.StringJoiner;

/**
 * Builds the JSON text that the ledger stores to identify a Job. A Job cannot be resumed with
 * different parameters. The text is built by hand because starting a Jackson mapper would take
 * about 5% of a short run.
 */
public final class JobParameters {
  /** The name of the member that {@link #withCounts} adds. */
  public static final String COUNTS = "counts";

  /** The member that a Job has if it keeps no results. */
  public static final String DISCARD_RESULTS = "discardResults";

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
    return items(format).toString();
  }

  /**
   * Returns the parameters of a Job including its handler. The command is ignored for a Java
   * handler.
   */
  public static String text(ItemFormat format, HandlerSettings handler, List<Bytes> command) {
    StringJoiner json = items(format);
    if (handler.classpath() != null) {
      return json.add(field("handler", Objects.toString(handler.handler(), ""))).toString();
    }
    StringJoiner words = new StringJoiner(",", "[", "]");
    for (Bytes word : command) {
      String base64 = Base64.getEncoder().encodeToString(word.array());
      words.add(quoted(word.isUtf8() ? word.text() : "base64:" + base64));
    }
    json.add("\"command\":" + words).add("\"stdin\":" + handler.stdin());
    if (handler.columns()) {
      json.add("\"columns\":true");
    }
    List<String> style =
        handler.workerOptions(
            setting ->
                setting.resuming() == Resuming.NEW_COMMAND && !OWN_MEMBERS.contains(setting));
    if (!style.isEmpty()) {
      json.add(field("style", String.join(" ", style)));
    }
    if (handler.isStream()) {
      json.add(field("handler", Objects.requireNonNull(handler.handler())));
    }
    if (handler.output() != null) {
      json.add(field("output", handler.output().file()));
    }
    return json.toString();
  }

  /** Adds the member that {@link LedgerSpec#discardsResults} looks for. */
  static String withoutResults(String parameters) {
    return withMember(parameters, DISCARD_RESULTS, "true");
  }

  /**
   * Records that a Job's command leaves counts such as {@code [0-9]{2}} unchanged.
   *
   * @param matters false if releases before 0.5.0 are known to have left them unchanged too
   */
  static String withCounts(String parameters, boolean matters) {
    return withMember(parameters, COUNTS, String.valueOf(matters));
  }

  /** Adds a Job's input rule to its parameters. {@link InputRule#RAW} leaves them unchanged. */
  public static String withInputRule(String parameters, InputRule rule) {
    if (rule.equals(InputRule.RAW)) {
      return parameters;
    }
    String members =
        "\"cleaned\":%s,\"slots\":%s,\"updated\":%s"
            .formatted(rule.cleaned(), rule.slots(), rule.updated());
    String lineage = rule.lineage().isEmpty() ? "" : "," + field("lineage", rule.lineage());
    String kept = rule.kept() == 0 ? "" : ",\"kept\":" + rule.kept();
    String work = rule.work().isEmpty() ? "" : "," + field("work", rule.work());
    String redo = rule.redo() ? ",\"redo\":true" : "";
    MessageMark mark = rule.messages();
    String messages =
        mark.isPresent()
            ? "," + field("messageLog", mark.log()) + ",\"round\":" + mark.round()
            : "";
    return withObject(parameters, "input", members + lineage + kept + work + redo + messages);
  }

  /** Returns the input rule in a Job's parameters, which is the raw one if they have none. */
  public static InputRule inputRule(String parameters) {
    JsonNode rule = member(parameters, "input");
    return new InputRule(
        rule.path("cleaned").asBoolean(),
        rule.path("slots").asInt(),
        rule.path("updated").asBoolean(),
        rule.path("lineage").asText(),
        rule.path("kept").asLong(),
        rule.path("work").asText(),
        rule.path("redo").asBoolean(),
        new MessageMark(rule.path("messageLog").asText(), rule.path("round").asInt()));
  }

  /** Returns whether a Job takes its items from the messages of a queue. */
  public static boolean takesMessages(LedgerSpec spec) {
    return spec.parameters().contains("\"messageLog\"")
        && inputRule(spec.parameters()).messages().isPresent();
  }

  /** Adds the rule by which a Job sorts its items to its parameters. */
  static String withOrder(String parameters, StartOrder order) {
    return withObject(
        parameters,
        "order",
        "%s,\"bySize\":%s,\"columns\":%s"
            .formatted(field("by", order.template()), order.bySize(), order.columns()));
  }

  /** Returns the rule by which a Job sorts its items, if it does. */
  public static Optional<StartOrder> order(LedgerSpec spec) {
    if (!spec.sortsItems()) {
      return Optional.empty();
    }
    JsonNode order = member(spec.parameters(), "order");
    return Optional.ofNullable(order.path("by").textValue())
        .map(
            by ->
                new StartOrder(
                    by, order.path("bySize").asBoolean(), order.path("columns").asBoolean()));
  }

  /** Returns whether the Job knows its command or handler, which that of a fill does not. */
  public static boolean namesWork(LedgerSpec spec) {
    return spec.hasHandler() || !member(spec.parameters(), "command").isMissingNode();
  }

  private static String withObject(String parameters, String name, String members) {
    return withMember(parameters, name, "{" + members + "}");
  }

  private static String withMember(String parameters, String name, String json) {
    return parameters.substring(0, parameters.length() - 1) + "," + quoted(name) + ":" + json + "}";
  }

  private static JsonNode member(String parameters, String name) {
    try {
      return new JsonMapper().readTree(parameters).path(name);
    } catch (JsonProcessingException e) {
      // Another program has opened the Job. The comparison of the parameters will refuse it.
      return MissingNode.getInstance();
    }
  }

  private static StringJoiner items(ItemFormat format) {
    String name = format.name().toLowerCase(Locale.ROOT);
    return new StringJoiner(",", "{", "}").add(field("items", name));
  }

  private static String field(String name, String value) {
    return quoted(name) + ":" + quoted(value);
  }

  private static String quoted(String text) {
    return '"' + new String(JsonStringEncoder.getInstance().quoteAsString(text)) + '"';
  }
}
