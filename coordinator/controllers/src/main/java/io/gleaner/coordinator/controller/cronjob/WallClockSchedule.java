package io.gleaner.coordinator.controller.cronjob;

import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * A five-field cron schedule, which is due at every full minute whose local time matches the
 * fields. Each field is a bit set in which bit n stands for the value n; it may also contain {@link
 * #STAR}.
 */
record WallClockSchedule(
    long minutes, long hours, long daysOfMonth, long months, long daysOfWeek, ZoneId zone)
    implements Schedule {
  /**
   * The bit that is set in a field that contains {@code *} or {@code ?} with no step or a step of
   * 1.
   */
  static final long STAR = 1L << 63;

  private static final int MAX_YEARS = 5;

  @Override
  public Optional<Instant> next(Instant after) {
    return new Search(after).next();
  }

  private static boolean has(long field, int value) {
    return (field >>> value & 1) == 1;
  }

  /**
   * Applies cron's rule for days. If the day-of-month or day-of-week field is a star, both fields
   * must match; otherwise one match is enough.
   */
  private boolean dayMatches(ZonedDateTime wall) {
    boolean inMonth = has(daysOfMonth, wall.getDayOfMonth());
    boolean inWeek = has(daysOfWeek, wall.getDayOfWeek().getValue() % 7);
    boolean star = ((daysOfMonth | daysOfWeek) & STAR) != 0;
    return star ? inMonth && inWeek : inMonth || inWeek;
  }

  /**
   * A search for the next scheduled time. It advances each field in turn, from the month to the
   * minute, until that field matches. When a field wraps around, the search starts again with the
   * month.
   *
   * <p>The steps and their order are those of robfig/cron, so that results agree when clocks change
   * for daylight saving time: months and days advance by the calendar, hours and minutes by elapsed
   * time. A local time that is skipped is therefore never due, and one that is repeated is due
   * twice. If midnight is skipped, a whole day may be missed, and if clocks change by half an hour,
   * an hour may be missed.
   */
  private final class Search {
    private final int lastYear;

    /** The candidate time that the search has reached. */
    private ZonedDateTime at;

    /**
     * Whether the search has advanced at least once. The first step resets all smaller units to
     * their lowest value.
     */
    private boolean stepped;

    Search(Instant after) {
      at = Instant.ofEpochSecond(after.getEpochSecond() + 1).atZone(zone);
      lastYear = at.getYear() + MAX_YEARS;
    }

    Optional<Instant> next() {
      while (at.getYear() <= lastYear) {
        if (advanceUntil(
                () -> has(months, at.getMonthValue()), this::month, () -> at.getMonthValue() == 1)
            && advanceUntil(() -> dayMatches(at), this::day, () -> at.getDayOfMonth() == 1)
            && advanceUntil(() -> has(hours, at.getHour()), this::hour, () -> at.getHour() == 0)
            && advanceUntil(
                () -> has(minutes, at.getMinute()), this::minute, () -> at.getMinute() == 0)
            && advanceUntil(() -> at.getSecond() == 0, this::fullMinute, () -> true)) {
          return Optional.of(at.toInstant());
        }
      }
      return Optional.empty();
    }

    /**
     * Advances one field until it matches. Returns false if the field wraps around, in which case
     * the larger fields must be checked again.
     */
    private boolean advanceUntil(
        BooleanSupplier matches, Runnable step, BooleanSupplier wrappedAround) {
      while (!matches.getAsBoolean()) {
        step.run();
        if (wrappedAround.getAsBoolean()) {
          return false;
        }
      }
      return true;
    }

    private void month() {
      begin(at.toLocalDate().withDayOfMonth(1).atStartOfDay());
      // Add the days to the first of the next month, so that a day beyond that month's end rolls
      // over into the following month, as in Go.
      LocalDate month = at.toLocalDate().withDayOfMonth(1).plusMonths(1);
      moveTo(month.plusDays(at.getDayOfMonth() - 1L).atTime(at.toLocalTime()));
    }

    private void day() {
      begin(at.toLocalDate().atStartOfDay());
      LocalDateTime day = at.toLocalDateTime();
      moveTo(day.plusDays(1));
      if (!at.toLocalDateTime().isAfter(day)) {
        // The time zone skipped this whole day, as Samoa skipped 30 December 2011.
        moveTo(day.plusDays(2));
      }
      // If a clock change skipped midnight, the result is off by an hour or so. Move it to the
      // nearest hour 0.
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

    /**
     * Moves back to the start of the unit that is about to be advanced, but only before the first
     * step of the search.
     */
    private void begin(LocalDateTime unit) {
      if (!stepped) {
        stepped = true;
        moveTo(unit);
      }
    }

    /**
     * Moves the search to a local time. If a clock change skips or repeats that time, the instant
     * is chosen as in Go's {@code time.Date}: read the local time as UTC, subtract the zone's
     * offset at that instant, and use the offset in effect at the result.
     */
    private void moveTo(LocalDateTime localTime) {
      long asUtc = localTime.toEpochSecond(ZoneOffset.UTC);
      long offset = offsetAt(asUtc - offsetAt(asUtc));
      at = Instant.ofEpochSecond(asUtc - offset).atZone(zone);
    }

    private long offsetAt(long seconds) {
      return zone.getRules().getOffset(Instant.ofEpochSecond(seconds)).getTotalSeconds();
    }
  }
}
