package io.gleaner.coordinator.job.sources;

import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.settings.ArrayIndex;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.Naming;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the variables of Slurm that a command relies on, and that would be empty, or the same for
 * all items, although each task of an array has its own.
 */
public final class SlurmVariables {
  private static final String INDEX = ArrayIndex.VARIABLE;
  private static final String ARRAY_OPTION = "(?:.*\\s)?(?:--array[=\\s]|-a\\s*[0-9]).*";

  /** Matches code that takes the index from the script's first argument. */
  private static final String INDEX_FROM_ARGUMENT =
      INDEX + "(=|:?[-=])\"?\\$\\{?1\\b|\\$\\{1:?-\"?\\$\\{?" + INDEX;

  /** Matches the variables that belong to a whole Slurm job, and that scripts name files after. */
  private static final String JOB_VARIABLE = "SLURM_(?:JOB_?ID|TMPDIR)";

  /** Matches a line in which a shell expands a variable of Slurm, or that seems to build a path. */
  private static final String MAY_NAME_FILE = "(?i).*(\\$\\{?SLURM_|/|tmp|scratch|dir|path).*";

  /** Matches a line that only prints, tests or looks up a value, and names no file after it. */
  private static final String HARMLESS =
      "(echo|printf)\\s(?!.*(>\\s*|\\|\\s*tee\\s+(-a\\s+)?)[^\\s;]*SLURM_)[^;]*"
          + "|((el)?if\\s+)?\\[+\\s+-[nz]\\s[^]]*]+(?!.*SLURM_).*|(scontrol|squeue|sacct|sstat|seff)\\s[^>]*";

  /** Matches a part of a name that differs between the items that run at the same time. */
  private static final String PER_ITEM =
      INDEX + "|GLEANER_(ITEM_INDEX|SLOT)|\\$\\$|\\$\\{?(1|RANDOM|BASHPID)\\b|(?<!\\$)\\{[#%/.]*}";

  /** Matches a variable of Slurm that a shell expands without a default. Its group is the name. */
  private static final String WITHOUT_DEFAULT = "\\$\\{?(SLURM_\\w++)(?!:?[-=+])";

  private static final String SCRATCH = "\\$\\{?(TMPDIR|LOCAL_SCRATCH|LSCRATCH)(?::-[^}]*)?}?\"?";
  private static final String FIXED_SCRATCH_FILE = SCRATCH + "/[\\w.][\\w./+-]*+(?![$*{]|\"\\$)";
  private static final String ENTERED_SCRATCH = "\\b(?:cd|pushd)\\s+\"?" + SCRATCH + "(?![\\w/])";
  private static final String OF_ALLOCATION =
      "\\$\\{?(SLURM_(?:MEM_PER_\\w+|CPUS_ON_NODE|JOB_CPUS_PER_NODE|NTASKS\\w*|NPROCS))";
  private static final String SEVERAL_TASKS =
      "(?:.*\\s)?(?:--n?tasks(?:-per-node)?[=\\s]|-n)\\s*(?!1\\b)[0-9].*";
  private static final String SRUN_WITHOUT_COUNT =
      "(?:.*[;&|(]\\s*)?srun\\s(?!(?:.*\\s)?(?:-n|--ntasks)).*";

  private final JobDescription job;
  private final Map<String, String> env;
  private final CommandCode code;

  /** Where the commands run. */
  public enum Place {
    /** Commands inherit the variables of the run. */
    HERE,
    /** Commands run in a Slurm job, which is not a task of an array. */
    SLURM,
    /** Commands get only the variables that the user names. */
    ELSEWHERE
  }

  /** Reads the Job's command and scripts. */
  public SlurmVariables(JobDescription job, Map<String, String> env) {
    this.job = job;
    this.env = env;
    this.code = CommandCode.of(job, env);
  }

  public CommandCode code() {
    return code;
  }

  /**
   * Returns whether workers should set {@link ArrayIndex#VARIABLE}, because a script asks for an
   * array and nothing else sets it.
   */
  public boolean needsArrayIndex() {
    return arrayScript().isPresent()
        && !job.handler().columns()
        && !env.containsKey(INDEX)
        && !isGiven(INDEX)
        && !takesIndexFromArgument();
  }

  /** Such a script has worked without the variable, and may rely on the item's leading zeros. */
  private boolean takesIndexFromArgument() {
    List<String> uses =
        parts()
            .flatMap(SlurmVariables::linesWithSlurm)
            .filter(line -> line.contains(INDEX))
            .toList();
    List<String> fallbacks =
        uses.stream().filter(Pattern.compile(INDEX_FROM_ARGUMENT).asPredicate()).toList();
    return !fallbacks.isEmpty()
        && (fallbacks.size() == uses.size()
            || fallbacks.stream().anyMatch(Pattern.compile(INDEX + ":?=").asPredicate()));
  }

  /** Returns a sentence or two for each variable that the user should know about. */
  public List<String> advice(Place where, Naming naming) {
    if (code.scripts().isEmpty() && !code.line().contains("SLURM_")) {
      return List.of();
    }
    Place place = where == Place.HERE && job.handler().usesContainer() ? Place.ELSEWHERE : where;
    List<String> advice = new ArrayList<>();
    aboutIndex(place, naming).ifPresent(advice::add);
    parts().flatMap(part -> aboutJobId(part, place).stream()).findFirst().ifPresent(advice::add);
    parts().flatMap(part -> aboutScratch(part).stream()).findFirst().ifPresent(advice::add);
    if (place == Place.SLURM) {
      parts().flatMap(this::aboutSizes).forEach(advice::add);
    }
    parts().flatMap(part -> aboutOthers(part, place, naming).stream()).forEach(advice::add);
    return advice;
  }

  private Optional<String> aboutIndex(Place place, Naming naming) {
    if (job.handler().get(JobSettings.ARRAY_INDEX)) {
      return arrayScript()
          .map(
              script ->
                  "%s asks for an array, so %s is set to each item that is a whole number."
                      .formatted(script.name(), INDEX));
    }
    if (isSet(INDEX, place) || takesIndexFromArgument()) {
      return Optional.empty();
    }
    String remedy =
        job.handler().columns()
            ? "Add %s, with the column that holds the array's index."
                .formatted(envOption(INDEX, "{COLUMN}", naming))
            : "Use the array's indexes as the items, and add %s."
                .formatted(envOption(INDEX, job.handler().style().item(), naming));
    return parts()
        .filter(part -> has(part, "\\b" + INDEX + "\\b"))
        .findFirst()
        .map(part -> "%s uses %s, which is not set. %s".formatted(part.name(), INDEX, remedy));
  }

  private Optional<String> aboutJobId(CommandCode.Script part, Place place) {
    if (place != Place.SLURM && part.directives().isEmpty()) {
      return Optional.empty();
    }
    return linesWithSlurm(part)
        .filter(line -> !line.matches(HARMLESS) && !line.contains("mktemp"))
        .filter(line -> line.matches(MAY_NAME_FILE))
        .flatMap(line -> Stream.of(line.split("[\\s;]+", -1)))
        .filter(Pattern.compile(PER_ITEM).asPredicate().negate())
        .flatMap(word -> names("\\b(" + JOB_VARIABLE + ")\\b", word))
        .filter(name -> !isAssigned(name))
        .findFirst()
        .map(
            name ->
                "%s uses %s, which is %s, so they share any file or folder that is named after it. Add $GLEANER_ITEM_INDEX to such names, or use mktemp."
                    .formatted(
                        part.name(),
                        name,
                        place == Place.SLURM || isSet(name, place)
                            ? "the same for items that run side by side"
                            : "empty for all items"));
  }

  /** Many clusters give each job a scratch folder of its own, as each container has. */
  private Optional<String> aboutScratch(CommandCode.Script part) {
    if (part.directives().isEmpty() || job.handler().usesContainer()) {
      return Optional.empty();
    }
    return part.statements()
        .filter(line -> !line.contains("mktemp"))
        .flatMap(
            line -> Stream.concat(names(FIXED_SCRATCH_FILE, line), names(ENTERED_SCRATCH, line)))
        .filter(
            name ->
                !isAssigned(name)
                    && part.statements().noneMatch(Pattern.compile(assignment(name)).asPredicate()))
        .findFirst()
        .map(
            name ->
                "%1$s uses fixed names in $%2$s, which the items that run side by side share. Give each its own folder by beginning the script with: export %2$s=$(mktemp -d -p \"$%2$s\")"
                    .formatted(part.name(), name));
  }

  /** Slurm's variables and defaults describe an allocation, which holds several items. */
  private Stream<String> aboutSizes(CommandCode.Script part) {
    boolean hasTasks = part.directives().stream().anyMatch(it -> it.matches(SEVERAL_TASKS));
    Stream<String> variables =
        linesWithSlurm(part)
            .filter(line -> !line.matches(HARMLESS))
            .flatMap(line -> names(OF_ALLOCATION, line))
            .distinct()
            .filter(
                name -> (hasTasks || !name.matches("SLURM_(NTASKS.*|NPROCS)")) && !isGiven(name))
            .map(
                name ->
                    "%s uses %s, which describes the whole allocation or is empty. For an item's share, use $%s."
                        .formatted(
                            part.name(),
                            name,
                            name.contains("MEM") ? "GLEANER_MEMORY_MB" : "GLEANER_CPUS"));
    Stream<String> steps =
        part.statements()
            .filter(line -> hasTasks && line.matches(SRUN_WITHOUT_COUNT))
            .limit(1)
            .map(
                line ->
                    "%s calls srun without -n, which would start one task. Give it the number."
                        .formatted(part.name()));
    return Stream.concat(variables, steps);
  }

  /** Slurm sets its other variables, except those of an array. Other places set none. */
  private Optional<String> aboutOthers(CommandCode.Script part, Place place, Naming naming) {
    boolean lacksAll = place != Place.SLURM && !part.directives().isEmpty();
    List<String> unset =
        linesWithSlurm(part)
            .filter(line -> !line.matches(HARMLESS))
            .flatMap(line -> names(WITHOUT_DEFAULT, line))
            .filter(name -> lacksAll || name.startsWith("SLURM_ARRAY_"))
            .filter(name -> !name.equals(INDEX) && !name.matches(JOB_VARIABLE))
            .distinct()
            .filter(name -> !isSet(name, place) && !has(part, assignment(name)))
            .toList();
    return unset.stream()
        .findFirst()
        .map(
            first ->
                "%s uses %s, which %s not set. Give a value, as in %s."
                    .formatted(
                        part.name(),
                        String.join(" and ", unset),
                        unset.size() == 1 ? "is" : "are",
                        envOption(first, "VALUE", naming)));
  }

  private Optional<CommandCode.Script> arrayScript() {
    return code.scripts().stream()
        .filter(script -> script.directives().stream().anyMatch(it -> it.matches(ARRAY_OPTION)))
        .findFirst();
  }

  private Stream<CommandCode.Script> parts() {
    return Stream.concat(
        code.scripts().stream(),
        Stream.of(new CommandCode.Script("the command", code.line(), /* isInCommand= */ false)));
  }

  private boolean isSet(String name, Place place) {
    return isGiven(name) || (place == Place.HERE && env.containsKey(name));
  }

  /** Returns whether the user gives the command a value, or exports the run's own to it. */
  private boolean isGiven(String name) {
    return isAssigned(name) || WorkSources.exported(job, env).containsKey(name);
  }

  private boolean isAssigned(String name) {
    return job.handler().setup().variables().stream().anyMatch(it -> it.startsWith(name + "="))
        || Pattern.compile(assignment(name)).matcher(code.line()).find();
  }

  /** Returns a pattern for an assignment that does not just repeat the variable's value. */
  private static String assignment(String name) {
    return "\\b" + name + "=(?!\"?\\$\\{?" + name + ")";
  }

  private static Stream<String> linesWithSlurm(CommandCode.Script part) {
    return part.statements().filter(line -> line.contains("SLURM_"));
  }

  private static boolean has(CommandCode.Script part, String pattern) {
    return linesWithSlurm(part).anyMatch(Pattern.compile(pattern).asPredicate());
  }

  private static Stream<String> names(String pattern, String line) {
    return Pattern.compile(pattern).matcher(line).results().map(match -> match.group(1));
  }

  private static String envOption(String name, String value, Naming naming) {
    return (naming == Naming.METHOD ? "env(\"%s\", \"%s\")" : "--env '%s=%s'")
        .formatted(name, value);
  }
}
