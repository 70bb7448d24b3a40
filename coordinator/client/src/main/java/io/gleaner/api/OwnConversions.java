package io.gleaner.api;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;

/** The conversions with Gleaner's own Jackson 2, and the modules that the caller has. */
final class OwnConversions {
  // A later module overrides an earlier one, and one that is found again is ignored.
  private static final ObjectMapper BASE =
      JsonMapper.builder().addModule(new JavaTimeModule()).findAndAddModules().build();

  static final JsonConversion STANDARD = Jackson2Conversion.of(BASE);

  static final JsonConversion SORTED =
      new Jackson2Conversion(
          sorting(BASE)
              .registerModules(Jackson2Conversion.zones(), Jackson2Conversion.refusingJackson3()));

  /** Writes what 0.6.0 wrote, which is a {@link java.time.ZonedDateTime} with its offset alone. */
  static final JsonConversion WITHOUT_ZONES =
      new Jackson2Conversion(
          sorting(JsonMapper.builder().findAndAddModules().addModule(new JavaTimeModule()).build())
              .registerModule(Jackson2Conversion.refusingJackson3()));

  /** Reads as 0.7.0 did, which ignored unknown members and the annotations of Jackson 3. */
  static final JsonConversion OF_070 = new Jackson2Conversion(sorting(BASE));

  private OwnConversions() {}

  /** A Job resumes only with the same bytes, and the order of a map may differ between runs. */
  private static ObjectMapper sorting(ObjectMapper mapper) {
    return Jackson2Conversion.exactCopy(mapper)
        .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
        .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
  }
}
