package io.gleaner.coordinator.submitted;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gleaner.item.Bytes;
import io.gleaner.jvm.Sha256;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * Identifies a list whatever its order, by the sum of the digests of its items. JSON counts as a
 * tree, in which the order of members and the notation of numbers do not matter. A member that is
 * null counts as absent, so a replica that knows a further nullable field submits the same list.
 *
 * <p>The ledger stores fingerprints, so their computation must not change. Not thread-safe.
 */
final class ListFingerprint {
  private static final JsonMapper TREES =
      JsonMapper.builder().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS).build();

  private final boolean isJson;
  private final MessageDigest digest;
  private long high;
  private long low;

  ListFingerprint(boolean isJson) {
    this.isJson = isJson;
    digest = Sha256.newDigest();
  }

  static String of(List<Bytes> items, boolean isJson) {
    ListFingerprint fingerprint = new ListFingerprint(isJson);
    items.forEach(fingerprint::add);
    return fingerprint.text();
  }

  void add(Bytes item) {
    if (isJson) {
      try {
        update(TREES.readTree(item.array()));
      } catch (IOException e) {
        throw new UncheckedIOException("the JSON that was just written cannot be read", e);
      }
    } else {
      digest.update(item.array());
    }
    ByteBuffer bytes = ByteBuffer.wrap(digest.digest());
    high += bytes.getLong();
    low += bytes.getLong();
  }

  String text() {
    return HexFormat.of().toHexDigits(high) + HexFormat.of().toHexDigits(low);
  }

  private void update(JsonNode node) {
    if (node.isObject()) {
      update('{', "");
      node.properties().stream()
          .filter(member -> !member.getValue().isNull())
          .sorted(Map.Entry.comparingByKey())
          .forEach(member -> {
            update(':', member.getKey());
            update(member.getValue());
          });
      update('}', "");
    } else if (node.isArray()) {
      update('[', "");
      node.forEach(this::update);
      update(']', "");
    } else if (node.isNumber()) {
      update('#', node.decimalValue().stripTrailingZeros().toString());
    } else {
      update(node.isTextual() ? '"' : '!', node.asText());
    }
  }

  /** No UTF-8 has the byte 0xFF, so it can end a text. */
  private void update(char kind, String text) {
    digest.update((byte) kind);
    digest.update(text.getBytes(StandardCharsets.UTF_8));
    digest.update((byte) 0xFF);
  }
}
