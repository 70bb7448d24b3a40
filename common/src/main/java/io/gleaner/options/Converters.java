package io.gleaner.options;

import io.gleaner.config.Quantities;
import io.gleaner.failure.GleanerException;
import java.time.Duration;
import java.util.function.Function;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Read the values of options, so that what is wrong is told with the option's name. */
public final class Converters {
  private Converters() {}

  /** What a reader makes of a value, which it may refuse with a {@link GleanerException}. */
  public static <T> T read(String text, Function<String, T> reader) {
    try {
      return reader.apply(text);
    } catch (GleanerException e) {
      throw new TypeConversionException(String.valueOf(e.getMessage()));
    }
  }

  /** Durations, by {@link Quantities}. */
  public static final class OfDuration implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
      return read(text, Quantities::duration);
    }
  }

  /** Numbers of bytes, by {@link Quantities}. */
  public static final class OfSize implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      return read(text, Quantities::bytes);
    }
  }
}
