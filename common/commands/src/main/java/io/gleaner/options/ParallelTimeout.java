package io.gleaner.options;

import io.gleaner.failure.GleanerException;
import io.gleaner.notation.Quantities;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.SettingsCheck;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/**
 * GNU parallel's {@code --timeout}. It is the only one of parallel's options that {@code gleaner
 * worker} translates as well as {@code gleaner run}.
 */
public final class ParallelTimeout {
  @Option(
      names = "--timeout",
      hidden = true,
      paramLabel = "SECONDS",
      converter = Seconds.class,
      description = "Like --item-timeout, but a number without a unit means seconds.")
  private @Nullable Duration timeout;

  /** Sets the item timeout, unless {@code --item-timeout} was given. A timeout of 0 means none. */
  public void applyTo(HandlerOptions handler) {
    if (timeout != null && !timeout.isZero()) {
      handler.setIfAbsent(JobSettings.ITEM_TIMEOUT, timeout);
      GleanerException.refuseIf(
          SettingsCheck.warnsBeforeStart(handler.values()),
          "--warn-signal needs a duration that is shorter than --timeout.");
    }
  }

  /** Reads seconds, which may have a fraction, or a duration. */
  private static final class Seconds implements ITypeConverter<Duration> {
    private static final Pattern NUMBER =
        Pattern.compile("([0-9]{1,6}(?:\\.[0-9]*)?|\\.[0-9]+|[0-9]{7,9})([smhd]?)");

    @Override
    public Duration convert(String text) {
      if (text.endsWith("%")) {
        throw new TypeConversionException(
            "a percentage of the median run time is not supported: give seconds, as in --timeout 30.");
      }
      Matcher number = NUMBER.matcher(text);
      if (!number.matches()) {
        return Converters.read(text, Quantities::duration);
      }
      Duration unit =
          Quantities.duration("1" + (number.group(2).isEmpty() ? "s" : number.group(2)));
      BigDecimal millis = new BigDecimal(number.group(1)).multiply(new BigDecimal(unit.toMillis()));
      return Converters.read(millis.setScale(0, RoundingMode.UP) + "ms", Quantities::duration);
    }
  }
}
