package io.gleaner.coordinator.applied.display;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Formats JSON as YAML in kubectl's style, with block syntax and fields sorted by name. */
public final class YamlText {
  /** Matches strings whose characters need no quotation marks in YAML. */
  private static final Pattern PLAIN = Pattern.compile("[A-Za-z_/][A-Za-z0-9_./-]*");

  /** Matches words that need quotation marks, because YAML 1.1 reads them as a boolean or null. */
  private static final Pattern RESERVED_WORD =
      Pattern.compile("(?i)y|n|yes|no|on|off|true|false|null");

  private YamlText() {}

  /** Returns the value as one YAML document. */
  public static String of(JsonNode json) {
    return String.join("\n", lines(json)) + "\n";
  }

  private static List<String> lines(JsonNode json) {
    if (json.isEmpty()) {
      // isEmpty() is true for every scalar, as well as for empty lists and objects.
      return List.of(json.isTextual() ? text(json.textValue()) : json.toString());
    }
    List<String> all = new ArrayList<>();
    for (JsonNode item : json.isArray() ? json : List.<JsonNode>of()) {
      String before = "- ";
      for (String line : lines(item)) {
        all.add(before + line);
        before = "  ";
      }
    }
    Map<String, JsonNode> fields = new TreeMap<>();
    json.properties().forEach(field -> fields.put(field.getKey(), field.getValue()));
    fields.forEach((name, value) -> {
      if (value.isEmpty()) {
        all.add(text(name) + ": " + lines(value).get(0));
      } else {
        all.add(text(name) + ":");
        // kubectl does not indent lists.
        lines(value).forEach(line -> all.add((value.isArray() ? "" : "  ") + line));
      }
    });
    return all;
  }

  private static String text(String text) {
    return PLAIN.matcher(text).matches() && !RESERVED_WORD.matcher(text).matches()
        ? text
        : JsonNodeFactory.instance.textNode(text).toString();
  }
}
