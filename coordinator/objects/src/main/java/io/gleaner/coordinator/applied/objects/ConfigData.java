package io.gleaner.coordinator.applied.objects;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Reads the entries of a ConfigMap or a Secret. */
public final class ConfigData {
  private ConfigData() {}

  /**
   * Returns the entries under {@code data}, sorted by key and decoded. These are the entries that
   * can become environment variables.
   */
  public static Map<String, byte[]> data(StoredObject object) {
    return entries(object.manifest().path("data"), object.key().kind() == Kind.SECRET);
  }

  /** Returns the entries under a ConfigMap's {@code binaryData}, sorted by key and decoded. */
  public static Map<String, byte[]> binaryData(StoredObject object) {
    return entries(object.manifest().path("binaryData"), true);
  }

  /**
   * Decodes base64. Like the API server, it ignores line breaks.
   *
   * @throws IllegalArgumentException if the text is not padded base64
   */
  public static byte[] decode(String base64) {
    String joined = base64.replace("\n", "").replace("\r", "");
    // Java's decoder accepts missing padding, so it would mistake many plain passwords for base64.
    if (joined.length() % 4 != 0) {
      throw new IllegalArgumentException("The length of base64 is a multiple of 4.");
    }
    return Base64.getDecoder().decode(joined);
  }

  /** Returns the bytes as text, or empty if they are not UTF-8. */
  public static Optional<String> text(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.UTF_8);
    return Optional.of(text)
        .filter(it -> Arrays.equals(it.getBytes(StandardCharsets.UTF_8), bytes));
  }

  private static Map<String, byte[]> entries(JsonNode fields, boolean encoded) {
    Map<String, byte[]> entries = new TreeMap<>();
    for (Map.Entry<String, JsonNode> field : fields.properties()) {
      String value = field.getValue().asText();
      entries.put(field.getKey(), encoded ? decode(value) : value.getBytes(StandardCharsets.UTF_8));
    }
    return entries;
  }
}
