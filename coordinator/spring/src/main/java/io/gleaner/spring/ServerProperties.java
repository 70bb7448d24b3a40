package io.gleaner.spring;

import io.gleaner.api.Gleaner;
import io.gleaner.api.GleanerClient;
import io.gleaner.api.JsonConversion;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.Environment;

/**
 * Reads the servers' addresses from Spring's properties. They are not bound to a bean, because
 * Actuator and the reports of failed bindings would show their passwords.
 */
final class ServerProperties {
  private static final List<String> SERVERS = List.of("gleaner.broker", "gleaner.ledger");
  private static final Pattern URI_KEY = Pattern.compile("(?i)gleaner[._](broker|ledger)");
  private static final Pattern VARIABLE = Pattern.compile("GLEANER_(BROKER|LEDGER)(_FILE)?");

  private final Environment environment;

  ServerProperties(Environment environment) {
    this.environment = environment;
  }

  /** A server's address is missing or invalid. The message contains no password. */
  static final class InvalidServerException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    InvalidServerException(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  /** Creates a client, which connects when it is first used. */
  GleanerClient connect(JsonConversion conversion) {
    List<String> missing = SERVERS.stream().filter(it -> chosenProperty(it).isEmpty()).toList();
    if (!missing.isEmpty()) {
      throw new InvalidServerException(
          String.join(" and ", missing) + (missing.size() == 1 ? " is not set." : " are not set."),
          null);
    }
    Map<String, String> variables = new HashMap<>();
    for (String server : SERVERS) {
      String property = chosenProperty(server).orElseThrow();
      if (value(property).contains("${")) {
        // The placeholder is not named, because it may be a part of a password.
        throw new InvalidServerException(
            property
                + " contains a placeholder ${...} that has no value. Set the variable or property that it names.",
            null);
      }
      variables.put(property.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_"), value(property));
    }
    try {
      return Gleaner.connect(variables, conversion);
    } catch (IllegalArgumentException e) {
      throw new InvalidServerException(withPropertyNames(String.valueOf(e.getMessage())), e);
    }
  }

  /**
   * Returns which of a server's two properties counts. Spring's order of sources decides, so that a
   * file that the environment names overrides a URI in {@code application.properties}.
   */
  private Optional<String> chosenProperty(String server) {
    for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
      for (String property : List.of(server, server + "-file")) {
        if (source.getConfigurationProperty(ConfigurationPropertyName.of(property)) != null
            && !value(property).isEmpty()) {
          return Optional.of(property);
        }
      }
    }
    return Optional.empty();
  }

  /** Unlike the environment, a binder does not quote a value whose placeholder is unknown. */
  private String value(String property) {
    return Binder.get(environment).bind(property, String.class).orElse("").strip();
  }

  private static String withPropertyNames(String message) {
    return VARIABLE
        .matcher(message)
        .replaceAll(
            it -> it.group().toLowerCase(Locale.ROOT).replaceFirst("_", ".").replace('_', '-'));
  }

  /** Returns whether a property is a server's URI, or quotes one as the command line may. */
  boolean isSecret(String key, @Nullable Object value) {
    return URI_KEY.matcher(key).matches()
        || (value instanceof String text
            && text.contains("@")
            && SERVERS.stream()
                .map(this::value)
                .anyMatch(it -> it.contains("@") && text.contains(it)));
  }
}
