package io.gleaner.coordinator.backend.slurm.request;

import static io.gleaner.failure.GleanerException.refuseIf;

import io.gleaner.failure.GleanerException;
import io.gleaner.resources.MemorySize;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The user's options for {@code sbatch}. They are passed on unchanged, and some are also read. */
public final class SbatchOptions {
  /** The long names of the short options that are read or refused, or that take no value. */
  private static final Map<Character, String> LONG_NAMES =
      Map.<Character, String>ofEntries(
          Map.entry('a', "array"),
          Map.entry('A', "account"),
          Map.entry('c', "cpus-per-task"),
          Map.entry('C', "constraint"),
          Map.entry('d', "dependency"),
          Map.entry('D', "chdir"),
          Map.entry('e', "error"),
          Map.entry('G', "gpus"),
          Map.entry('H', "hold"),
          Map.entry('J', "job-name"),
          Map.entry('k', "no-kill"),
          Map.entry('L', "licenses"),
          Map.entry('M', "clusters"),
          Map.entry('n', "ntasks"),
          Map.entry('N', "nodes"),
          Map.entry('o', "output"),
          Map.entry('O', "overcommit"),
          Map.entry('p', "partition"),
          Map.entry('q', "qos"),
          Map.entry('Q', "quiet"),
          Map.entry('s', "oversubscribe"),
          Map.entry('t', "time"),
          Map.entry('v', "verbose"),
          Map.entry('w', "nodelist"),
          Map.entry('W', "wait"),
          Map.entry('x', "exclude"));

  private static final Set<String> WITHOUT_VALUE =
      Set.of(
          "contiguous",
          "exclusive",
          "get-user-env",
          "hold",
          "ignore-pbs",
          "nice",
          "no-kill",
          "no-requeue",
          "overcommit",
          "oversubscribe",
          "parsable",
          "propagate",
          "quiet",
          "reboot",
          "requeue",
          "spread-job",
          "test-only",
          "use-min-nodes",
          "verbose",
          "wait");

  private static final String NO_SCRIPT =
      "Gleaner writes the batch script. Give the command after --.";
  private static final String OWN_OUTPUT =
      "Gleaner collects the output. Read it with gleaner logs.";
  private static final String MUST_SUBMIT =
      "Gleaner needs sbatch to submit the job and print its id.";
  private static final String ONE_NODE =
      "Each allocation is one task on one node. Use -p for the number of items at once.";

  private static final Map<String, String> REFUSED =
      Map.ofEntries(
          Map.entry("wrap", NO_SCRIPT),
          Map.entry("array", ONE_NODE),
          Map.entry("output", OWN_OUTPUT),
          Map.entry("error", OWN_OUTPUT),
          Map.entry("chdir", "Commands run in the current folder, or in that of --workdir."),
          Map.entry("requeue", "Gleaner replaces allocations itself."),
          Map.entry("clusters", "Set SLURM_CLUSTERS, so that all Slurm commands use that cluster."),
          Map.entry("wait", MUST_SUBMIT),
          Map.entry("quiet", MUST_SUBMIT),
          Map.entry("test-only", MUST_SUBMIT));

  /** The variables that sbatch takes as defaults, and that Gleaner's request does not override. */
  private static final Map<String, String> VARIABLES =
      Map.of(
          "SBATCH_ACCOUNT",
          "account",
          "SBATCH_CONSTRAINT",
          "constraint",
          "SBATCH_EXCLUSIVE",
          "exclusive",
          "SBATCH_PARTITION",
          "partition",
          "SBATCH_QOS",
          "qos",
          "SBATCH_RESERVATION",
          "reservation",
          "SBATCH_TIMELIMIT",
          "time",
          "SLURM_CLUSTERS",
          "clusters");

  /** Matches one piece of a word: quoted text, an escaped character, or plain characters. */
  private static final Pattern PIECE =
      Pattern.compile("(?s)'([^']*+)'|\"((?:[^\"\\\\]|\\\\.)*+)\"|\\\\(.)|([^\\s'\"\\\\]++)");

  private final List<Option> options;
  private final Map<String, String> values;

  /** An option by its long name, with the words in which the user gave it. */
  private record Option(String name, List<String> words) {}

  private SbatchOptions(List<Option> options, Map<String, String> values) {
    this.options = options;
    this.values = values;
  }

  /** Reads options that are already split into words, or throws a configuration error. */
  public static SbatchOptions of(List<String> words) {
    return read(words, /* refusesSome= */ true);
  }

  /** Reads the {@code #SBATCH} lines of a script, and skips those that sbatch would reject. */
  static SbatchOptions ofDirectives(List<String> lines) {
    List<Option> options = new ArrayList<>();
    Map<String, String> values = new HashMap<>();
    for (String line : lines) {
      try {
        SbatchOptions some = read(split(line), /* refusesSome= */ false);
        options.addAll(some.options);
        values.putAll(some.values);
      } catch (GleanerException e) {
        // The line asks for nothing that sbatch would grant.
      }
    }
    return new SbatchOptions(options, values);
  }

  private static SbatchOptions read(List<String> words, boolean refusesSome) {
    Map<String, String> values = new HashMap<>();
    List<Option> options = new ArrayList<>();
    int next = 0;
    while (next < words.size()) {
      int start = next;
      String word = words.get(next++);
      refuseIf(
          !word.matches("(?s)--?[A-Za-z].*"),
          "'%s' is not an option of sbatch. Write options as in --partition=long.".formatted(word));
      boolean isLong = word.startsWith("--");
      String[] parts =
          isLong
              ? word.substring(2).split("=", 2)
              : new String[] {longName(word), word.substring(2)};
      String name =
          !refusesSome && parts[0].equals("tasks-per-node") ? "ntasks-per-node" : parts[0];
      boolean hasValue = parts.length == 2 && (isLong || !parts[1].isEmpty());
      String value = hasValue ? parts[1] : "";
      if (!hasValue
          && !WITHOUT_VALUE.contains(name)
          && next < words.size()
          && !words.get(next).startsWith("-")) {
        value = words.get(next++);
      }
      boolean severalTasks =
          name.matches("nodes|ntasks|ntasks-per-node") && !value.matches("1|1-1");
      String objection = severalTasks ? ONE_NODE : REFUSED.get(name);
      refuseIf(
          refusesSome && objection != null,
          "sbatch's option --%s cannot be used. %s".formatted(name, objection));
      values.put(name, value);
      options.add(new Option(name, List.copyOf(words.subList(start, next))));
    }
    return new SbatchOptions(options, values);
  }

  private static String longName(String shortOption) {
    return LONG_NAMES.getOrDefault(shortOption.charAt(1), shortOption.substring(1, 2));
  }

  /** Splits a line into words by the shell's rules for quotes, without expanding anything. */
  public static List<String> split(String line) {
    List<String> words = new ArrayList<>();
    Matcher piece = PIECE.matcher(line);
    int at = 0;
    while (at < line.length()) {
      if (Character.isWhitespace(line.charAt(at))) {
        at++;
        continue;
      }
      StringBuilder word = new StringBuilder();
      while (at < line.length() && !Character.isWhitespace(line.charAt(at))) {
        refuseIf(
            !piece.region(at, line.length()).lookingAt(),
            "A quote in the options for sbatch is never closed: " + line);
        word.append(unquoted(piece));
        at = piece.end();
      }
      words.add(word.toString());
    }
    return words;
  }

  private static String unquoted(Matcher piece) {
    if (piece.group(2) != null) {
      return piece.group(2).replaceAll("\\\\([\"\\\\$`])", "$1");
    }
    return piece.group(1) != null ? piece.group(1) : piece.group(piece.group(3) != null ? 3 : 4);
  }

  /** Returns these options with the defaults that sbatch will find in this environment. */
  public SbatchOptions withDefaultsFrom(Map<String, String> env) {
    Map<String, String> all = new HashMap<>(values);
    VARIABLES.forEach((variable, name) -> {
      if (env.containsKey(variable)) {
        all.putIfAbsent(name, env.get(variable));
      }
    });
    return new SbatchOptions(options, all);
  }

  /**
   * Returns these options for a site that gives this many bytes with each CPU, unless that is 0.
   * They read as if they had --mem-per-cpu, but do not pass it on.
   */
  public SbatchOptions withCpuMemory(long bytes) {
    Map<String, String> all = new HashMap<>(values);
    if (bytes > 0) {
      all.put("mem-per-cpu", Long.toString(bytes / MemorySize.MIB));
    }
    return new SbatchOptions(options, all);
  }

  /** Returns these options without those that ask for GPUs or depend on them. */
  SbatchOptions withoutGpus() {
    Predicate<String> isAboutGpus = name -> name.contains("gpu") || name.equals("gres");
    List<Option> kept = new ArrayList<>(options);
    kept.removeIf(option -> isAboutGpus.test(option.name()));
    Map<String, String> keptValues = new HashMap<>(values);
    keptValues.keySet().removeIf(isAboutGpus);
    String others =
        Stream.of(value("gres").orElse("").split(",", -1))
            .filter(it -> Resources.gpusIn(it) == 0)
            .collect(Collectors.joining(","));
    if (!others.isEmpty()) {
      kept.add(new Option("gres", List.of("--gres=" + others)));
      keptValues.put("gres", others);
    }
    return new SbatchOptions(kept, keptValues);
  }

  /** Returns true if the user gave no option. */
  public boolean isEmpty() {
    return options.isEmpty();
  }

  /** Returns the options as arguments for {@code sbatch}. */
  public List<String> words() {
    return words(name -> true);
  }

  /** Returns the options whose long names pass a test, as arguments for {@code sbatch}. */
  List<String> words(Predicate<String> wanted) {
    return options.stream()
        .filter(option -> wanted.test(option.name()))
        .flatMap(option -> option.words().stream())
        .toList();
  }

  /** Returns the number of GPUs that these options ask for on one node, which may be 0. */
  int gpus() {
    int generic = value("gres").map(Resources::gpusIn).orElse(0);
    return generic > 0 ? generic : count("gpus", "gpus-per-node", "gpus-per-task");
  }

  /** Returns the number in a value such as {@code 4} or {@code a100:4}, or else 0. */
  int count(String... names) {
    return value(names)
        .map(text -> text.substring(text.lastIndexOf(':') + 1))
        .filter(text -> text.matches("[0-9]{1,9}"))
        .map(Integer::parseInt)
        .orElse(0);
  }

  /** Returns the value of the first of these options that was given, by their long names. */
  public Optional<String> value(String... names) {
    return Stream.of(names).flatMap(name -> Stream.ofNullable(values.get(name))).findFirst();
  }

  /** Returns true if the user gave an option with one of these names. */
  public boolean has(String... names) {
    return value(names).isPresent();
  }
}
