package io.gleaner.api;

import io.gleaner.coordinator.spi.Items;
import io.gleaner.item.Bytes;
import java.io.IOException;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * Calls a {@link JsonConversion}, and words its errors. The conversion is fetched when it is first
 * needed, so a program without JSON does not wait for Jackson to load.
 */
final class Json {
  /** For a client that is given no conversion. */
  static final Json STANDARD = new Json(JsonConversion::standard);

  /** For Jobs that are started or filled. */
  static final Json SORTED = new Json(() -> OwnConversions.SORTED);

  /** For such Jobs whose input rule has no {@link io.gleaner.ledger.InputRule#zones}. */
  static final Json WITHOUT_ZONES = new Json(() -> OwnConversions.WITHOUT_ZONES);

  /** The two conversions above, of which the input rule of a Job chooses one. */
  static final Items.JsonWriters FOR_LISTS =
      new Items.JsonWriters(SORTED::write, WITHOUT_ZONES::write);

  /** For the items of Jobs that 0.7.0 has submitted. */
  static final Json OF_070 = new Json(() -> OwnConversions.OF_070);

  private final Supplier<JsonConversion> conversion;

  private Json(Supplier<JsonConversion> conversion) {
    this.conversion = conversion;
  }

  static Json of(JsonConversion conversion) {
    Objects.requireNonNull(conversion);
    return new Json(() -> conversion);
  }

  /** Throws an {@link IllegalArgumentException} if the value cannot be written as JSON. */
  Bytes write(Object value) {
    try {
      return conversion.get().write(Objects.requireNonNull(value, "An item is null."));
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "A %s cannot be written as JSON: %s"
              .formatted(value.getClass().getName(), e.getMessage()),
          e);
    }
  }

  /**
   * Throws an {@link IOException} unless the bytes are such an object. Its message has one line and
   * quotes no value, but its cause may.
   */
  <T> T read(Bytes json, Class<T> type) throws IOException {
    String problem = "cannot be read as " + type.getSimpleName() + ": ";
    T value;
    try {
      value = conversion.get().read(json, type);
    } catch (IOException e) {
      throw new IOException(problem + e.getMessage(), e.getCause());
    } catch (RuntimeException e) {
      throw new IOException(problem + "the conversion threw " + e.getClass().getName(), e);
    }
    if (value == null) {
      throw new IOException(problem + "it is null");
    }
    return value;
  }
}
