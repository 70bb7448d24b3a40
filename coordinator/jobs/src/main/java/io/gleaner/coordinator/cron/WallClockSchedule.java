package io.gleaner.coordinator.cron;

import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Five fields: due at the full minutes whose wall time matches all of them. Each field is a set of
 * values: bit n for the value n, and {@link #STAR}.
 */
record WallClockSchedule(
    long minutes, long hours, long daysOfMonth, long months, long daysOfWeek, ZoneId zone)
    implements Schedule {
  /** One part of the field is a star, or a question mark, without a step of two or more. */
  static final long STAR = 1L << 63;

  private static final int YEARS = 5;

  @Override
  public Optional<Instant> next(Instant after) {
    return new Walk(after).next();
  }

  private static boolean has(long field, int value) {
    return (field >>> value & 1) == 1;
  }

  /** Both days must match if one of them is a star, else one is enough. */
  private boolean dayMatches(ZonedDateTime wall) {
    boolean inMonth = has(daysOfMonth, wall.getDayOfMonth());
    boolean inWeek = has(daysOfWeek, wall.getDayOfWeek().getValue() % 7);
    boolean star = ((daysOfMonth | daysOfWeek) & STAR) != 0;
    return star ? inMonth && inWeek : inMonth || inWeek;
  }

  /**
   * The search for the next time: field by field, from the month to the minute, each stepped until
   * it matches; a step into the next larger unit begins again.
   *
   * <p>Where the clocks are changed, what this finds is what robfig/cron finds, because it takes
   * the same steps in the same order: months and days by the calendar, hours and minutes by time
   * that passes. So a wall time that is left out is never due, and one that comes twice is due
   * twice; but where midnight is left out a whole day may be, and where the clocks change by half
   * an hour, an hour.
   */
  private final class Walk {
    private final int lastYear;

    /** Where the walk is. */
    private ZonedDateTime at;

    /** Whether a step was taken: the smaller units are at their beginning from then on. */
    private boolean stepped;

    Walk(Instant after) {
      at = Instant.ofEpochSecond(after.getEpochSecond() + 1).atZone(zone);
      lastYear = at.getYear() + YEARS;
    }

    Optional<Instant> next() {
      while (at.getYear() <= lastYear) {
        if (to(() -> has(months, at.getMonthValue()), this::month, () -> at.getMonthValue() == 1)
            && to(() -> dayMatches(at), this::day, () -> at.getDayOfMonth() == 1)
            && to(() -> has(hours, at.getHour()), this::hour, () -> at.getHour() == 0)
            && to(() -> has(minutes, at.getMinute()), this::minute, () -> at.getMinute() == 0)
            && to(() -> at.getSecond() == 0, this::fullMinute, () -> true)) {
          return Optional.of(at.toInstant());
        }
      }
      return Optional.empty();
    }

    /** Steps until one unit matches; false if that came into the next larger unit. */
    private boolean to(BooleanSupplier matches, Runnable step, BooleanSupplier isOver) {
      while (!matches.getAsBoolean()) {
        step.run();
        if (isOver.getAsBoolean()) {
          return false;
        }
      }
      return true;
    }

    private void month() {
      begin(at.toLocalDate().withDayOfMonth(1).atStartOfDay());
      // Counted from the first of the month, so that a day too many rolls over, as in Go.
      LocalDate month = at.toLocalDate().withDayOfMonth(1).plusMonths(1);
      moveTo(month.plusDays(at.getDayOfMonth() - 1L).atTime(at.toLocalTime()));
    }

    private void day() {
      begin(at.toLocalDate().atStartOfDay());
      LocalDateTime day = at.toLocalDateTime();
      moveTo(day.plusDays(1));
      if (!at.toLocalDateTime().isAfter(day)) {
        // There is no such day, as there was none before 31 December 2011 in Samoa.
        moveTo(day.plusDays(2));
      }
      // Not midnight where there is none on that day.
      int hour = at.getHour();
      at = at.plusHours(hour > 12 ? 24 - hour : -hour);
    }

    private void hour() {
      begin(at.toLocalDate().atTime(at.getHour(), 0));
      at = at.plusHours(1);
    }

    private void minute() {
      if (!stepped) {
        stepped = true;
        at = at.minusSeconds(Math.floorMod(at.toEpochSecond(), 60));
      }
      at = at.plusMinutes(1);
    }

    private void fullMinute() {
      stepped = true;
      at = at.plusSeconds(60 - at.getSecond());
    }

    /** Before the first step, to the beginning of the unit that is stepped. */
    private void begin(LocalDateTime unit) {
      if (!stepped) {
        stepped = true;
        moveTo(unit);
      }
    }

    /**
     * To the time when the wall clock shows this; where it never does, or twice, to the one that
     * Go's time.Date takes: by the offset that holds when it is that time in UTC, unless that leads
     * into another offset, which is taken then.
     */
    private void moveTo(LocalDateTime shown) {
      long asUtc = shown.toEpochSecond(ZoneOffset.UTC);
      long offset = offsetAt(asUtc - offsetAt(asUtc));
      at = Instant.ofEpochSecond(asUtc - offset).atZone(zone);
    }

    private long offsetAt(long seconds) {
      return zone.getRules().getOffset(Instant.ofEpochSecond(seconds)).getTotalSeconds();
    }
  }
}
