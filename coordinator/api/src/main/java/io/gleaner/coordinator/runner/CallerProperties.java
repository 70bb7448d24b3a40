package io.gleaner.coordinator.runner;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TimeZone;

/**
 * Hands a time zone or locale that the program has chosen on to its handlers' JVMs. One that merely
 * comes from the operating system is left to each worker's own host.
 */
final class CallerProperties {
  private static final List<String> LOCALE_PARTS =
      List.of("language", "script", "country", "variant");

  private CallerProperties() {}

  /** Returns the Java options that repeat this JVM's choices. */
  static List<String> javaOptions() {
    List<String> given = ManagementFactory.getRuntimeMXBean().getInputArguments();
    List<String> options = new ArrayList<>();
    // The JVM stores the zone that it finds in the property, and setDefault leaves that alone.
    String zone = TimeZone.getDefault().getID();
    if (isGiven("user.timezone", given)
        || !zone.equals(System.getProperty("user.timezone"))
        || zoneOfSystem().filter(it -> !it.hasSameRules(TimeZone.getDefault())).isPresent()) {
      options.add("-Duser.timezone=" + zone);
    }
    Locale locale = Locale.getDefault();
    Locale format = Locale.getDefault(Locale.Category.FORMAT);
    if (LOCALE_PARTS.stream().anyMatch(part -> isGiven("user." + part, given))
        || !isInitial(locale, "")
        || !isInitial(format, ".format")) {
      addLocale(locale, "", options);
      addLocale(format, ".format", options);
    }
    return options;
  }

  /** Returns the operating system's zone. Only it shows that the program has set the property. */
  private static Optional<TimeZone> zoneOfSystem() {
    String name = System.getenv().getOrDefault("TZ", "");
    try {
      if (name.isEmpty()) {
        Path file = Path.of("/etc/localtime");
        name = Files.exists(file) ? file.toRealPath().toString() : "UTC";
      }
    } catch (IOException e) {
      return Optional.empty();
    }
    String id = name.replaceFirst("^:|.*/zoneinfo[^/]*/(posix/)?", "");
    return Optional.of(TimeZone.getTimeZone(id)).filter(zone -> zone.getID().equals(id));
  }

  private static boolean isGiven(String property, List<String> options) {
    return options.stream().anyMatch(option -> option.startsWith("-D" + property));
  }

  /** Returns whether a locale is the one that the system properties describe. */
  private static boolean isInitial(Locale locale, String category) {
    return locale.getLanguage().equals(property("language", category))
        && locale.getCountry().equals(property("country", category));
  }

  private static String property(String part, String category) {
    return System.getProperty("user." + part + category, System.getProperty("user." + part, ""));
  }

  private static void addLocale(Locale locale, String category, List<String> options) {
    List<String> values =
        List.of(locale.getLanguage(), locale.getScript(), locale.getCountry(), locale.getVariant());
    for (int i = 0; i < values.size(); i++) {
      options.add("-Duser.%s%s=%s".formatted(LOCALE_PARTS.get(i), category, values.get(i)));
    }
  }
}
