package io.gleaner.coordinator.applied.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.nodes.Tag;

/**
 * Determines the type of an unquoted YAML value as kubectl does, which mostly follows YAML 1.1. For
 * example, {@code yes} is the boolean true.
 */
final class PlainScalar {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
  private static final Set<String> TRUE =
      Set.of("y", "Y", "yes", "Yes", "YES", "true", "True", "TRUE", "on", "On", "ON");
  private static final Set<String> FALSE =
      Set.of("n", "N", "no", "No", "NO", "false", "False", "FALSE", "off", "Off", "OFF");
  private static final Set<String> NULL = Set.of("", "~", "null", "Null", "NULL");
  private static final Pattern DECIMAL = Pattern.compile("[-+]?(0|[1-9][0-9_]*)");
  private static final Pattern OTHER_BASE =
      Pattern.compile("([-+]?)0(?:[xX]([0-9a-fA-F_]+)|[bB]([01_]+)|[oO]?([0-7_]+))");
  private static final Pattern FLOAT =
      Pattern.compile("[-+]?(\\.[0-9]+|[0-9]+(\\.[0-9]*)?)([eE][-+]?[0-9]{1,3})?");

  /** The times, special numbers and keys of YAML 1.1, which only other programs read as such. */
  private static final Pattern OTHER_TYPES =
      Pattern.compile(
          "[-+]?[0-9][-+0-9:._ TtZ]*|[-+]?[0-9.]+[eE][-+]?[0-9]+|[-+]?\\.(?i:inf|nan)|<<|=");

  /**
   * Longer values are treated as strings, because no real number is that long and parsing it would
   * be slow.
   */
  private static final int MAX_NUMBER_LENGTH = 400;

  static JsonNode of(String text) {
    if (text.length() > MAX_NUMBER_LENGTH) {
      return JSON.textNode(text);
    }
    if (NULL.contains(text)) {
      return JSON.nullNode();
    }
    if (TRUE.contains(text) || FALSE.contains(text)) {
      return JSON.booleanNode(TRUE.contains(text));
    }
    if (DECIMAL.matcher(text).matches()) {
      return integerNode(new BigInteger(text.replace("_", "")));
    }
    Matcher other = OTHER_BASE.matcher(text);
    if (other.matches()) {
      int base = other.group(2) != null ? 16 : other.group(3) != null ? 2 : 8;
      String digits = other.group(base == 16 ? 2 : base == 2 ? 3 : 4).replace("_", "");
      if (!digits.isEmpty()) {
        return integerNode(new BigInteger(other.group(1) + digits, base));
      }
    }
    if (!FLOAT.matcher(text).matches()) {
      return JSON.textNode(text);
    }
    // kubectl converts YAML to JSON, where 4.0 becomes the integer 4.
    BigDecimal value = new BigDecimal(text.endsWith(".") ? text + "0" : text);
    boolean isWhole =
        value.signum() == 0
            || (Math.abs(value.scale()) <= MAX_NUMBER_LENGTH
                && value.stripTrailingZeros().scale() <= 0);
    return isWhole ? integerNode(value.toBigInteger()) : JSON.numberNode(value);
  }

  /**
   * Returns the smallest integer node that holds the value, as Jackson's parser does. Jackson
   * treats equal numbers in different node types as unequal.
   */
  private static JsonNode integerNode(BigInteger value) {
    int bits = value.bitLength();
    if (bits < Integer.SIZE) {
      return JSON.numberNode(value.intValue());
    }
    return bits < Long.SIZE ? JSON.numberNode(value.longValue()) : JSON.numberNode(value);
  }

  /**
   * Returns the tag that some reader would give an unquoted text. A string is written in quotes
   * unless this is the tag of strings.
   */
  static Tag tagWhenWritten(String text) {
    Tag tag = tag(of(text));
    if (tag.equals(Tag.STR)) {
      return OTHER_TYPES.matcher(text).matches() ? Tag.FLOAT : tag;
    }
    return tag.equals(Tag.INT) && text.contains(".") ? Tag.FLOAT : tag;
  }

  /** Returns the YAML tag for the type of a value. */
  static Tag tag(JsonNode value) {
    return switch (value.getNodeType()) {
      case NULL -> Tag.NULL;
      case BOOLEAN -> Tag.BOOL;
      case NUMBER -> value.isIntegralNumber() ? Tag.INT : Tag.FLOAT;
      default -> Tag.STR;
    };
  }
}
