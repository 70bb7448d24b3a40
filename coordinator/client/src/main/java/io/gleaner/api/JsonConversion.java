package io.gleaner.api;

import io.gleaner.item.Bytes;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Converts the JSON items and the parameters of a {@link GleanerClient}'s Jobs. {@link
 * Jackson2Conversion} and {@link Jackson3Conversion} make one from your own mapper. It must be
 * thread-safe, and every replica must be able to read what the others write.
 */
public interface JsonConversion {
  /**
   * Returns the conversion of a client that is given none. It uses Jackson 2 with the modules on
   * the class path, and follows the rules of {@link Jackson2Conversion}.
   *
   * @return a shared instance
   */
  static JsonConversion standard() {
    return OwnConversions.STANDARD;
  }

  /**
   * Writes a value.
   *
   * @param value an item, or the parameters of a Job
   * @return one line of JSON in UTF-8
   * @throws IOException if the value cannot be written
   */
  Bytes write(Object value) throws IOException;

  /**
   * Reads a value. It should fail rather than drop a part of the JSON, so that an older replica
   * leaves the item to a newer one.
   *
   * @param <T> the type of the value
   * @param json what {@link #write} has returned, perhaps on another replica
   * @param type the class of the value
   * @return a new object, or null for JSON's {@code null}
   * @throws IOException if the JSON does not fit the type. The message is logged and stored, so it
   *     must not quote a value. The cause may, and is dropped if the JSON is a Job's parameters
   */
  <T> @Nullable T read(Bytes json, Class<T> type) throws IOException;
}
