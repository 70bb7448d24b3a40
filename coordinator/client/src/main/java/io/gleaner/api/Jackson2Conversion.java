package io.gleaner.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBuilder;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.DeserializationProblemHandler;
import com.fasterxml.jackson.databind.exc.InvalidDefinitionException;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.jsonFormatVisitors.JsonFormatVisitorWrapper;
import com.fasterxml.jackson.databind.jsonFormatVisitors.JsonObjectFormatVisitor;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanSerializerBuilder;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import com.fasterxml.jackson.datatype.jsr310.ser.ZonedDateTimeSerializer;
import com.fasterxml.jackson.datatype.jsr310.ser.key.ZonedDateTimeKeySerializer;
import io.gleaner.item.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Converts with a copy of a mapper of Jackson 2. The copy keeps the mapper's modules, mix-ins and
 * names, and differs from it so that no value is lost on the way:
 *
 * <ul>
 *   <li>It writes one line with every member, keeps the order of maps, and writes times as texts
 *       with their offset and zone.
 *   <li>It refuses a fraction for a whole number, a null for a primitive, and an unknown constant
 *       or subtype.
 *   <li>It refuses a member that the type neither reads nor writes, unless the member is null or
 *       the type's {@code @JsonIgnoreProperties} covers it.
 *   <li>It refuses the types and annotations of the other version of Jackson.
 * </ul>
 */
public final class Jackson2Conversion implements JsonConversion {
  private final ObjectMapper mapper;

  Jackson2Conversion(ObjectMapper mapper) {
    this.mapper = mapper;
  }

  /**
   * Copies a mapper.
   *
   * @param mapper is not changed
   * @return the conversion
   * @throws IllegalArgumentException if the mapper is for another format than JSON
   */
  public static JsonConversion of(ObjectMapper mapper) {
    if (!Objects.equals(mapper.getFactory().getFormatName(), JsonFactory.FORMAT_NAME_JSON)) {
      throw new IllegalArgumentException(
          "The mapper writes %s instead of JSON.".formatted(mapper.getFactory().getFormatName()));
    }
    ObjectMapper copy = exactCopy(mapper);
    WrittenMembers written = new WrittenMembers(type -> writtenBy(copy, type));
    return new Jackson2Conversion(
        copy.registerModules(new JavaTimeModule(), zones(), refusingJackson3(), beans(written))
            .setDefaultPropertyInclusion(JsonInclude.Include.ALWAYS)
            .disable(SerializationFeature.INDENT_OUTPUT)
            .disable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
            .disable(SerializationFeature.WRITE_DATES_WITH_CONTEXT_TIME_ZONE)
            .disable(DeserializationFeature.READ_UNKNOWN_ENUM_VALUES_AS_NULL)
            .disable(DeserializationFeature.FAIL_ON_IGNORED_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_INVALID_SUBTYPE)
            .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .clearProblemHandlers()
            .addHandler(skippingHarmlessMembers(written)));
  }

  /** Returns a copy that changes no number and no time when it reads. */
  static ObjectMapper exactCopy(ObjectMapper mapper) {
    return mapper
        .copy()
        .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
        .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
        // A missing number must not become 0, nor 19.99 become 19.
        .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
        .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
        .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS);
  }

  @Override
  public Bytes write(Object value) throws IOException {
    try {
      return Bytes.utf8(mapper.writeValueAsString(value));
    } catch (JsonProcessingException e) {
      throw new IOException(e.getOriginalMessage(), e);
    }
  }

  @Override
  public <T> @Nullable T read(Bytes json, Class<T> type) throws IOException {
    try {
      return mapper.readValue(json.array(), type);
    } catch (IOException e) {
      throw new IOException(describe(e), e);
    }
  }

  private static String describe(IOException error) {
    Misfit misfit = new Misfit();
    if (error instanceof JsonMappingException located) {
      located.getPath().forEach(it -> misfit.enter(it.getFrom(), it.getFieldName(), it.getIndex()));
    }
    return switch (error) {
      case UnrecognizedPropertyException _ -> misfit.unknown();
      case MismatchedInputException e -> misfit.mismatch(e.getTargetType(), e.getOriginalMessage());
      case InvalidDefinitionException e -> Misfit.unusableType(e.getOriginalMessage());
      default -> misfit.rejected(error);
    };
  }

  private static DeserializationProblemHandler skippingHarmlessMembers(WrittenMembers written) {
    return new DeserializationProblemHandler() {
      @Override
      public boolean handleUnknownProperty(
          DeserializationContext context,
          JsonParser json,
          JsonDeserializer<?> deserializer,
          Object beanOrClass,
          String name)
          throws IOException {
        boolean harmless =
            json.hasToken(JsonToken.VALUE_NULL) || written.contains(beanOrClass, name);
        if (harmless) {
          json.skipChildren();
        }
        return harmless;
      }
    };
  }

  private static Set<String> writtenBy(ObjectMapper mapper, Class<?> type) {
    Set<String> names = new HashSet<>();
    JsonFormatVisitorWrapper visitor =
        new JsonFormatVisitorWrapper.Base() {
          @Override
          public JsonObjectFormatVisitor expectObjectFormat(JavaType object) {
            return new JsonObjectFormatVisitor.Base(getProvider()) {
              @Override
              public void property(BeanProperty member) {
                names.add(member.getName());
              }

              @Override
              public void optionalProperty(BeanProperty member) {
                property(member);
              }
            };
          }
        };
    try {
      mapper.acceptJsonFormatVisitor(type, visitor);
    } catch (JsonMappingException e) {
      throw new UncheckedIOException(e);
    }
    return names;
  }

  /**
   * Records the builders, and keeps Jackson from filling the collections that a record computes.
   */
  private static SimpleModule beans(WrittenMembers written) {
    return new SimpleModule("gleaner-beans")
        .setDeserializerModifier(
            new BeanDeserializerModifier() {
              private static final long serialVersionUID = 1L;

              @Override
              public List<BeanPropertyDefinition> updateProperties(
                  DeserializationConfig config,
                  BeanDescription bean,
                  List<BeanPropertyDefinition> members) {
                return members.stream()
                    .filter(it -> it.couldDeserialize() || !bean.getBeanClass().isRecord())
                    .collect(Collectors.toCollection(ArrayList::new));
              }

              @Override
              public BeanDeserializerBuilder updateBuilder(
                  DeserializationConfig config,
                  BeanDescription bean,
                  BeanDeserializerBuilder plan) {
                if (plan.getBuildMethod() != null) {
                  written.addBuilder(bean.getBeanClass(), plan.getBuildMethod().getRawReturnType());
                }
                return plan;
              }
            });
  }

  /** Checks the classes that are treated as beans, and so none that a module converts. */
  static SimpleModule refusingJackson3() {
    return new SimpleModule("gleaner-versions")
        .setSerializerModifier(
            new BeanSerializerModifier() {
              private static final long serialVersionUID = 1L;

              @Override
              public BeanSerializerBuilder updateBuilder(
                  SerializationConfig config, BeanDescription bean, BeanSerializerBuilder plan) {
                JacksonVersion.TWO.requireUnderstood(bean.getBeanClass());
                return plan;
              }
            })
        .setDeserializerModifier(
            new BeanDeserializerModifier() {
              private static final long serialVersionUID = 1L;

              @Override
              public BeanDeserializerBuilder updateBuilder(
                  DeserializationConfig config,
                  BeanDescription bean,
                  BeanDeserializerBuilder plan) {
                JacksonVersion.TWO.requireUnderstood(bean.getBeanClass());
                return plan;
              }
            });
  }

  /**
   * Writes the zone of a time, unless the caller has a serializer for it. Jackson's feature
   * WRITE_DATES_WITH_ZONE_ID would override the pattern of a field's annotation.
   */
  static SimpleModule zones() {
    return new SimpleModule("gleaner-zones")
        .setSerializerModifier(
            new BeanSerializerModifier() {
              private static final long serialVersionUID = 1L;

              @Override
              public JsonSerializer<?> modifySerializer(
                  SerializationConfig config, BeanDescription bean, JsonSerializer<?> found) {
                return found.equals(ZonedDateTimeSerializer.INSTANCE)
                    ? new ZonedDateTimeSerializer(DateTimeFormatter.ISO_ZONED_DATE_TIME)
                    : found;
              }

              @Override
              public JsonSerializer<?> modifyKeySerializer(
                  SerializationConfig config,
                  JavaType type,
                  BeanDescription bean,
                  JsonSerializer<?> found) {
                return found instanceof ZonedDateTimeKeySerializer ? new ZonedKey() : found;
              }
            });
  }

  private static final class ZonedKey extends JsonSerializer<ZonedDateTime> {
    @Override
    public void serialize(ZonedDateTime key, JsonGenerator json, SerializerProvider provider)
        throws IOException {
      json.writeFieldName(DateTimeFormatter.ISO_ZONED_DATE_TIME.format(key));
    }
  }
}
