package io.gleaner.coordinator.applied.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.gleaner.failure.GleanerException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A template of {@code -o jsonpath}. It consists of literal text and, in braces, expressions,
 * quoted strings and {@code range} loops.
 */
public final class JsonPathTemplate {
  private static final Pattern TOKEN =
      Pattern.compile("\\{(?:\"[^\"]*\"|'[^']*'|[^{}\"'])*+}|[^{]+|\\{");

  private sealed interface Part {}

  private record Text(String text) implements Part {}

  private record Values(JsonPath path) implements Part {}

  private record Range(JsonPath path, List<Part> body) implements Part {}

  private final List<Part> parts;

  private JsonPathTemplate(List<Part> parts) {
    this.parts = parts;
  }

  /** Parses a template. Throws a configuration error if it is invalid. */
  public static JsonPathTemplate parse(String template) {
    GleanerException.refuseIf(
        template.isEmpty(),
        "The JSONPath template is empty. Write it as in jsonpath='{.metadata.name}'.");
    return new JsonPathTemplate(
        parts(TOKEN.matcher(template).results().map(it -> it.group()).iterator(), false));
  }

  /** Parses one expression whose braces may be left out, as in {@code --sort-by=.metadata.name}. */
  public static JsonPathTemplate parseExpression(String expression) {
    return parse(expression.startsWith("{") ? expression : "{" + expression + "}");
  }

  /** Returns the template's text for a document. Several values are separated by spaces. */
  public String render(JsonNode document) {
    return render(parts, document, document);
  }

  private static String render(List<Part> parts, JsonNode root, JsonNode current) {
    StringBuilder out = new StringBuilder();
    for (Part part : parts) {
      if (part instanceof Text text) {
        out.append(text.text());
      } else if (part instanceof Range range) {
        range
            .path()
            .select(root, current)
            .forEach(node -> out.append(render(range.body(), root, node)));
      } else if (part instanceof Values values) {
        out.append(
            values.path().select(root, current).stream()
                .map(node -> node.isTextual() ? node.textValue() : node.toString())
                .collect(Collectors.joining(" ")));
      }
    }
    return out.toString();
  }

  private static List<Part> parts(Iterator<String> tokens, boolean inRange) {
    List<Part> parts = new ArrayList<>();
    while (tokens.hasNext()) {
      String token = tokens.next();
      GleanerException.refuseIf(
          token.equals("{"),
          "The JSONPath template has a brace or a quotation mark that is never closed.");
      if (!token.startsWith("{")) {
        parts.add(new Text(token));
        continue;
      }
      String action = token.substring(1, token.length() - 1).strip();
      if (action.equals("end")) {
        GleanerException.refuseIf(
            !inRange, "The JSONPath template has an {end} without a {range}.");
        break;
      }
      if (action.startsWith("range ")) {
        parts.add(
            new Range(
                JsonPath.parse(action.substring("range ".length()).strip()), parts(tokens, true)));
      } else if (action.startsWith("\"") || action.startsWith("'")) {
        parts.add(new Text(JsonPath.unquote(action).replace("\\n", "\n").replace("\\t", "\t")));
      } else {
        parts.add(new Values(JsonPath.parse(action)));
      }
    }
    return parts;
  }
}
