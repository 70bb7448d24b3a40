package io.gleaner.settings;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The declaration of one setting of a Job, and the key of its value in {@link Settings}. All
 * settings are declared in {@link JobSettings}.
 *
 * @param <T> the type of the value
 */
public final class Setting<T> {
  /** Who applies a setting. */
  public enum Applier {
    /** The setting is passed to each worker as an argument. */
    WORKERS,
    /** The setting is stored with the Job in the ledger. */
    LEDGER
  }

  /** Whether a Job may be resumed with another value of a setting. */
  public enum Resuming {
    MAY_CHANGE,
    /** The setting is part of the command, so a change needs {@code --new-command}. */
    NEW_COMMAND,
    FIXED
  }

  /** Where users read about a setting. */
  public enum Visibility {
    /** The setting is listed in {@code --help} and in the reference. */
    HELP,
    /** The setting is listed only in the reference. */
    REFERENCE,
    /** The setting is not listed, because only Gleaner itself passes it. */
    INTERNAL
  }

  /** The section of {@code gleaner run --help} that lists a setting. */
  public enum Section {
    ITEMS,
    COMMAND,
    RESOURCES,
    FAILURES
  }

  private final Builder<T> declared;

  private Setting(Builder<T> declared) {
    this.declared = declared;
  }

  /** Begins the declaration of a setting that workers apply. */
  static <T> Builder<T> forWorkers(String flag, SettingType<T> type) {
    return new Builder<>(flag, type, Applier.WORKERS, Section.COMMAND);
  }

  /** Begins the declaration of a setting that the ledger applies. */
  static <T> Builder<T> forLedger(String flag, SettingType<T> type) {
    return new Builder<>(flag, type, Applier.LEDGER, Section.FAILURES);
  }

  /** Returns the name by which messages call the setting on the command line. */
  public String flag() {
    return declared.flag;
  }

  /**
   * Returns the path below a WorkQueueJob's {@code spec}, or null if manifests lack the setting.
   */
  public @Nullable String field() {
    return declared.field;
  }

  /** Returns the name of the Java builder's method, or null if the builder lacks the setting. */
  public @Nullable String method() {
    return declared.method;
  }

  /** Returns how values are read and written. */
  public SettingType<T> type() {
    return declared.type;
  }

  /** Returns who applies the setting. */
  public Applier applier() {
    return declared.applier;
  }

  /** Returns whether a Job may be resumed with another value. */
  public Resuming resuming() {
    return declared.resuming;
  }

  /** Returns where users read about the setting. */
  public Visibility visibility() {
    return declared.visibility;
  }

  /** Returns the section of the help that lists the setting. */
  public Section section() {
    return declared.section;
  }

  /** Returns whether a placeholder may give each item its own value. */
  public boolean takesPlaceholder() {
    return declared.takesPlaceholder;
  }

  /** Reads a manifest's field from the text of its value, or the texts of its entries. */
  public Settings fromField(List<String> texts) {
    return read(texts, type()::fromField);
  }

  /** Reads a flag from the text of each of its occurrences. */
  public Settings fromArguments(List<String> texts) {
    return read(texts, type()::fromArguments);
  }

  /** Returns whether a text means the same as leaving the setting out. */
  boolean isUnsetBy(String text) {
    return declared.takesNone && text.equalsIgnoreCase("none");
  }

  private Settings read(List<String> texts, Function<List<String>, T> parser) {
    if (!takesPlaceholder()) {
      return Settings.NONE.with(this, parser.apply(texts));
    }
    if (ItemValue.hasPlaceholder(texts.get(0))) {
      return Settings.NONE.withPlaceholder(this, texts.get(0));
    }
    String constant = texts.get(0).strip();
    return isUnsetBy(constant)
        ? Settings.NONE
        : Settings.NONE.with(this, parser.apply(List.of(constant)));
  }

  /** Returns all names on the command line, the one-letter names first. */
  public List<String> flags() {
    List<String> names = new ArrayList<>(declared.aliases);
    names.add(!names.isEmpty() && !isLong(names.get(0)) ? 1 : 0, declared.flag);
    return names;
  }

  /** Returns the word that stands for the value in the help. */
  public String label() {
    return declared.label;
  }

  /** Returns the paragraphs of the help, with the default filled in. */
  public List<String> help() {
    T value = declared.defaultValue;
    return value == null
        ? declared.help
        : declared.help.stream()
            .map(text -> text.replace("${DEFAULT-VALUE}", type().describe(value)))
            .toList();
  }

  /** Returns the given value or the default as messages show it, or "none" if there is neither. */
  public String describeIn(Settings values) {
    T value = values.getOrNull(this);
    return value == null ? "none" : type().describe(value);
  }

  @Nullable T defaultValue() {
    return declared.defaultValue;
  }

  boolean isAlwaysPassed() {
    return declared.alwaysPassed;
  }

  /** Reports what is wrong with a value, in phrases that follow the setting's name. */
  void check(T value, Consumer<String> problems) {
    declared.rules.forEach(rule -> rule.accept(value, problems));
  }

  /** Returns the arguments that give {@code gleaner worker} the value that this setting has. */
  Stream<String> arguments(Settings values) {
    String name = flags().stream().filter(Setting::isLong).findFirst().orElseThrow();
    return values.isPerItem(this)
        ? Stream.of(name + "=" + values.placeholder(this))
        : type().toArguments(name, values.get(this));
  }

  private static boolean isLong(String flag) {
    return flag.startsWith("--");
  }

  @Override
  public String toString() {
    return flag();
  }

  /** Collects the parts of a declaration. Only the help is required. */
  static final class Builder<T> {
    private final String flag;
    private final SettingType<T> type;
    private final Applier applier;
    private final List<BiConsumer<T, Consumer<String>>> rules = new ArrayList<>();
    private List<String> aliases = List.of();
    private String label;
    private @Nullable String field;
    private @Nullable String method;
    private @Nullable T defaultValue;
    private Resuming resuming = Resuming.MAY_CHANGE;
    private Visibility visibility = Visibility.HELP;
    private Section section;
    private boolean alwaysPassed;
    private boolean takesPlaceholder;
    private boolean takesNone;
    private List<String> help = List.of();

    private Builder(String flag, SettingType<T> type, Applier applier, Section section) {
      this.flag = flag;
      this.type = type;
      this.applier = applier;
      this.section = section;
      this.label = type.label();
      this.defaultValue = type.emptyValue();
    }

    /** Adds other names on the command line. A one-letter name must come first. */
    Builder<T> aliases(String... names) {
      aliases = List.of(names);
      return this;
    }

    /** Replaces the type's word for the value in the help. */
    public Builder<T> label(String word) {
      label = word;
      return this;
    }

    /** Makes the setting a field of a WorkQueueJob, directly in {@code spec} or in its handler. */
    Builder<T> field(String path) {
      field = path;
      return this;
    }

    /** Names the method of the Java builder that gives the setting. */
    Builder<T> method(String name) {
      method = name;
      return this;
    }

    Builder<T> byDefault(T value) {
      defaultValue = value;
      return this;
    }

    Builder<T> resuming(Resuming rule) {
      resuming = rule;
      return this;
    }

    Builder<T> visibility(Visibility where) {
      visibility = where;
      return this;
    }

    Builder<T> section(Section where) {
      section = where;
      return this;
    }

    /** Lets a placeholder give each item its own value. */
    Builder<T> orPlaceholder() {
      takesPlaceholder = true;
      return this;
    }

    /** Lets {@code none} stand for no value, in a setting that takes a placeholder. */
    Builder<T> orNone() {
      takesNone = true;
      return this;
    }

    /** Passes the setting to workers even if it has its default. */
    Builder<T> alwaysPassed() {
      alwaysPassed = true;
      return this;
    }

    /** Refuses a value that is not valid, with a phrase that follows the setting's name. */
    Builder<T> require(Predicate<T> valid, String problem) {
      return require(valid, value -> problem);
    }

    /** Refuses a value that is not valid, with a phrase that mentions the value. */
    Builder<T> require(Predicate<T> valid, Function<T, String> problem) {
      return check((value, problems) -> {
        if (!valid.test(value)) {
          problems.accept(problem.apply(value));
        }
      });
    }

    /** Adds a rule that may find several problems in one value. */
    Builder<T> check(BiConsumer<T, Consumer<String>> rule) {
      rules.add(rule);
      return this;
    }

    /**
     * Ends the declaration with the paragraphs of its help, in which <code>${DEFAULT-VALUE}</code>
     * stands for the default and {@code %%} for a percent sign.
     */
    public Setting<T> help(String... paragraphs) {
      help = List.of(paragraphs);
      return new Setting<>(this);
    }
  }
}
