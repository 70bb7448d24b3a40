package io.gleaner.options;

import io.gleaner.failure.GleanerException;
import io.gleaner.notation.Quantities;
import java.time.Duration;
import java.util.function.Function;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Picocli converters for option values. They translate errors so that picocli reports them with the
 * option's name.
 */
public final class Converters {
  private Converters() {}

  /**
   * Parses an option value, and converts a {@link GleanerException} from the parser into picocli's
   * conversion error.
   */
  public static <T> T read(String text, Function<String, T> parser) {
    try {
      return parser.apply(text);
    } catch (GleanerException e) {
      throw new TypeConversionException(String.valueOf(e.getMessage()));
    }
  }

  /** Converts a duration such as {@code 30s}, using {@link Quantities#duration}. */
  public static final class OfDuration implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
      return read(text, Quantities::duration);
    }
  }

  /** Converts a size such as {@code 1MiB} to bytes, using {@link Quantities#bytes}. */
  public static final class OfSize implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      return read(text, Quantities::bytes);
    }
  }
}
