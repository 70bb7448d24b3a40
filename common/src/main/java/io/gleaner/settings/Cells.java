package io.gleaner.settings;

import io.gleaner.config.Quantities;
import io.gleaner.failure.GleanerException;
import io.gleaner.resources.MemorySize;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the quantities in the cells of a table. Other programs write these, so they have more
 * spellings than the values of options. A spelling with two possible meanings, such as 1,500 or
 * 1:30, is a configuration error.
 */
final class Cells {
  private static final Pattern NUMBER =
      Pattern.compile("(\\d{1,30}(\\.\\d*)?|\\.\\d+)([eE][-+]?\\d{1,2})?");

  private static final Pattern SPACE_BEFORE_UNIT = Pattern.compile("(?<=\\d)\\h+(?=[A-Za-z])");
  private static final Pattern CLOCK =
      Pattern.compile("(?:(\\d{1,4})-)?(\\d{1,5}):([0-5]\\d):([0-5]\\d(?:\\.\\d{1,9})?)");
  private static final Pattern PART =
      Pattern.compile(
          "(\\d{1,9}(?:\\.\\d{1,20})?)\\h*(ms|s(?:ec(?:ond)?s?)?|m(?:in(?:ute)?s?)?|h(?:(?:ou)?rs?)?|d(?:ays?)?)\\h*");
  private static final Pattern PARTS = Pattern.compile("(?:" + PART.pattern() + "){1,5}");

  private Cells() {}

  static boolean isNumber(String text) {
    return NUMBER.matcher(text).matches();
  }

  /** Reads a number of CPUs or GPUs. */
  static double amount(String text) {
    return isNumber(text)
        ? Double.parseDouble(text)
        : SettingType.AMOUNT.fromArguments(List.of(text));
  }

  /** Reads a size such as 500M or 2 GB, in bytes. */
  static long size(String text) {
    return MemorySize.parse(SPACE_BEFORE_UNIT.matcher(text).replaceFirst(""));
  }

  static boolean isDuration(String text) {
    return PARTS.matcher(withUnits(text)).matches();
  }

  /** Reads a duration such as 90s, 1.5 hours, 01:30:00, or 2-12:00:00 with days as in Slurm. */
  static Duration duration(String text) {
    if (!isDuration(text)) {
      throw GleanerException.configuration(
          "'%s' is not a duration: write for example 90s, 1.5h or 01:30:00.".formatted(text));
    }
    long millis =
        PART.matcher(withUnits(text))
            .results()
            .mapToLong(part -> millis(part.group(1), part.group(2)))
            .sum();
    return Quantities.requireRealistic(Duration.ofMillis(millis), text);
  }

  private static String withUnits(String text) {
    Matcher clock = CLOCK.matcher(text);
    return clock.matches() ? clock.replaceFirst("0$1d$2h$3m$4s") : text;
  }

  private static long millis(String number, String unit) {
    long each = unit.equals("ms") ? 1 : Quantities.duration("1" + unit.charAt(0)).toMillis();
    return new BigDecimal(number)
        .multiply(BigDecimal.valueOf(each))
        .setScale(0, RoundingMode.UP)
        .longValue();
  }
}
