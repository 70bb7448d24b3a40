package io.gleaner.coordinator.cli.options;

import io.gleaner.failure.GleanerException;
import java.math.BigDecimal;
import java.math.RoundingMode;

/** The value of {@code -j}, in any of the forms that GNU parallel accepts. */
record JobsOption(String text) {
  /** How many items run at once with {@code -j 0}: about what GNU parallel reaches by default. */
  static final int UNLIMITED_SLOTS = 256;

  private static final String NUMBER = "[0-9]{1,9}";

  JobsOption {
    GleanerException.refuseIf(
        !text.matches("[+-]?" + NUMBER + "|[0-9]{1,6}(\\.[0-9]{1,9})?%"),
        ("-j takes a number, a share of the processors (50%%), a difference from their number (+1,"
                + " -1), or 0 for as many as possible, not '%s'.")
            .formatted(text));
  }

  /** Returns true for {@code -j 0}, which asks for as many items at once as possible. */
  boolean isUnlimited() {
    return text.matches("0+");
  }

  /** Returns true unless the value depends on this machine. */
  boolean isPlainNumber() {
    return text.matches(NUMBER) && !isUnlimited();
  }

  /** Returns the number that the value stands for. Shares are rounded up; it is at least 1. */
  int resolve(int processors) {
    if (isUnlimited()) {
      return UNLIMITED_SLOTS;
    }
    if (text.endsWith("%")) {
      BigDecimal share = new BigDecimal(text.substring(0, text.length() - 1)).movePointLeft(2);
      BigDecimal slots = share.multiply(BigDecimal.valueOf(processors));
      return Math.max(1, slots.setScale(0, RoundingMode.CEILING).intValue());
    }
    return Math.max(1, Integer.parseInt(text) + (isPlainNumber() ? 0 : processors));
  }
}
