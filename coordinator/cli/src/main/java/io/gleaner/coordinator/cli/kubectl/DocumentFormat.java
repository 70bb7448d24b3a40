package io.gleaner.coordinator.cli.kubectl;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.coordinator.applied.client.JsonPathTemplate;
import io.gleaner.coordinator.applied.manifest.YamlDocuments;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The values of {@code -o} that print whole objects: json, yaml and jsonpath=TEMPLATE. */
record DocumentFormat(Function<JsonNode, String> printer) {
  private static final String JSONPATH = "jsonpath=";

  /** Returns empty if the value is none of these formats. */
  static Optional<DocumentFormat> parse(String format) {
    if (format.startsWith(JSONPATH)) {
      return Optional.of(
          new DocumentFormat(JsonPathTemplate.parse(format.substring(JSONPATH.length()))::render));
    }
    return switch (format) {
      case "json" -> Optional.of(new DocumentFormat(json -> json.toPrettyString() + "\n"));
      case "yaml" -> Optional.of(new DocumentFormat(YamlDocuments::write));
      default -> Optional.empty();
    };
  }

  /** Returns the text of a single object, or else that of a {@code List} of the objects. */
  String text(List<ObjectNode> objects, boolean single) {
    if (single && objects.size() == 1) {
      return printer.apply(objects.get(0));
    }
    ObjectNode list = JsonNodeFactory.instance.objectNode();
    list.put("apiVersion", "v1").put("kind", "List");
    list.putArray("items").addAll(objects);
    list.putObject("metadata").put("resourceVersion", "");
    return printer.apply(list);
  }
}
