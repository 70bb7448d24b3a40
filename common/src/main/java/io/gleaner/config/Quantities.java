package io.gleaner.config;

import static io.gleaner.failure.GleanerException.refuseIf;

import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses durations, rates and sizes that users write. Each method throws a configuration error for
 * invalid text.
 */
public final class Quantities {
  private static final Pattern PART = Pattern.compile("(\\d{1,9})(ms|s|m|h|d)");
  private static final Pattern DURATION = Pattern.compile("(" + PART.pattern() + "){1,5}");
  private static final Pattern RATE = Pattern.compile("([1-9]\\d{0,5})/([smh])");
  private static final Pattern SIZE =
      Pattern.compile("(\\d{1,15})(b?|([kmg])(?:i?b)?)", Pattern.CASE_INSENSITIVE);

  /**
   * The longest accepted duration. A hundred years is more than any real timeout, and adding it to
   * an Instant cannot overflow.
   */
  private static final Duration MAX_DURATION = Duration.ofDays(36_500);

  private Quantities() {}

  /**
   * Parses a duration such as 500ms, 30s or 1h30m. Every value except 0 needs a unit, because tools
   * disagree on what a bare number means.
   */
  public static Duration duration(String text) {
    if (text.equals("0")) {
      return Duration.ZERO;
    }
    refuseIf(
        !DURATION.matcher(text).matches(),
        "'%s' is not a duration: write a number and its unit, as in 500ms, 30s, 5m, 1h or 1h30m."
            .formatted(text));
    Duration sum =
        PART.matcher(text)
            .results()
            .map(part -> unit(part.group(2)).multipliedBy(Long.parseLong(part.group(1))))
            .reduce(Duration.ZERO, Duration::plus);
    return requireRealistic(sum, text);
  }

  /** Returns the duration that was read from a text, unless it is longer than 100 years. */
  public static Duration requireRealistic(Duration duration, String text) {
    refuseIf(duration.compareTo(MAX_DURATION) > 0, "'" + text + "' is longer than 100 years.");
    return duration;
  }

  private static Duration unit(String name) {
    return switch (name) {
      case "ms" -> Duration.ofMillis(1);
      case "s" -> Duration.ofSeconds(1);
      case "m" -> Duration.ofMinutes(1);
      case "h" -> Duration.ofHours(1);
      default -> Duration.ofDays(1);
    };
  }

  /**
   * Parses a rate per second, minute or hour, such as 5/s, 100/m or 1000/h.
   *
   * @return the interval between two starts, in microseconds. It includes a 2% margin, because
   *     timing jitter could otherwise exceed the limit of a rate-limited service.
   */
  public static long stepMicros(String text) {
    Matcher rate = RATE.matcher(text);
    refuseIf(
        !rate.matches(),
        "'%s' is not a rate: write a number per second, minute or hour, as in 5/s, 100/m or 1000/h."
            .formatted(text));
    long span = unit(rate.group(2)).toNanos() / 1_000;
    long number = Long.parseLong(rate.group(1));
    return (span + span / 50 + number - 1) / number;
  }

  /**
   * Parses a size such as 65536, 64k, 64KiB, 1MiB or 2g into bytes. The suffixes k, m and g always
   * mean powers of 1024.
   */
  public static long bytes(String text) {
    Matcher size = SIZE.matcher(text);
    refuseIf(
        !size.matches(),
        "'" + text + "' is not a number of bytes: write for example 65536, 64k, 1MiB or 2g.");
    String unit = size.group(3) == null ? "b" : size.group(3).toLowerCase(Locale.ROOT);
    int shift = 10 * "bkmg".indexOf(unit);
    long number = Long.parseLong(size.group(1));
    refuseIf(number > Long.MAX_VALUE >> shift, "'" + text + "' is too many bytes.");
    return number << shift;
  }
}
