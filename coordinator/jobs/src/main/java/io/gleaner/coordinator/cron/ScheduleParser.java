package io.gleaner.coordinator.cron;

import static io.gleaner.coordinator.job.manifest.ValidationError.quoted;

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
 * Reads a schedule as ParseStandard of robfig/cron v3 does, and refuses it in its words and in
 * those of Go's library.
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

  /** The database has these names, Java's copy of it leaves them out, or may be too old. */
  private static final Map<String, ZoneId> LEFT_OUT =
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

  /** unicode.IsSpace. */
  private static final Pattern BLANKS = Pattern.compile("\\p{IsWhite_Space}+");

  private static final Pattern OUTER_BLANKS =
      Pattern.compile("\\A\\p{IsWhite_Space}+|\\p{IsWhite_Space}+\\z");

  /** A number and its unit, each of which may be missing. */
  private static final Pattern MEASURE = Pattern.compile("([0-9.]*)([^0-9.]*)");

  /** What a field may hold: the values, and names of them from the lowest on. */
  private record Field(int lowest, int highest, String names) {}

  private static final List<Field> FIELDS =
      List.of(
          new Field(0, 59, ""),
          new Field(0, 23, ""),
          new Field(1, 31, ""),
          new Field(1, 12, "jan feb mar apr may jun jul aug sep oct nov dec"),
          new Field(0, 6, "sun mon tue wed thu fri sat"));

  /**
   * Reads a schedule: five fields, or a macro; before it possibly {@code TZ=} or {@code CRON_TZ=}
   * and a time zone, in place of this one.
   *
   * @throws IllegalArgumentException with the first thing that is wrong, in the API server's words
   */
  static Schedule parse(String text, ZoneId zone) {
    must(!text.isEmpty(), "empty spec string");
    if (!text.startsWith("TZ=") && !text.startsWith("CRON_TZ=")) {
      return withoutZone(text, zone);
    }
    int blank = text.indexOf(' ');
    // The original crashes; the API server answers that with an error too.
    must(blank >= 0, "time zone without a schedule: " + text);
    String name = text.substring(text.indexOf('=') + 1, blank);
    Optional<ZoneId> named = zone(name, zone);
    must(named.isPresent(), "provided bad location " + name + ": " + unknownZone(name));
    return withoutZone(trim(text.substring(blank)), named.orElse(zone));
  }

  /** time.LoadLocation: the zone of that name in the IANA database; Local is the local one. */
  static Optional<ZoneId> zone(String name, ZoneId local) {
    if (name.equals("Local")) {
      return Optional.of(local);
    }
    // ZoneId.of alone would take offsets too, and names of Java's own.
    boolean known =
        !name.startsWith("SystemV/") && ZoneRulesProvider.getAvailableZoneIds().contains(name);
    return known ? Optional.of(ZoneId.of(name)) : Optional.ofNullable(LEFT_OUT.get(name));
  }

  /** What is said of a name that is not known. */
  static String unknownZone(String name) {
    boolean outside = name.contains("..") || name.startsWith("/") || name.startsWith("\\");
    return outside ? "time: invalid location name" : "unknown time zone " + name;
  }

  private static void must(boolean holds, String refusal) {
    if (!holds) {
      throw new IllegalArgumentException(refusal);
    }
  }

  /** strings.TrimSpace. */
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

  /** Parts between commas, each a star, a value or a range, possibly with a step. */
  private static long field(String text, Field field) {
    // Empty parts count for nothing, and so does a field of commas: it never matches.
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
    // What follows a star and a hyphen is not looked at.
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
    // A step as long as the field leads out of it, and a longer one could lead back by an overflow.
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

  /** strconv.Atoi, of numbers that are not negative. */
  private static long number(String text) {
    String wrong = "failed to parse int from " + text + ": strconv.Atoi: parsing " + quoted(text);
    must(text.matches("[+-]?[0-9]+"), wrong + ": invalid syntax");
    BigInteger number = new BigInteger(text);
    must(number.bitLength() < Long.SIZE, wrong + ": value out of range");
    must(number.signum() >= 0, "negative number (" + number + ") not allowed: " + text);
    return number.longValue();
  }

  /** time.ParseDuration: {@code 1h30m}, {@code 1.5h}, {@code -2s}. */
  private static Duration duration(String schedule, String text) {
    boolean negative = text.startsWith("-");
    String measures = negative || text.startsWith("+") ? text.substring(1) : text;
    if (measures.equals("0")) {
      return Duration.ZERO;
    }
    String wrong = "failed to parse duration " + schedule + ": time: ";
    String shown = " duration " + quoted(text);
    must(!measures.isEmpty(), wrong + "invalid" + shown);
    BigInteger sum = BigInteger.ZERO;
    Matcher measure = MEASURE.matcher(measures);
    while (measure.find() && !measure.group().isEmpty()) {
      String number = measure.group(1);
      String unit = measure.group(2);
      must(number.matches("[0-9]+[.]?[0-9]*|[.][0-9]+"), wrong + "invalid" + shown);
      must(!unit.isEmpty(), wrong + "missing unit in" + shown);
      long size = NANOSECONDS.getOrDefault(unit, 0L);
      must(size > 0, wrong + "unknown unit " + quoted(unit) + " in" + shown);
      BigDecimal signed = BigDecimal.valueOf(negative ? -size : size);
      sum = sum.add(new BigDecimal(number).multiply(signed).toBigInteger());
      must(sum.bitLength() < Long.SIZE, wrong + "invalid" + shown);
    }
    return Duration.ofNanos(sum.longValue());
  }
}
