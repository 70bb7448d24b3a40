package io.gleaner.shell;

import io.gleaner.failure.GleanerException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A POSIX shell script with placeholders, which are replaced so that the shell treats the values as
 * data.
 *
 * <p>A value that contains anything other than letters, digits and {@code ./+-_} is assigned to a
 * variable at the start of the script, and its placeholder expands that variable. So even if the
 * parser misjudges the quoting, the shell never parses a value as code.
 *
 * <p>In all strings of this class, each character represents one byte, except for the {@link
 * #MARKER}.
 */
public final class ShellScript {
  /** The private-use character that marks each placeholder in the text of a script. */
  public static final char MARKER = '\uE000';

  private static final Pattern ASSIGNMENT = Pattern.compile("(?s)[A-Za-z_]\\w*=.*");
  private static final Pattern PLAIN_WORD = Pattern.compile("[\\w@%+:,./\\uE000-]+");

  /**
   * Matches values that are inserted unquoted into the script of {@code sh -c}, for compatibility
   * with earlier releases.
   */
  private static final Pattern HARMLESS = Pattern.compile("[\\w@%+=:,./\\x80-\\xff-]+");

  private final String text;
  private final boolean commandsAreCode;
  private final Part root;
  private final List<Slot> slots;

  private ShellScript(String text, boolean commandsAreCode) {
    ScriptCursor source = new ScriptCursor(text);
    this.text = text;
    this.commandsAreCode = commandsAreCode;
    this.root = CommandParser.script(source);
    this.slots = source.slots;
  }

  /** Parses a script in which every placeholder is data. */
  public static ShellScript of(String text) {
    return new ShellScript(text, false);
  }

  /**
   * Parses a script that the user passes to a shell explicitly, as in {@code sh -c SCRIPT}. In such
   * a script, a placeholder in command position is run as code, so {@code sh -c '{} >log'} runs
   * each item as a command.
   */
  public static ShellScript ofShellCall(String text) {
    return new ShellScript(text, true);
  }

  /** Returns whether a word has the form {@code NAME=value}. */
  public static boolean isAssignment(String word) {
    return ASSIGNMENT.matcher(word).matches();
  }

  /**
   * Quotes a word if necessary, so that a shell reads it literally. The word may contain
   * placeholder markers.
   */
  public static String quote(String word) {
    return PLAIN_WORD.matcher(word).matches() ? word : Slot.Quoting.NONE.literal(word);
  }

  /** Returns whether the last placeholder starts a command or is part of a here-document. */
  public boolean endsOutsideArguments() {
    Slot last = slots.getLast();
    return last.startsCommand || last.quoting == Slot.Quoting.HERE_DOCUMENT;
  }

  /** Returns whether one of the values is run as code. */
  public boolean runsValue(List<Values> values) {
    return slots.stream().anyMatch(slot -> isCode(slot, values.get(slot.index), commandsAreCode));
  }

  /**
   * Returns whether any value at an unquoted placeholder gets quoted, where plain text substitution
   * would have let the shell split or expand it.
   */
  public boolean protectsValue(List<Values> values) {
    return slots.stream()
        .filter(slot -> slot.quoting == Slot.Quoting.NONE && !slot.joinsValues)
        .filter(slot -> !isCode(slot, values.get(slot.index), commandsAreCode))
        .anyMatch(slot -> !isHarmless(values.get(slot.index)));
  }

  /**
   * Returns the script to run, given the values of each placeholder in order.
   *
   * @throws GleanerException a configuration error, if the shell would evaluate a value as code
   */
  public String toRun(List<Values> values) {
    return render(values, false);
  }

  /**
   * Returns a more readable equivalent of {@link #toRun} for display. Values are quoted in place
   * instead of being assigned to variables, where that is safe.
   */
  public String toShow(List<Values> values) {
    return render(values, true);
  }

  private String render(List<Values> values, boolean inPlace) {
    if (commandsAreCode && slots.stream().allMatch(slot -> needsNoQuoting(slot, values))) {
      // No value needs quoting, so substitute the text directly. This also supports scripts that
      // build a variable name from a value, as in $prefix{}.
      StringBuilder script = new StringBuilder();
      String[] pieces = text.split(String.valueOf(MARKER), -1);
      for (int i = 0; i < pieces.length; i++) {
        script.append(pieces[i]).append(i < values.size() ? values.get(i).joined() : "");
      }
      return script.toString();
    }
    Rendering rendering = new Rendering(values, inPlace);
    rendering.write(root, -1);
    return rendering.assignments() + rendering.script;
  }

  private static boolean needsNoQuoting(Slot slot, List<Values> all) {
    Values values = all.get(slot.index);
    return isHarmless(values)
        && !values.repeatsWord()
        && !slot.beforeRedirection
        && !(slot.joinsValues && values.texts().size() > 1)
        && slot.quoting != Slot.Quoting.HERE_DOCUMENT;
  }

  private static boolean isHarmless(Values values) {
    return values.texts().stream().allMatch(value -> HARMLESS.matcher(value).matches());
  }

  private static boolean isCode(Slot slot, Values values, boolean commandsAreCode) {
    return commandsAreCode && slot.isCommand && values.verbatim();
  }

  /** Builds the text of the script for one item. */
  private final class Rendering {
    private final StringBuilder script = new StringBuilder();
    private final Map<String, String> variables = new LinkedHashMap<>();
    private final List<Values> values;
    private final boolean inPlace;

    Rendering(List<Values> values, boolean inPlace) {
      this.values = values;
      this.inPlace = inPlace;
    }

    /**
     * Appends a part to the script. While a word is repeated once per value, {@code repetition} is
     * the index of the current value; otherwise it is -1.
     */
    void write(Part part, int repetition) {
      if (part instanceof Part.Text source) {
        script.append(source.source());
      } else if (part instanceof Part.Word word) {
        int count = repetitions(word);
        for (int i = 0; i < count; i++) {
          script.append(i > 0 ? " " : "");
          for (Part each : word.parts()) {
            write(each, count > 1 ? i : -1);
          }
        }
      } else if (part instanceof Slot slot) {
        Values all = values.get(slot.index);
        Values own =
            repetition >= 0 && all.repeatsWord()
                ? new Values(List.of(all.texts().get(repetition)), all.verbatim(), false)
                : all;
        script.append(replacement(slot, own, false));
      }
    }

    private int repetitions(Part.Word word) {
      int count = 1;
      for (Slot slot : word.slots()) {
        Values own = values.get(slot.index);
        if (own.repeatsWord() && !slot.joinsValues && slot.inner == null) {
          count = Math.max(count, own.texts().size());
        }
      }
      return count;
    }

    /**
     * Returns the text that replaces a placeholder. {@code nested} is true inside the script of a
     * nested shell, which cannot see the outer script's variables.
     */
    private String replacement(Slot slot, Values own, boolean nested) {
      if (isCode(slot, own, commandsAreCode || nested)) {
        return own.joined();
      }
      List<String> texts;
      if (slot.inner != null) {
        texts = List.of(replacement(slot.inner, own, true));
      } else if (slot.quoting == Slot.Quoting.NONE && !slot.joinsValues) {
        texts = own.texts();
      } else {
        texts = List.of(own.joined());
      }
      return texts.stream()
          .map(value -> replacement(slot, value, nested))
          .collect(Collectors.joining(" "));
    }

    private String replacement(Slot slot, String value, boolean nested) {
      slot.accepted.require(value);
      if (slot.accepted == Slot.Accepted.NAME || slot.unquoted.allows(value)) {
        return value;
      }
      if (nested && (slot.needsVariable || slot.rewritten)) {
        GleanerException.refuseIf(
            !HARMLESS.matcher(value).matches(),
            "the item was not run: a second shell in the command would interpret its spaces"
                + " or quotes as code. Pass it to that shell as an argument: sh -c '... \"$1\"' sh {}");
        return value;
      }
      if (nested || (inPlace && !slot.needsVariable)) {
        return slot.quoting.literal(value);
      }
      String next = "_gleaner" + (variables.size() + 1);
      return slot.quoting.reference(variables.computeIfAbsent(value, _ -> next));
    }

    String assignments() {
      // An exported function runs in another process, so the variables that it reads must be
      // exported too.
      String start = text.contains("export -f") ? "export " : "";
      return variables.isEmpty()
          ? ""
          : variables.entrySet().stream()
              .map(each -> each.getValue() + "=" + Slot.Quoting.NONE.literal(each.getKey()))
              .collect(Collectors.joining(" ", start, "; "));
    }
  }
}
