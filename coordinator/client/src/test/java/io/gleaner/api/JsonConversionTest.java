package io.gleaner.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import io.gleaner.item.Bytes;
import java.io.IOException;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TimeZone;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.json.JsonMapper;

/** The rules that every conversion follows, however lax the mapper is that it has copied. */
@SuppressWarnings("UnnecessarilyFullyQualified") // Both versions of Jackson use the same names.
class JsonConversionTest {
  private static final Json JACKSON_3 = Json.of(Jackson3Conversion.of(new JsonMapper()));

  enum Format {
    CSV
  }

  record Line(long cents, @Nullable Format format) {
    Line {
      if (cents < 0) {
        throw new IllegalArgumentException("negative: " + cents);
      }
    }

    public List<Long> getParts() {
      return List.of(cents / 100, cents % 100);
    }
  }

  record Order(List<Line> lines, Map<String, Line> gifts) {}

  @JsonIgnoreProperties(ignoreUnknown = true)
  record Tolerant(long cents) {}

  @JsonIgnoreProperties("removed")
  record Shrunk(long cents) {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
  @JsonSubTypes(@JsonSubTypes.Type(Card.class))
  interface Payment {}

  record Card(long cents) implements Payment {}

  record Unreadable(Runnable task) {}

  record Times(
      OffsetDateTime offset,
      Map<ZonedDateTime, ZonedDateTime> zoned,
      @JsonFormat(pattern = "yyyy-MM-dd HH:mm XXX") ZonedDateTime formatted) {}

  @JsonDeserialize(builder = Built.Builder.class)
  @tools.jackson.databind.annotation.JsonDeserialize(builder = Built.Builder.class)
  record Built(long cents) {
    public boolean isFree() {
      return cents == 0;
    }

    static final class Builder {
      private long cents;

      Builder withCents(long value) {
        cents = value;
        return this;
      }

      Built build() {
        return new Built(cents);
      }
    }
  }

  record Tree2(JsonNode payload) {}

  record Tree3(tools.jackson.databind.JsonNode payload) {}

  @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
  record Annotated2(long totalCents) {}

  record Annotated3(
      @tools.jackson.databind.annotation.JsonSerialize(
              using = tools.jackson.databind.ser.std.ToStringSerializer.class)
          long totalCents) {}

  static Stream<Named<Json>> conversions() {
    ObjectMapper two =
        new ObjectMapper()
            .setTimeZone(TimeZone.getTimeZone("Asia/Tokyo"))
            .setDefaultPropertyInclusion(JsonInclude.Include.NON_DEFAULT)
            .enable(SerializationFeature.INDENT_OUTPUT)
            .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
            .enable(DeserializationFeature.READ_UNKNOWN_ENUM_VALUES_AS_NULL)
            .disable(DeserializationFeature.FAIL_ON_INVALID_SUBTYPE)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    JsonMapper three =
        JsonMapper.builder()
            .defaultTimeZone(TimeZone.getTimeZone("Asia/Tokyo"))
            .changeDefaultPropertyInclusion(
                it -> it.withValueInclusion(JsonInclude.Include.NON_DEFAULT))
            .enable(tools.jackson.databind.SerializationFeature.INDENT_OUTPUT)
            .enable(tools.jackson.databind.SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
            .enable(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS)
            .enable(EnumFeature.READ_UNKNOWN_ENUM_VALUES_AS_NULL)
            .disable(tools.jackson.databind.DeserializationFeature.FAIL_ON_INVALID_SUBTYPE)
            .disable(tools.jackson.databind.DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .build();
    return Stream.of(
        Named.of("standard", Json.STANDARD),
        Named.of("Jackson 2", Json.of(Jackson2Conversion.of(two))),
        Named.of("Jackson 3", Json.of(Jackson3Conversion.of(three))));
  }

  private static Bytes text(String json) {
    return Bytes.utf8(json.replace('\'', '"'));
  }

  @ParameterizedTest
  @MethodSource("conversions")
  void whatIsWrittenOnOneLineIsReadUnchanged(Json json) throws IOException {
    ZonedDateTime time = ZonedDateTime.parse("2027-01-01T00:30+01:00[Europe/Berlin]");
    List<Object> values =
        List.of(
            new Order(List.of(new Line(0, null), new Line(1999, Format.CSV)), Map.of()),
            new Times(time.toOffsetDateTime(), Map.of(time, time), time.withFixedOffsetZone()),
            new Card(5),
            new Built(7));

    for (Object value : values) {
      Bytes written = json.write(value);
      assertThat(written.text()).doesNotContain("\n");
      assertThat(json.read(written, value.getClass())).isEqualTo(value);
    }
  }

  @ParameterizedTest
  @MethodSource("conversions")
  void aMapKeepsItsOrderExceptInJobsThatResumeByBytes(Json json) {
    Map<String, Integer> map = new LinkedHashMap<>();
    map.put("b", 1);
    map.put("a", 2);

    assertThat(json.write(map)).isEqualTo(text("{'b':1,'a':2}"));
    assertThat(Json.SORTED.write(map)).isEqualTo(text("{'a':2,'b':1}"));
  }

  @ParameterizedTest
  @MethodSource("conversions")
  void anUnknownMemberIsDroppedOnlyIfItIsNullOrTheTypeSaysSo(Json json) throws IOException {
    assertThat(json.read(text("{'redact':null,'cents':1,'note':null}"), Line.class))
        .isEqualTo(new Line(1, null));
    assertThat(json.read(text("{'cents':1,'redact':true}"), Tolerant.class).cents()).isOne();
    assertThat(json.read(text("{'removed':[1],'cents':1}"), Shrunk.class).cents()).isOne();

    for (Class<?> type : List.of(Line.class, Shrunk.class, Built.class)) {
      assertThatThrownBy(() -> json.read(text("{'redact':false,'cents':1}"), type))
          .hasMessageContaining("the member redact is unknown");
    }
  }

  @ParameterizedTest
  @MethodSource("conversions")
  void anErrorNamesTheMemberAndQuotesNoValue(Json json) {
    Map<String, String> errors =
        Map.of(
            "{'lines':[{'cents':1,'note':'secret'}]}", "the member lines[0].note is unknown",
            "{'lines':[{'cents':4711.5}]}", "the member lines[0].cents is not a valid long",
            "{'lines':[{}]}", "the member lines[0].cents is missing or null",
            "{'lines':[{'cents':null}]}", "the member lines[0].cents is missing or null",
            "{'lines':[{'cents':-4711}]}", "lines[0] is not valid (IllegalArgumentException)",
            "{'lines':[{'cents':47110000000000000000000}]}", "lines[0].cents is not",
            "{'gifts':{'secret':{'cents':1,'format':'secret'}}}", "gifts[*].format is not a valid",
            "{} 4711", "it is not",
            "secret", "it is not valid");

    errors.forEach((given, error) -> assertRefused(json, given, Order.class, error));
    assertRefused(json, "{'@type':'secret'}", Payment.class, "Payment: it is not");
    assertRefused(json, "{'task':'secret'}", Unreadable.class, "Runnable");
  }

  private static void assertRefused(Json json, String given, Class<?> type, String error) {
    assertThatIllegalArgumentException()
        .as(given)
        .isThrownBy(() -> Parameters.stored("export-1", text(given), json).as(type))
        .withMessageContaining(error)
        .withMessageNotContainingAny("secret", "4711")
        .withNoCause();
  }

  @Test
  void eachJacksonRefusesTheTypesAndAnnotationsOfTheOther() throws IOException {
    Tree2 tree2 = new Tree2(new ObjectMapper().readTree("{\"order\":1}"));
    Tree3 tree3 = new Tree3(new JsonMapper().readTree("{\"order\":1}"));

    for (Json two : List.of(Json.STANDARD, Json.SORTED)) {
      assertRefusedBothWays(two, tree3, "is a JsonNode of Jackson 3");
      assertRefusedBothWays(two, new Annotated3(1), "@JsonSerialize of Jackson 3");
    }
    assertRefusedBothWays(JACKSON_3, tree2, "is a JsonNode of Jackson 2");
    assertRefusedBothWays(JACKSON_3, new Annotated2(1), "@JsonNaming of Jackson 2");
    assertThat(Json.STANDARD.read(JACKSON_3.write(tree3), Tree2.class)).isEqualTo(tree2);
    assertThat(JACKSON_3.read(Json.STANDARD.write(tree2), Tree3.class)).isEqualTo(tree3);
  }

  private static void assertRefusedBothWays(Json json, Object value, String error) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> json.write(value))
        .withMessageContainingAll(error, "Conversion");
    assertThatThrownBy(() -> json.read(text("{'payload':{}}"), value.getClass()))
        .hasMessageContaining(error);
  }

  @Test
  void theItemsOf070AreReadAsThatReleaseDid() throws IOException {
    assertThat(Json.OF_070.read(text("{'totalCents':1,'redact':true}"), Annotated3.class))
        .isEqualTo(new Annotated3(1));
  }
}
