package io.gleaner.spring;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gleaner.api.Jackson2Conversion;
import io.gleaner.api.Jackson3Conversion;
import io.gleaner.api.JsonConversion;
import io.gleaner.item.Bytes;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;
import tools.jackson.databind.json.JsonMapper;

/**
 * Converts with a copy of the service's mapper. It looks for that bean when it is first used,
 * because one of the mapper's modules may depend on a bean that needs the client.
 */
final class ServiceConversion implements JsonConversion {
  private final Supplier<JsonConversion> copy;

  ServiceConversion(ApplicationContext context) {
    copy = SingletonSupplier.of(() -> choose(context))::obtain;
  }

  private static JsonConversion choose(ApplicationContext context) {
    String preferred =
        context.getEnvironment().getProperty("spring.http.converters.preferred-json-mapper", "");
    boolean triesJackson3 =
        !preferred.equalsIgnoreCase("jackson2")
            && ClassUtils.isPresent(
                "tools.jackson.databind.json.JsonMapper", ServiceConversion.class.getClassLoader());
    Optional<JsonConversion> jackson3 = triesJackson3 ? Jackson3.find(context) : Optional.empty();
    return jackson3.or(() -> findJackson2(context)).orElseGet(JsonConversion::standard);
  }

  private static Optional<JsonConversion> findJackson2(ApplicationContext context) {
    return Optional.ofNullable(context.getBeanProvider(ObjectMapper.class).getIfUnique())
        .filter(it -> Objects.equals(it.getFactory().getFormatName(), JsonFactory.FORMAT_NAME_JSON))
        .map(Jackson2Conversion::of);
  }

  /** Is loaded only if the service has Jackson 3. */
  private static final class Jackson3 {
    private Jackson3() {}

    static Optional<JsonConversion> find(ApplicationContext context) {
      return Optional.ofNullable(context.getBeanProvider(JsonMapper.class).getIfUnique())
          .map(Jackson3Conversion::of);
    }
  }

  @Override
  public Bytes write(Object value) throws IOException {
    return copy.get().write(value);
  }

  @Override
  public <T> @Nullable T read(Bytes json, Class<T> type) throws IOException {
    return copy.get().read(json, type);
  }
}
