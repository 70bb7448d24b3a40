package io.gleaner.ledger;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.gleaner.failure.GleanerException;
import java.io.IOException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;

/**
 * Reads and writes {@link LedgerSpec#parameters}, the JSON object that identifies a Job. It is
 * immutable.
 *
 * <p>The ledger compares that text byte for byte, so the order of the edits matters: a new member
 * comes last, and a changed one keeps its place. Members that this release does not know survive
 * every edit. A text that does not begin as a JSON object, which another program may have stored,
 * has no members.
 *
 * <p>Only Jackson's streaming parser is used, because its mapper would slow the start of a short
 * run.
 */
public final class LedgerParameters {
  /** The name of the member that {@link #withCounts} sets. */
  public static final String COUNTS = "counts";

  /** The name of the member that {@link #withoutResults} sets. {@code spec.lua} reads it too. */
  public static final String DISCARD_RESULTS = "discardResults";

  private static final String SUBMITTED = "submitted";
  private static final String LIMITS_LOSSES = "limitsLosses";
  private static final String USER_PARAMETERS = "hasParameters";
  private static final String ITEMS = "items";
  private static final String COMMAND = "command";
  private static final String HANDLER = "handler";
  private static final String INPUT = "input";
  private static final String ORDER = "order";
  private static final String INSTALLATION = "installation";

  private static final JsonFactory JSON = new JsonFactory();

  /** The JSON text of each member, by name and in the stored order. */
  private final Map<String, String> members;

  private LedgerParameters(Map<String, String> members) {
    this.members = members;
  }

  /**
   * How a Job sorts its items.
   *
   * @param by the template that gives an item's weight
   * @param bySize whether the template names a file, whose size is the weight
   * @param columns whether the items are read as columns
   */
  public record Order(String by, boolean bySize, boolean columns) {}

  /** Begins the parameters of a Job whose items have this format, such as {@code lines}. */
  public static LedgerParameters ofItems(String format) {
    return new LedgerParameters(Map.of(ITEMS, quote(format)));
  }

  /** Reads the parameters of a spec. */
  public static LedgerParameters of(LedgerSpec spec) {
    return parse(spec.parameters());
  }

  /** Reads a stored {@link #text}, and throws a {@link GleanerException} if it is damaged. */
  public static LedgerParameters parse(String text) {
    Map<String, String> members = new LinkedHashMap<>();
    if (text.startsWith("{")) {
      try (JsonParser json = JSON.createParser(text)) {
        json.nextToken();
        for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
          json.nextToken();
          int start = (int) json.currentTokenLocation().getCharOffset();
          json.skipChildren().finishToken();
          members.put(name, text.substring(start, (int) json.currentLocation().getCharOffset()));
        }
      } catch (IOException e) {
        throw damaged(e);
      }
    }
    return new LedgerParameters(members);
  }

  /** Returns the text that the ledger stores. */
  public String text() {
    StringJoiner json = new StringJoiner(",", "{", "}");
    for (Map.Entry<String, String> member : members.entrySet()) {
      json.add(quote(member.getKey()) + ":" + member.getValue());
    }
    return json.toString();
  }

  /** Returns the JSON text of each member, by name, except that of the installation. */
  public Map<String, String> identity() {
    return Collections.unmodifiableMap(without(INSTALLATION).members);
  }

  /** Returns the format of the items, or an empty text if it is unknown. */
  public String itemFormat() {
    return string(ITEMS);
  }

  /** Returns whether the Job knows its command. */
  public boolean hasCommand() {
    return members.containsKey(COMMAND);
  }

  /** Returns whether the Job's command gets its items as columns. */
  public boolean hasColumns() {
    return isTrue("columns");
  }

  /** Sets the command, and whether it gets the item on its standard input or as columns. */
  public LedgerParameters withCommand(List<String> words, boolean stdin, boolean columns) {
    StringJoiner array = new StringJoiner(",", "[", "]");
    for (String word : words) {
      array.add(quote(word));
    }
    return withJson(COMMAND, array.toString())
        .with("stdin", stdin)
        .with("columns", columns)
        .keepIf("columns", columns);
  }

  /** Sets the further options that say how the command is run. */
  public LedgerParameters withStyle(String options) {
    return with("style", options);
  }

  /** Returns whether a handler does the items, and not a command for each. */
  public boolean hasHandler() {
    return members.containsKey(HANDLER);
  }

  /** Returns whether the Job knows its command or handler, which that of a fill does not. */
  public boolean namesWork() {
    return hasHandler() || hasCommand();
  }

  /** Sets the name of the handler, which may be empty. */
  public LedgerParameters withHandler(String name) {
    return with(HANDLER, name);
  }

  /** Sets the template of each item's output file. */
  public LedgerParameters withOutput(String template) {
    return with("output", template);
  }

  /**
   * Records that the command leaves counts such as {@code [0-9]{2}} unchanged.
   *
   * @param matters false if releases before 0.5.0 are known to have left them unchanged too
   */
  public LedgerParameters withCounts(boolean matters) {
    return with(COUNTS, matters);
  }

  /** Returns whether the ledger keeps no results. */
  public boolean discardsResults() {
    return isTrue(DISCARD_RESULTS);
  }

  /** Makes the ledger keep no results. */
  public LedgerParameters withoutResults() {
    return with(DISCARD_RESULTS, true);
  }

  /** Returns whether the Job was submitted. {@code spec.lua} reads that too. */
  public boolean isSubmitted() {
    return isTrue(SUBMITTED);
  }

  /** Marks the Job as submitted, so that it is created only by {@link LedgerRequest.Submit}. */
  public LedgerParameters asSubmitted() {
    return with(SUBMITTED, true);
  }

  /**
   * Returns whether an item fails once it has been lost with three workers, even if it has attempts
   * left. {@code spec.lua} reads that too.
   */
  public boolean limitsLosses() {
    return isTrue(LIMITS_LOSSES);
  }

  /** Sets whether the Job {@linkplain #limitsLosses limits losses}. */
  public LedgerParameters withLimitedLosses(boolean limited) {
    return with(LIMITS_LOSSES, limited).keepIf(LIMITS_LOSSES, limited);
  }

  /** Returns whether a submitted Job has {@linkplain SubmittedInput#parameters parameters}. */
  public boolean hasUserParameters() {
    return isTrue(USER_PARAMETERS);
  }

  /** Records whether a submitted Job has parameters, which are stored beside its spec. */
  public LedgerParameters withUserParameters(boolean has) {
    return with(USER_PARAMETERS, has).keepIf(USER_PARAMETERS, has);
  }

  /** Returns how the Job reads its input. What is not stored is false, 0 or empty. */
  public InputRule input() {
    LedgerParameters input = object(INPUT);
    return new InputRule(
        input.isTrue("cleaned"),
        (int) input.number("slots"),
        input.isTrue("updated"),
        input.string("lineage"),
        input.number("kept"),
        input.string("work"),
        input.isTrue("redo"),
        new MessageMark(input.string("messageLog"), (int) input.number("round")),
        input.isTrue("zones"),
        input.isTrue("strict"));
  }

  /** Sets how the Job reads its input. */
  public LedgerParameters withInput(InputRule input) {
    boolean takesMessages = input.messages().isPresent();
    LedgerParameters object =
        object(INPUT)
            .with("cleaned", input.cleaned())
            .with("slots", input.slots())
            .with("updated", input.updated())
            .with("lineage", input.lineage())
            .keepIf("lineage", !input.lineage().isEmpty())
            .with("kept", input.kept())
            .keepIf("kept", input.kept() != 0)
            .with("work", input.work())
            .keepIf("work", !input.work().isEmpty())
            .with("redo", input.redo())
            .keepIf("redo", input.redo())
            .with("messageLog", input.messages().log())
            .keepIf("messageLog", takesMessages)
            .with("round", input.messages().round())
            .keepIf("round", takesMessages)
            .with("zones", input.zones())
            .keepIf("zones", input.zones())
            .with("strict", input.strict())
            .keepIf("strict", input.strict());
    return withJson(INPUT, object.text());
  }

  /** Returns how the Job sorts its items, if it does. */
  public Optional<Order> order() {
    LedgerParameters order = object(ORDER);
    return order.members.containsKey("by")
        ? Optional.of(
            new Order(order.string("by"), order.isTrue("bySize"), order.isTrue("columns")))
        : Optional.empty();
  }

  /** Sets how the Job sorts its items. */
  public LedgerParameters withOrder(Order order) {
    LedgerParameters object =
        object(ORDER)
            .with("by", order.by())
            .with("bySize", order.bySize())
            .with("columns", order.columns());
    return withJson(ORDER, object.text());
  }

  /** Returns the installation that has started the Job, if one has. */
  public Optional<Installation> installation() {
    String[] parts = string(INSTALLATION).split("/", -1);
    return parts.length == 3 && !parts[0].isEmpty()
        ? Optional.of(new Installation(parts[0], parts[1], parts[2]))
        : Optional.empty();
  }

  /** Sets the installation that has started the Job. Its member moves to the end. */
  public LedgerParameters withInstallation(Installation installation) {
    String text =
        String.join("/", installation.namespace(), installation.id(), installation.authority());
    return without(INSTALLATION).with(INSTALLATION, text);
  }

  private boolean isTrue(String name) {
    return Boolean.parseBoolean(members.get(name));
  }

  private long number(String name) {
    try {
      return Long.parseLong(members.getOrDefault(name, "0"));
    } catch (NumberFormatException e) {
      throw damaged(e);
    }
  }

  /** Returns a member's string, or an empty one if the member is missing. */
  private String string(String name) {
    try (JsonParser json = JSON.createParser(members.getOrDefault(name, ""))) {
      return Objects.requireNonNullElse(json.nextTextValue(), "");
    } catch (IOException e) {
      throw damaged(e);
    }
  }

  private LedgerParameters object(String name) {
    return parse(members.getOrDefault(name, ""));
  }

  private LedgerParameters with(String name, Object scalar) {
    return withJson(name, scalar instanceof String text ? quote(text) : scalar.toString());
  }

  private LedgerParameters withJson(String name, String json) {
    Map<String, String> copy = new LinkedHashMap<>(members);
    copy.put(name, json);
    return new LedgerParameters(copy);
  }

  private LedgerParameters keepIf(String name, boolean condition) {
    return condition ? this : without(name);
  }

  private LedgerParameters without(String name) {
    Map<String, String> copy = new LinkedHashMap<>(members);
    copy.remove(name);
    return new LedgerParameters(copy);
  }

  private static String quote(String text) {
    return '"' + new String(JsonStringEncoder.getInstance().quoteAsString(text)) + '"';
  }

  private static GleanerException damaged(Exception cause) {
    return GleanerException.permanent(
        "The ledger holds damaged parameters of the Job, which are not valid JSON.", cause);
  }

  @Override
  public String toString() {
    return text();
  }
}
