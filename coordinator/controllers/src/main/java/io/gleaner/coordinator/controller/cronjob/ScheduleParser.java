package io.gleaner.coordinator.controller.cronjob;

import static io.gleaner.coordinator.controller.job.spec.ValidationError.quoted;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneRulesProvider;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses a cron schedule like {@code ParseStandard} of the Go library robfig/cron v3. Error
 * messages match those of that library and of Go's standard library.
 */
final class ScheduleParser {
  private static final String EVERY = "@every ";
  private static final Map<String, String> MACROS =
      Map.of(
          "@yearly", "0 0 1 1 *",
          "@annually", "0 0 1 1 *",
          "@monthly", "0 0 1 * *",
          "@weekly", "0 0 * * 0",
          "@daily", "0 0 * * *",
          "@midnight", "0 0 * * *",
          "@hourly", "0 * * * *");
  private static final Map<String, Long> NANOSECONDS =
      Map.of(
          "ns", 1L,
          "us", 1_000L,
          "\u00b5s", 1_000L,
          "\u03bcs", 1_000L,
          "ms", 1_000_000L,
          "s", 1_000_000_000L,
          "m", 60_000_000_000L,
          "h", 3_600_000_000_000L);

  /**
   * Zone names that are in the IANA database but that the JDK omits, or that an older JDK does not
   * know yet.
   */
  private static final Map<String, ZoneId> ZONES_MISSING_FROM_JDK =
      Map.of(
          "", ZoneOffset.UTC,
          "EST", ZoneOffset.ofHours(-5),
          "MST", ZoneOffset.ofHours(-7),
          "HST", ZoneOffset.ofHours(-10),
          "ROC", ZoneId.of("Asia/Taipei"),
          "GMT+0", ZoneOffset.UTC,
          "GMT-0", ZoneOffset.UTC,
          "Factory", ZoneOffset.UTC,
          "America/Coyhaique", ZoneOffset.ofHours(-3));

  /** Matches white space as defined by Go's {@code unicode.IsSpace}. */
  private static final Pattern BLANKS = Pattern.compile("\\p{IsWhite_Space}+");

  private static final Pattern OUTER_BLANKS =
      Pattern.compile("\\A\\p{IsWhite_Space}+|\\p{IsWhite_Space}+\\z");

  /**
   * Matches one component of a duration, such as {@code 30m}. Both the number and the unit may be
   * empty.
   */
  private static final Pattern DURATION_COMPONENT = Pattern.compile("([0-9.]*)([^0-9.]*)");

  /**
   * The range of one cron field. {@code names} lists the names of its values, separated by spaces
   * and starting with the lowest value.
   */
  private record Field(int lowest, int highest, String names) {}

  private static final List<Field> FIELDS =
      List.of(
          new Field(0, 59, ""),
          new Field(0, 23, ""),
          new Field(1, 31, ""),
          new Field(1, 12, "jan feb mar apr may jun jul aug sep oct nov dec"),
          new Field(0, 6, "sun mon tue wed thu fri sat"));

  /**
   * Parses a schedule that consists of five fields or a macro. An optional prefix {@code TZ=name}
   * or {@code CRON_TZ=name} overrides {@code zone}.
   *
   * @throws IllegalArgumentException with the API server's message for the first error
   */
  static Schedule parse(String text, ZoneId zone) {
    must(!text.isEmpty(), "empty spec string");
    if (!text.startsWith("TZ=") && !text.startsWith("CRON_TZ=")) {
      return withoutZone(text, zone);
    }
    int blank = text.indexOf(' ');
    // robfig/cron panics on this input, and the API server turns the panic into an error.
    must(blank >= 0, "time zone without a schedule: " + text);
    String name = text.substring(text.indexOf('=') + 1, blank);
    Optional<ZoneId> named = zone(name, zone);
    must(named.isPresent(), "provided bad location " + name + ": " + unknownZone(name));
    return withoutZone(trim(text.substring(blank)), named.orElse(zone));
  }

  /**
   * Looks up a time zone in the IANA database, like Go's {@code time.LoadLocation}. The name
   * "Local" yields {@code local}, and an unknown name yields an empty result.
   */
  static Optional<ZoneId> zone(String name, ZoneId local) {
    if (name.equals("Local")) {
      return Optional.of(local);
    }
    // ZoneId.of alone would also accept offsets and Java-specific names, which Go rejects.
    boolean known =
        !name.startsWith("SystemV/") && ZoneRulesProvider.getAvailableZoneIds().contains(name);
    return known
        ? Optional.of(ZoneId.of(name))
        : Optional.ofNullable(ZONES_MISSING_FROM_JDK.get(name));
  }

  /** Returns Go's error message for an unknown time zone name. */
  static String unknownZone(String name) {
    boolean outside = name.contains("..") || name.startsWith("/") || name.startsWith("\\");
    return outside ? "time: invalid location name" : "unknown time zone " + name;
  }

  private static void must(boolean holds, String message) {
    if (!holds) {
      throw new IllegalArgumentException(message);
    }
  }

  /** Removes leading and trailing white space, like Go's {@code strings.TrimSpace}. */
  static String trim(String text) {
    return OUTER_BLANKS.matcher(text).replaceAll("");
  }

  private static Schedule withoutZone(String text, ZoneId zone) {
    if (text.startsWith(EVERY)) {
      Duration delay = duration(text, text.substring(EVERY.length()));
      long seconds = Math.max(1, delay.toSeconds());
      return after -> Optional.of(after.truncatedTo(ChronoUnit.SECONDS).plusSeconds(seconds));
    }
    must(!text.startsWith("@") || MACROS.containsKey(text), "unrecognized descriptor: " + text);
    String all = MACROS.getOrDefault(text, text);
    List<String> fields = BLANKS.splitAsStream(all).filter(it -> !it.isEmpty()).toList();
    must(
        fields.size() == FIELDS.size(),
        "expected exactly %s fields, found %s: [%s]"
            .formatted(FIELDS.size(), fields.size(), String.join(" ", fields)));
    long[] values = new long[FIELDS.size()];
    Arrays.setAll(values, i -> field(fields.get(i), FIELDS.get(i)));
    return new WallClockSchedule(values[0], values[1], values[2], values[3], values[4], zone);
  }

  /**
   * Parses one cron field into a bit set of its values. A field is a comma-separated list of stars,
   * values and ranges, each with an optional step.
   */
  private static long field(String text, Field field) {
    // Empty list elements are skipped, so a field that has only commas is accepted but never
    // matches.
    return Arrays.stream(text.split(",", -1))
        .filter(part -> !part.isEmpty())
        .mapToLong(part -> part(part, field))
        .reduce(0, (some, more) -> some | more);
  }

  private static long part(String part, Field field) {
    int min = field.lowest;
    int max = field.highest;
    String[] rangeAndStep = part.split("/", -1);
    String[] ends = rangeAndStep[0].split("-", -1);
    boolean single = ends.length == 1;
    // As in robfig/cron, anything after "*-" is ignored.
    boolean star = ends[0].equals("*") || ends[0].equals("?");
    long low = star ? min : value(ends[0], field);
    must(star || ends.length <= 2, "too many hyphens: " + part);
    long high = star ? max : single ? low : value(ends[1], field);
    must(rangeAndStep.length <= 2, "too many slashes: " + part);
    long step = 1;
    if (rangeAndStep.length == 2) {
      step = number(rangeAndStep[1]);
      high = single ? max : high;
    }
    must(low >= min, "beginning of range (%s) below minimum (%s): %s".formatted(low, min, part));
    must(high <= max, "end of range (%s) above maximum (%s): %s".formatted(high, max, part));
    String beyond = "beginning of range (%s) beyond end of range (%s): %s";
    must(low <= high, beyond.formatted(low, high, part));
    must(step != 0, "step of range should be a positive number: " + part);
    long values = star && step == 1 ? WallClockSchedule.STAR : 0;
    // The step is capped so that adding it cannot overflow. The capped step still ends the loop.
    for (long value = low; value <= high; value += Math.min(step, max + 1L)) {
      values |= 1L << value;
    }
    return values;
  }

  private static long value(String text, Field field) {
    List<String> names = Arrays.asList(field.names.split(" ", -1));
    int named = text.isEmpty() ? -1 : names.indexOf(text.toLowerCase(Locale.ROOT));
    return named >= 0 ? named + field.lowest : number(text);
  }

  /** Parses a non-negative integer, with the error messages of Go's {@code strconv.Atoi}. */
  private static long number(String text) {
    String errorPrefix =
        "failed to parse int from " + text + ": strconv.Atoi: parsing " + quoted(text);
    must(text.matches("[+-]?[0-9]+"), errorPrefix + ": invalid syntax");
    BigInteger number = new BigInteger(text);
    must(number.bitLength() < Long.SIZE, errorPrefix + ": value out of range");
    must(number.signum() >= 0, "negative number (" + number + ") not allowed: " + text);
    return number.longValue();
  }

  /**
   * Parses a duration such as {@code 1h30m}, {@code 1.5h} or {@code -2s}, like Go's {@code
   * time.ParseDuration}.
   */
  private static Duration duration(String schedule, String text) {
    boolean negative = text.startsWith("-");
    String components = negative || text.startsWith("+") ? text.substring(1) : text;
    if (components.equals("0")) {
      return Duration.ZERO;
    }
    String errorPrefix = "failed to parse duration " + schedule + ": time: ";
    String shown = " duration " + quoted(text);
    must(!components.isEmpty(), errorPrefix + "invalid" + shown);
    BigInteger sum = BigInteger.ZERO;
    Matcher component = DURATION_COMPONENT.matcher(components);
    while (component.find() && !component.group().isEmpty()) {
      String number = component.group(1);
      String unit = component.group(2);
      must(number.matches("[0-9]+[.]?[0-9]*|[.][0-9]+"), errorPrefix + "invalid" + shown);
      must(!unit.isEmpty(), errorPrefix + "missing unit in" + shown);
      long size = NANOSECONDS.getOrDefault(unit, 0L);
      must(size > 0, errorPrefix + "unknown unit " + quoted(unit) + " in" + shown);
      BigDecimal signed = BigDecimal.valueOf(negative ? -size : size);
      sum = sum.add(new BigDecimal(number).multiply(signed).toBigInteger());
      must(sum.bitLength() < Long.SIZE, errorPrefix + "invalid" + shown);
    }
    return Duration.ofNanos(sum.longValue());
  }
}
