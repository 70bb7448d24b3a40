package io.gleaner.item;

import static io.gleaner.failure.GleanerException.refuseIf;

import io.gleaner.failure.GleanerException;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The words of a command, with GNU parallel's replacement strings. Without any of them the item
 * becomes the last word. Parts of a path have parallel's own meaning, trailing slashes and dots
 * included; but a newline is a byte like any other, while parallel cuts {@code {/}} at the last
 * slash of the first line.
 *
 * @param words of which each character is a byte
 * @param columns whether items are read as {@link io.gleaner.item.Columns}, which words may name
 * @param addsItem whether the item is added as the last word; with columns, unless a word names one
 */
public record CommandWords(List<String> words, boolean columns, boolean addsItem) {
  /** What stands for the item or a part of it, its number, its slot, or its file. */
  public static final Pattern REPLACED = Pattern.compile("\\{(|\\.|/|//|/\\.|#|%|output)}");

  private static final Pattern COLUMN = Pattern.compile("\\{[1-9][0-9]*(\\.|/|//|/\\.)?}");
  private static final Pattern TRAILING_SLASHES = Pattern.compile("(?s)(?<=.)/+\\z");

  /** Reads a command; a configuration error if a word is a column and there are none. */
  public static CommandWords of(List<Bytes> words, boolean itemOnStdin, boolean columns) {
    List<String> texts = words.stream().map(Bytes::latin1).toList();
    for (String word : columns ? List.<String>of() : texts) {
      refuseIf(
          COLUMN.matcher(word).matches(),
          ("The command has %s, but items are taken whole: {} is the item. If they have columns,"
                  + " say --columns.")
              .formatted(word));
    }
    refuseIf(
        texts.contains(":::") || texts.contains("::::"),
        "Items behind ::: are for gleaner run and gleaner fill: a worker gets those of its job.");
    boolean addsItem =
        !itemOnStdin && !texts.isEmpty() && texts.stream().allMatch(CommandWords::isText);
    return new CommandWords(texts, columns, addsItem);
  }

  /** Whether the first word is the same for all items. */
  public boolean sameProgram() {
    return !words.isEmpty() && isText(words.get(0)) && !(columns && words.get(0).indexOf('{') >= 0);
  }

  /** Looks at the first of many items: a configuration error if a named column is not there. */
  public void check(Bytes first) {
    var unused = new Expansion(new ReplacementValues(first, 0, 1, first), columns, true).of(this);
  }

  /** The words for one item; a configuration error if one names a column that it lacks. */
  public List<Bytes> expand(ReplacementValues values) {
    return new Expansion(values, columns, false).of(this).stream().map(Bytes::latin1).toList();
  }

  /** The same to be read, not to be run: as they were given, if the item lacks a column. */
  public List<Bytes> readable(ReplacementValues values) {
    try {
      return expand(values);
    } catch (GleanerException e) {
      // The item has failed of it.
      return words.stream().map(Bytes::latin1).toList();
    }
  }

  /** What only looks like a replacement string ({@code {x}}) is text, and a file is no item. */
  private static boolean isText(String word) {
    return REPLACED.matcher(word).results().allMatch(found -> found.group(1).equals("output"));
  }

  /** The part of a value that is asked for by ".", "/", "//" or "/."; all of it by "". */
  static String part(String what, String value) {
    return switch (what) {
      case "." -> withoutExtension(value);
      case "/" -> name(value);
      case "/." -> withoutExtension(name(value));
      case "//" -> folder(value);
      default -> value;
    };
  }

  /** Without what comes after the last dot of its last component, and the dot. */
  private static String withoutExtension(String item) {
    int dot = item.lastIndexOf('.');
    return dot > item.lastIndexOf('/') ? item.substring(0, dot) : item;
  }

  /** What follows the last slash: empty if it ends in a slash. */
  private static String name(String item) {
    return item.substring(item.lastIndexOf('/') + 1);
  }

  /** The folder it is in, as dirname of Perl's File::Basename (and dirname(1)) have it. */
  private static String folder(String item) {
    String folder = before(item);
    // "a/b/" names b, in the folder a; "/" alone is its own folder.
    if (item.endsWith("/") && !folder.equals("/")) {
      folder = before(folder);
    }
    return folder.isEmpty() ? "." : folder;
  }

  /** What comes before the last slashes; a slash that is all there is stays. */
  private static String before(String path) {
    String upToSlash = path.substring(0, path.lastIndexOf('/') + 1);
    return TRAILING_SLASHES.matcher(upToSlash).replaceFirst("");
  }

  /** What replacement strings stand for: an item, its index from 0, its slot from 1, its file. */
  public record ReplacementValues(Bytes item, long index, int slot, @Nullable Bytes output) {
    /** Those of a command that need not write a file. */
    public ReplacementValues(Bytes item, long index, int slot) {
      this(item, index, slot, null);
    }

    /** The same with a file. */
    public ReplacementValues writing(Bytes file) {
      return new ReplacementValues(item, index, slot, file);
    }
  }
}
