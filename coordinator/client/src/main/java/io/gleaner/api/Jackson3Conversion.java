package io.gleaner.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.gleaner.item.Bytes;
import java.io.IOException;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.deser.BeanDeserializerBuilder;
import tools.jackson.databind.deser.DeserializationProblemHandler;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.exc.UnrecognizedPropertyException;
import tools.jackson.databind.ext.javatime.ser.ZonedDateTimeSerializer;
import tools.jackson.databind.ext.javatime.ser.key.ZonedDateTimeKeySerializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsonFormatVisitors.JsonFormatVisitorWrapper;
import tools.jackson.databind.jsonFormatVisitors.JsonObjectFormatVisitor;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.BeanSerializerBuilder;
import tools.jackson.databind.ser.ValueSerializerModifier;

/**
 * Converts with a copy of a mapper of Jackson 3, by the rules of {@link Jackson2Conversion}. Your
 * program must bring Jackson 3 itself.
 */
public final class Jackson3Conversion implements JsonConversion {
  private final JsonMapper mapper;

  private Jackson3Conversion(JsonMapper original) {
    WrittenMembers written = new WrittenMembers(type -> writtenBy(original, type));
    mapper =
        original
            .rebuild()
            .addModule(
                new SimpleModule("gleaner")
                    .setSerializerModifier(writing())
                    .setDeserializerModifier(reading(written)))
            .changeDefaultPropertyInclusion(_ ->
                JsonInclude.Value.construct(JsonInclude.Include.ALWAYS, JsonInclude.Include.ALWAYS))
            .disable(SerializationFeature.INDENT_OUTPUT)
            .disable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
            .disable(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS)
            .disable(DateTimeFeature.WRITE_DATES_WITH_CONTEXT_TIME_ZONE)
            .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
            .disable(EnumFeature.READ_UNKNOWN_ENUM_VALUES_AS_NULL)
            .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            .disable(DeserializationFeature.FAIL_ON_IGNORED_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .enable(DeserializationFeature.FAIL_ON_INVALID_SUBTYPE)
            .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .clearProblemHandlers()
            .addHandler(skippingHarmlessMembers(written))
            .build();
  }

  /**
   * Copies a mapper.
   *
   * @param mapper is not changed
   * @return the conversion
   */
  public static JsonConversion of(JsonMapper mapper) {
    return new Jackson3Conversion(mapper);
  }

  @Override
  public Bytes write(Object value) throws IOException {
    try {
      return Bytes.utf8(mapper.writeValueAsString(value));
    } catch (JacksonException e) {
      throw new IOException(e.getOriginalMessage(), e);
    }
  }

  @Override
  public <T> @Nullable T read(Bytes json, Class<T> type) throws IOException {
    try {
      return mapper.readValue(json.array(), type);
    } catch (JacksonException e) {
      throw new IOException(describe(e), e);
    }
  }

  private static String describe(JacksonException error) {
    Misfit misfit = new Misfit();
    error.getPath().forEach(it -> misfit.enter(it.from(), it.getPropertyName(), it.getIndex()));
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
          ValueDeserializer<?> deserializer,
          Object beanOrClass,
          String name) {
        boolean harmless =
            json.hasToken(JsonToken.VALUE_NULL) || written.contains(beanOrClass, name);
        if (harmless) {
          json.skipChildren();
        }
        return harmless;
      }
    };
  }

  private static Set<String> writtenBy(JsonMapper mapper, Class<?> type) {
    Set<String> names = new HashSet<>();
    mapper.acceptJsonFormatVisitor(
        type,
        new JsonFormatVisitorWrapper.Base() {
          @Override
          public JsonObjectFormatVisitor expectObjectFormat(JavaType object) {
            return new JsonObjectFormatVisitor.Base(getContext()) {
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
        });
    return names;
  }

  /** Refuses what only Jackson 2 understands and missing primitives, and records the builders. */
  private static ValueDeserializerModifier reading(WrittenMembers written) {
    return new ValueDeserializerModifier() {
      private static final long serialVersionUID = 1L;

      @Override
      public BeanDeserializerBuilder updateBuilder(
          DeserializationConfig config,
          BeanDescription.Supplier bean,
          BeanDeserializerBuilder plan) {
        JacksonVersion.THREE.requireUnderstood(bean.getBeanClass());
        if (plan.getBuildMethod() != null) {
          written.addBuilder(bean.getBeanClass(), plan.getBuildMethod().getRawReturnType());
        }
        return plan;
      }

      @Override
      public ValueDeserializer<?> modifyDeserializer(
          DeserializationConfig config, BeanDescription.Supplier bean, ValueDeserializer<?> found) {
        return bean.getBeanClass().isPrimitive() ? new RequiredPrimitive(found) : found;
      }
    };
  }

  /** Treats a missing argument like null. Newer releases of Jackson 3 would make it 0 or false. */
  private static final class RequiredPrimitive extends DelegatingDeserializer {
    RequiredPrimitive(ValueDeserializer<?> primitive) {
      super(primitive);
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> primitive) {
      return new RequiredPrimitive(primitive);
    }

    @Override
    public Object getAbsentValue(DeserializationContext context) {
      return getNullValue(context);
    }
  }

  /** Refuses what only Jackson 2 understands, and writes zones as {@link Jackson2Conversion}. */
  private static ValueSerializerModifier writing() {
    return new ValueSerializerModifier() {
      private static final long serialVersionUID = 1L;

      @Override
      public BeanSerializerBuilder updateBuilder(
          SerializationConfig config, BeanDescription.Supplier bean, BeanSerializerBuilder plan) {
        JacksonVersion.THREE.requireUnderstood(bean.getBeanClass());
        return plan;
      }

      @Override
      public ValueSerializer<?> modifySerializer(
          SerializationConfig config, BeanDescription.Supplier bean, ValueSerializer<?> found) {
        return found.equals(ZonedDateTimeSerializer.INSTANCE)
            ? new ZonedDateTimeSerializer(DateTimeFormatter.ISO_ZONED_DATE_TIME)
            : found;
      }

      @Override
      public ValueSerializer<?> modifyKeySerializer(
          SerializationConfig config,
          JavaType type,
          BeanDescription.Supplier bean,
          ValueSerializer<?> found) {
        return found instanceof ZonedDateTimeKeySerializer ? new ZonedKey() : found;
      }
    };
  }

  private static final class ZonedKey extends ValueSerializer<ZonedDateTime> {
    @Override
    public void serialize(ZonedDateTime key, JsonGenerator json, SerializationContext context) {
      json.writeName(DateTimeFormatter.ISO_ZONED_DATE_TIME.format(key));
    }
  }
}
