package io.gleaner.coordinator.applied.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.gleaner.failure.GleanerException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One expression of kubectl's JSONPath dialect, such as {@code .items[*].metadata.name}. It has
 * fields, wildcards, recursive descent, indexes, slices, and filters with one comparison.
 */
final class JsonPath {
  private static final String QUOTED = "'[^']*'|\"[^\"]*\"";
  private static final Pattern FIELD = Pattern.compile("\\.?((?:\\\\.|[-\\w/])++)");
  private static final Pattern QUOTED_FIELD = Pattern.compile("\\[(" + QUOTED + ")]");
  private static final Pattern WILDCARD = Pattern.compile("\\.?\\*|\\[\\*]");
  private static final Pattern DESCENT = Pattern.compile("\\.\\.");
  private static final Pattern INDEX = Pattern.compile("\\[(-?\\d{1,9})]");
  private static final Pattern SLICE = Pattern.compile("\\[(-?\\d{1,9})?:(-?\\d{1,9})?]");
  private static final Pattern FILTER =
      Pattern.compile(
          "\\[\\?\\(\\s*(@[^=!<>()\\s]*)\\s*(?:([=!<>]=|[<>])\\s*("
              + QUOTED
              + "|-?\\d+(?:\\.\\d+)?|true|false)\\s*)?\\)]");
  private static final Pattern CURRENT = Pattern.compile("\\.(?=\\[|$)");

  private final String text;
  private final List<Function<JsonNode, Stream<JsonNode>>> steps = new ArrayList<>();
  private int position;

  private JsonPath(String text) {
    this.text = text;
  }

  /** Parses an expression. Throws a configuration error if it is invalid. */
  static JsonPath parse(String text) {
    JsonPath path = new JsonPath(text);
    path.position = text.startsWith("$") || text.startsWith("@") ? 1 : 0;
    while (path.position < text.length()) {
      path.steps.add(path.nextStep());
    }
    return path;
  }

  /** Returns the selected values. A missing field selects nothing; a missing index is an error. */
  List<JsonNode> select(JsonNode root, JsonNode current) {
    List<JsonNode> nodes = List.of(text.startsWith("$") ? root : current);
    for (Function<JsonNode, Stream<JsonNode>> step : steps) {
      nodes = nodes.stream().flatMap(step).toList();
    }
    return nodes;
  }

  private Function<JsonNode, Stream<JsonNode>> nextStep() {
    return step(DESCENT, found -> JsonPath::descendants)
        .or(() -> step(WILDCARD, found -> JsonNode::valueStream))
        .or(() -> step(FIELD, found -> field(found.group(1))))
        .or(() -> step(QUOTED_FIELD, found -> field(unquote(found.group(1)))))
        .or(() -> step(INDEX, found -> index(Integer.parseInt(found.group(1)))))
        .or(() -> step(SLICE, found -> slice(found.group(1), found.group(2))))
        .or(() -> step(FILTER, JsonPath::filter))
        .or(() -> step(CURRENT, found -> Stream::of))
        .orElseThrow(() ->
            GleanerException.configuration(
                "Invalid or unsupported JSONPath {%s} at '%s'."
                    .formatted(text, text.substring(position))));
  }

  private Optional<Function<JsonNode, Stream<JsonNode>>> step(
      Pattern pattern, Function<MatchResult, Function<JsonNode, Stream<JsonNode>>> factory) {
    Matcher matcher = pattern.matcher(text).region(position, text.length());
    if (!matcher.lookingAt()) {
      return Optional.empty();
    }
    position = matcher.end();
    return Optional.of(factory.apply(matcher.toMatchResult()));
  }

  private static Stream<JsonNode> descendants(JsonNode node) {
    return Stream.concat(Stream.of(node), node.valueStream().flatMap(JsonPath::descendants));
  }

  private static Function<JsonNode, Stream<JsonNode>> field(String escaped) {
    String name = escaped.replace("\\", "");
    return node -> Stream.ofNullable(node.get(name));
  }

  private Function<JsonNode, Stream<JsonNode>> index(int index) {
    return node -> {
      JsonNode element = node.get(index < 0 ? node.size() + index : index);
      if (element == null) {
        throw GleanerException.permanent(
            "JSONPath {%s}: index %s is out of bounds, because the list has %s entries."
                .formatted(text, index, node.size()));
      }
      return Stream.of(element);
    };
  }

  private static Function<JsonNode, Stream<JsonNode>> slice(
      @Nullable String from, @Nullable String to) {
    return node ->
        node.valueStream().limit(bound(to, node.size(), node)).skip(bound(from, 0, node));
  }

  private static int bound(@Nullable String text, int fallback, JsonNode list) {
    int index = text == null ? fallback : Integer.parseInt(text);
    return index < 0 ? Math.max(0, list.size() + index) : index;
  }

  private static Function<JsonNode, Stream<JsonNode>> filter(MatchResult found) {
    JsonPath left = parse(found.group(1));
    String operator = found.group(2);
    Predicate<JsonNode> test =
        value -> operator == null || compare(value, operator, found.group(3));
    return node ->
        node.valueStream().filter(element -> left.select(element, element).stream().anyMatch(test));
  }

  private static boolean compare(JsonNode value, String operator, String literal) {
    int order =
        value.isNumber() && literal.matches("[-\\d.]+")
            ? value.decimalValue().compareTo(new BigDecimal(literal))
            : value.asText().compareTo(unquote(literal));
    return switch (operator) {
      case "==" -> order == 0;
      case "!=" -> order != 0;
      case "<" -> order < 0;
      case "<=" -> order <= 0;
      case ">" -> order > 0;
      default -> order >= 0;
    };
  }

  /** Removes the quotation marks around a literal, if it has any. */
  static String unquote(String literal) {
    return literal.matches(QUOTED) ? literal.substring(1, literal.length() - 1) : literal;
  }
}
