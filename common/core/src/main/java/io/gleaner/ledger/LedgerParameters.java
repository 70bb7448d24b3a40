package io.gleaner.ledger;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;

/**
 * Reads and writes {@link LedgerSpec#parameters}, the JSON object that identifies a Job. It is
 * immutable.
 *
 * <p>The ledger compares that text byte for byte, so the order of the edits matters: a new member
 * comes last, and a changed one keeps its place. Members that this release does not know survive
 * every edit. A text that is not a JSON object, which another program may have stored, has no
 * members.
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

  private final JsonMembers members;

  private LedgerParameters(JsonMembers members) {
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
    return new LedgerParameters(JsonMembers.EMPTY.with(ITEMS, format));
  }

  /** Reads the parameters of a spec. */
  public static LedgerParameters of(LedgerSpec spec) {
    return parse(spec.parameters());
  }

  /** Reads a stored {@link #text}. */
  public static LedgerParameters parse(String text) {
    return new LedgerParameters(JsonMembers.parse(text));
  }

  /** Returns the text that the ledger stores. */
  public String text() {
    return members.toString();
  }

  /** Returns the JSON text of each member, by name, except that of the installation. */
  public Map<String, String> identity() {
    return members.without(INSTALLATION).asMap();
  }

  /** Returns the format of the items, or an empty text if it is unknown. */
  public String itemFormat() {
    return members.text(ITEMS).orElse("");
  }

  /** Returns whether the Job knows its command. */
  public boolean hasCommand() {
    return members.has(COMMAND);
  }

  /** Returns whether the Job's command gets its items as columns. */
  public boolean hasColumns() {
    return members.isTrue("columns");
  }

  /** Sets the command, and whether it gets the item on its standard input or as columns. */
  public LedgerParameters withCommand(List<String> words, boolean stdin, boolean columns) {
    StringJoiner array = new StringJoiner(",", "[", "]");
    for (String word : words) {
      array.add(JsonMembers.quote(word));
    }
    return new LedgerParameters(
        members
            .withJson(COMMAND, array.toString())
            .with("stdin", stdin)
            .with("columns", columns)
            .keepIf("columns", columns));
  }

  /** Sets the further options that say how the command is run. */
  public LedgerParameters withStyle(String options) {
    return new LedgerParameters(members.with("style", options));
  }

  /** Returns whether a handler does the items, and not a command for each. */
  public boolean hasHandler() {
    return members.has(HANDLER);
  }

  /** Returns whether the Job knows its command or handler, which that of a fill does not. */
  public boolean namesWork() {
    return hasHandler() || hasCommand();
  }

  /** Sets the name of the handler, which may be empty. */
  public LedgerParameters withHandler(String name) {
    return new LedgerParameters(members.with(HANDLER, name));
  }

  /** Sets the template of each item's output file. */
  public LedgerParameters withOutput(String template) {
    return new LedgerParameters(members.with("output", template));
  }

  /**
   * Records that the command leaves counts such as {@code [0-9]{2}} unchanged.
   *
   * @param matters false if releases before 0.5.0 are known to have left them unchanged too
   */
  public LedgerParameters withCounts(boolean matters) {
    return new LedgerParameters(members.with(COUNTS, matters));
  }

  /** Returns whether the ledger keeps no results. */
  public boolean discardsResults() {
    return members.isTrue(DISCARD_RESULTS);
  }

  /** Makes the ledger keep no results. */
  public LedgerParameters withoutResults() {
    return new LedgerParameters(members.with(DISCARD_RESULTS, true));
  }

  /** Returns whether the Job was submitted. {@code spec.lua} reads that too. */
  public boolean isSubmitted() {
    return members.isTrue(SUBMITTED);
  }

  /** Marks the Job as submitted, so that it is created only by {@link LedgerRequest.Submit}. */
  public LedgerParameters asSubmitted() {
    return new LedgerParameters(members.with(SUBMITTED, true));
  }

  /**
   * Returns whether an item fails once it has been lost with three workers, even if it has attempts
   * left. {@code spec.lua} reads that too.
   */
  public boolean limitsLosses() {
    return members.isTrue(LIMITS_LOSSES);
  }

  /** Sets whether the Job {@linkplain #limitsLosses limits losses}. */
  public LedgerParameters withLimitedLosses(boolean limited) {
    return new LedgerParameters(
        members.with(LIMITS_LOSSES, limited).keepIf(LIMITS_LOSSES, limited));
  }

  /** Returns whether a submitted Job has {@linkplain SubmittedInput#parameters parameters}. */
  public boolean hasUserParameters() {
    return members.isTrue(USER_PARAMETERS);
  }

  /** Records whether a submitted Job has parameters, which are stored beside its spec. */
  public LedgerParameters withUserParameters(boolean has) {
    return new LedgerParameters(members.with(USER_PARAMETERS, has).keepIf(USER_PARAMETERS, has));
  }

  /** Returns how the Job reads its input. What is not stored is false, 0 or empty. */
  public InputRule input() {
    JsonMembers input = members.object(INPUT);
    return new InputRule(
        input.isTrue("cleaned"),
        (int) input.number("slots"),
        input.isTrue("updated"),
        input.text("lineage").orElse(""),
        input.number("kept"),
        input.text("work").orElse(""),
        input.isTrue("redo"),
        new MessageMark(input.text("messageLog").orElse(""), (int) input.number("round")),
        input.isTrue("zones"),
        input.isTrue("strict"));
  }

  /** Sets how the Job reads its input. */
  public LedgerParameters withInput(InputRule input) {
    boolean takesMessages = input.messages().isPresent();
    JsonMembers object =
        members
            .object(INPUT)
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
    return new LedgerParameters(members.with(INPUT, object));
  }

  /** Returns how the Job sorts its items, if it does. */
  public Optional<Order> order() {
    JsonMembers order = members.object(ORDER);
    return order
        .text("by")
        .map(by -> new Order(by, order.isTrue("bySize"), order.isTrue("columns")));
  }

  /** Sets how the Job sorts its items. */
  public LedgerParameters withOrder(Order order) {
    JsonMembers object =
        members
            .object(ORDER)
            .with("by", order.by())
            .with("bySize", order.bySize())
            .with("columns", order.columns());
    return new LedgerParameters(members.with(ORDER, object));
  }

  /** Returns the installation that has started the Job, if one has. */
  public Optional<Installation> installation() {
    String[] parts = members.text(INSTALLATION).orElse("").split("/", -1);
    return parts.length == 3 && !parts[0].isEmpty()
        ? Optional.of(new Installation(parts[0], parts[1], parts[2]))
        : Optional.empty();
  }

  /** Sets the installation that has started the Job. Its member moves to the end. */
  public LedgerParameters withInstallation(Installation installation) {
    String text =
        String.join("/", installation.namespace(), installation.id(), installation.authority());
    return new LedgerParameters(members.without(INSTALLATION).with(INSTALLATION, text));
  }

  @Override
  public String toString() {
    return text();
  }
}
