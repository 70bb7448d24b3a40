package io.gleaner.settings;

import static io.gleaner.failure.GleanerException.refuseIf;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Size;
import io.gleaner.notation.Quantities;
import io.gleaner.placeholder.CommandStyle.ItemUse;
import io.gleaner.resources.ItemResources;
import io.gleaner.resources.MemorySize;
import io.gleaner.retry.FailureRule;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How the values of a {@link Setting} are written on the command line and in a manifest. The
 * methods that read a value throw a configuration error if its text is malformed.
 *
 * @param <T> the type of the value
 */
public abstract class SettingType<T> {
  /** A flag without a value. */
  public static final SettingType<Boolean> SWITCH =
      new Single<>("", "boolean", Boolean::valueOf) {
        @Override
        Boolean emptyValue() {
          return false;
        }

        @Override
        Stream<String> toArguments(String flag, Boolean value) {
          return Stream.of(value ? flag : flag + "=false");
        }
      };

  static final SettingType<String> TEXT = new Single<>("TEXT", "string", Function.identity());

  static final SettingType<Integer> INT =
      new Single<>("N", "int32", text -> wholeNumber(text, Integer::valueOf));

  static final SettingType<Long> LONG =
      new Single<>("N", "int64", text -> wholeNumber(text, Long::valueOf));

  static final SettingType<Duration> DURATION =
      new Single<>("D", "duration", Quantities::duration) {
        @Override
        String format(Duration value) {
          // A number in a duration has at most nine digits, which is 11 days in milliseconds.
          long days = value.toMillis() > 999_999_999 ? value.toDays() : 0;
          return (days == 0 ? "" : days + "d") + value.minusDays(days).toMillis() + "ms";
        }

        @Override
        String describe(Duration value) {
          long millis = value.toMillis();
          if (millis % 1000 != 0) {
            return format(value);
          }
          return millis > 0 && millis % 60_000 == 0 ? millis / 60_000 + "m" : millis / 1000 + "s";
        }
      };

  /** A size in bytes, such as 64k. */
  static final SettingType<Long> BYTES =
      new Single<>("BYTES", "bytes", Quantities::bytes) {
        @Override
        String describe(Long value) {
          return value % MemorySize.MIB == 0 ? value / MemorySize.MIB + "MiB" : format(value);
        }
      };

  /** An amount of memory in bytes, such as 1.5G. */
  static final SettingType<Long> MEMORY = new Single<>("SIZE", "memory", MemorySize::parse);

  /** A number of CPUs or GPUs, which may be a fraction. */
  static final SettingType<Double> AMOUNT =
      new Single<>("N", "number", Double::valueOf) {
        @Override
        Double fromArguments(List<String> texts) {
          return Quantities.amount(texts.get(0));
        }

        @Override
        String format(Double value) {
          return ItemResources.text(value);
        }
      };

  /** A rate such as 5/s, whose value is the time between two starts in microseconds. */
  static final SettingType<Long> RATE =
      new Single<>("N/s", "rate", Quantities::stepMicros) {
        @Override
        String format(Long value) {
          throw new UnsupportedOperationException("An interval cannot be written as a rate.");
        }

        @Override
        String describe(Long value) {
          return value == 0 ? "none" : Quantities.rate(value);
        }
      };

  /** The three amounts of a {@link Size}, separated by commas. */
  static final SettingType<Size> SIZE =
      new Single<>("SIZE", "size", SettingType::size) {
        @Override
        String format(Size value) {
          return value.milliCpus() + "," + value.memoryBytes() + "," + value.milliGpus();
        }
      };

  static final SettingType<WarnSignal> WARN_SIGNAL =
      new Single<>("SIGNAL@D", "signal", WarnSignal::parse);

  static final SettingType<ItemUse> ITEM_USE = new Single<>("USE", "string", ItemUse::valueOf);

  /** A flag that may be repeated, and a list in a manifest. */
  static final SettingType<List<String>> TEXTS =
      new Several<>("TEXT", "[]string", Function.identity());

  /** Like {@link #TEXTS}, but a manifest may also have a single string in place of the list. */
  static final SettingType<List<String>> TEXT_OR_TEXTS =
      new Several<>("TEXT", "stringOrStrings", Function.identity());

  /** Like {@link #TEXTS}, but workers get the same arguments whatever the order of the entries. */
  static final SettingType<List<String>> TEXT_SET =
      new Several<String>("TEXT", "[]string", Function.identity()) {
        @Override
        Stream<String> toArguments(String flag, List<String> value) {
          return super.toArguments(flag, value.stream().sorted().distinct().toList());
        }
      };

  static final SettingType<List<FailureRule>> FAILURE_RULES =
      new Several<>("CODES=ACTION", "[]ExitRule", FailureRule::parse);

  /** Names or numbers: one flag that separates them by commas, and a list in a manifest. */
  static final SettingType<List<String>> COMMA_LIST =
      new Several<String>("LIST", "[]intOrString", Function.identity()) {
        @Override
        public boolean isRepeatable() {
          return false;
        }

        @Override
        List<String> fromArguments(List<String> texts) {
          return Stream.of(texts.get(0).split(",", -1)).map(String::strip).toList();
        }

        @Override
        Stream<String> toArguments(String flag, List<String> value) {
          return Stream.of(flag + "=" + String.join(",", value));
        }
      };

  /** A flag that may be repeated, and a map in a manifest. */
  static final SettingType<List<String>> ASSIGNMENTS =
      new Several<>("NAME=VALUE", "{}string", Function.identity());

  private final String label;
  private final String fieldType;

  private SettingType(String label, String fieldType) {
    this.label = label;
    this.fieldType = fieldType;
  }

  /**
   * Returns the type's name in the schema of manifests, such as {@code int32} or {@code []string}.
   */
  public String fieldType() {
    return fieldType;
  }

  /** Reads a manifest's field from the text of its value, or the texts of its entries. */
  public abstract T fromField(List<String> texts);

  /** Reads a flag from the text of each of its occurrences. */
  T fromArguments(List<String> texts) {
    return fromField(texts);
  }

  /** Returns the arguments from which {@link #fromArguments} reads this value again. */
  abstract Stream<String> toArguments(String flag, T value);

  /** Returns a value as the help and messages show it. */
  String describe(T value) {
    return String.valueOf(value);
  }

  /** Returns the word that stands for a value in the help. */
  String label() {
    return label;
  }

  /** Returns the default of a setting that declares none, or null if the type has no such value. */
  @Nullable T emptyValue() {
    return null;
  }

  public boolean isRepeatable() {
    return false;
  }

  private static Size size(String text) {
    List<Long> amounts =
        Stream.of(text.split(",", -1)).map(it -> wholeNumber(it, Long::valueOf)).toList();
    refuseIf(amounts.size() != 3, "'" + text + "' is not a list of three numbers.");
    return new Size(amounts.get(0), amounts.get(1), amounts.get(2));
  }

  private static <N> N wholeNumber(String text, Function<String, N> parser) {
    try {
      return parser.apply(text);
    } catch (NumberFormatException e) {
      throw GleanerException.configuration("'" + text + "' is not a whole number.", e);
    }
  }

  /** A type whose value is written as one text. */
  private static class Single<T> extends SettingType<T> {
    private final Function<String, T> parser;

    Single(String label, String fieldType, Function<String, T> parser) {
      super(label, fieldType);
      this.parser = parser;
    }

    String format(T value) {
      return String.valueOf(value);
    }

    @Override
    public T fromField(List<String> texts) {
      return parser.apply(texts.get(0));
    }

    @Override
    Stream<String> toArguments(String flag, T value) {
      return Stream.of(flag + "=" + format(value));
    }
  }

  /** A type whose value is a list, with one text for each entry. */
  private static class Several<E> extends SettingType<List<E>> {
    private final Function<String, E> parser;

    Several(String label, String fieldType, Function<String, E> parser) {
      super(label, fieldType);
      this.parser = parser;
    }

    @Override
    public List<E> fromField(List<String> texts) {
      return texts.stream().map(parser).toList();
    }

    @Override
    Stream<String> toArguments(String flag, List<E> value) {
      return value.stream().map(entry -> flag + "=" + entry);
    }

    @Override
    String describe(List<E> value) {
      return value.isEmpty()
          ? "none"
          : value.stream().map(String::valueOf).collect(Collectors.joining(" "));
    }

    @Override
    List<E> emptyValue() {
      return List.of();
    }

    @Override
    public boolean isRepeatable() {
      return true;
    }
  }
}
