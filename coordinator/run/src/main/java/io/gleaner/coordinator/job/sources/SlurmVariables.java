package io.gleaner.coordinator.job.sources;

import io.gleaner.command.ArrayIndexUse;
import io.gleaner.command.Code;
import io.gleaner.command.Code.VariableUse;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.settings.ArrayIndex;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.Naming;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the variables of Slurm that a command relies on, and that would be empty, or the same for
 * all items, although each task of an array has its own.
 */
public final class SlurmVariables {
  private static final String INDEX = ArrayIndex.VARIABLE;

  /** Matches the variables that belong to a whole Slurm job, and that scripts name files after. */
  private static final String JOB_VARIABLE = "SLURM_(?:JOB_?ID|TMPDIR)";

  /** Matches a word in which a shell expands a variable of Slurm, or a line that builds a path. */
  private static final String MAY_NAME_FILE = "(?is).*(\\$\\{?SLURM_|/|tmp|scratch|dir|path).*";

  /** These only print, test or look up a value, or make a name of their own from it. */
  private static final Set<String> HARMLESS_PROGRAMS =
      Set.of("echo printf test [ [[ scontrol squeue sacct sstat seff mktemp".split(" "));

  /** Matches a part of a name that differs between the items that run at the same time. */
  private static final String PER_ITEM =
      INDEX + "|GLEANER_(ITEM_INDEX|SLOT)|\\$\\$|\\$\\{?(1|RANDOM|BASHPID)\\b|(?<!\\$)\\{[#%/.]*}";

  private static final Set<String> SCRATCH_VARIABLES =
      Set.of("TMPDIR", "LOCAL_SCRATCH", "LSCRATCH");
  private static final String SCRATCH = "\\$(?:%1$s|\\{%1$s(?::-[^}]*)?})";
  private static final String FIXED_FILE = "/[\\w.][\\w./+-]*+(?![$*{`])";
  private static final String OF_ALLOCATION =
      "SLURM_(?:MEM_PER_\\w+|CPUS_ON_NODE|JOB_CPUS_PER_NODE|NTASKS\\w*|NPROCS)";
  private static final String SEVERAL_TASKS =
      "(?:.*\\s)?(?:--n?tasks(?:-per-node)?[=\\s]|-n)\\s*(?!1\\b)[0-9].*";

  private final JobDescription job;
  private final Map<String, String> env;

  /** The scripts, followed by the command. A stream handler serves many items, and has none. */
  private final List<Code> parts;

  /** Where the commands run. */
  public enum Place {
    /** Commands inherit the variables of the run. */
    HERE,
    /** Commands run in a Slurm job, which is not a task of an array. */
    SLURM,
    /** Commands get only the variables that the user names. */
    ELSEWHERE
  }

  /** Takes the Job's command and scripts. */
  public SlurmVariables(JobDescription job, Map<String, String> env) {
    this.job = job;
    this.env = env;
    List<Code> code = job.handler().isStream() ? List.of() : job.reading(env).certainCode();
    this.parts = code.stream().sorted(Comparator.comparing(SlurmVariables::isCommand)).toList();
  }

  private static boolean isCommand(Code part) {
    return part.origin() == Code.Origin.COMMAND;
  }

  /** Returns the scripts that have {@code #SBATCH} lines. */
  public List<Code> jobScripts() {
    return parts.stream().filter(part -> !part.directives().isEmpty()).toList();
  }

  /** Returns a sentence or two for each variable that the user should know about. */
  public List<String> advice(Place where, Naming naming) {
    Place place = where == Place.HERE && job.handler().usesContainer() ? Place.ELSEWHERE : where;
    List<String> advice = new ArrayList<>();
    aboutIndex(place, naming).ifPresent(advice::add);
    parts.stream()
        .flatMap(part -> aboutJobId(part, place).stream())
        .findFirst()
        .ifPresent(advice::add);
    parts.stream().flatMap(part -> aboutScratch(part).stream()).findFirst().ifPresent(advice::add);
    if (place == Place.SLURM) {
      parts.stream().flatMap(this::aboutSizes).forEach(advice::add);
    }
    parts.stream().flatMap(part -> aboutOthers(part, place, naming).stream()).forEach(advice::add);
    return advice;
  }

  private Optional<String> aboutIndex(Place place, Naming naming) {
    if (job.handler().get(JobSettings.ARRAY_INDEX)
        || isSet(INDEX, place)
        || new ArrayIndexUse(job.handler(), job.reading(env), env).isTakenFromArgument()) {
      return Optional.empty();
    }
    String remedy =
        job.handler().columns()
            ? "Add %s, with the column that holds the array's index."
                .formatted(envOption(INDEX, "{COLUMN}", naming))
            : "Use the array's indexes as the items, and add %s."
                .formatted(envOption(INDEX, job.handler().style().item(), naming));
    return parts.stream()
        .filter(part -> part.reads(INDEX) && !part.assigned().contains(INDEX))
        .findFirst()
        .map(part -> "%s uses %s, which is not set. %s".formatted(part.name(), INDEX, remedy));
  }

  private Optional<String> aboutJobId(Code part, Place place) {
    if (place != Place.SLURM && part.directives().isEmpty()) {
      return Optional.empty();
    }
    return usesOfSlurm(part)
        .filter(use -> use.name().matches(JOB_VARIABLE) && use.context().matches(MAY_NAME_FILE))
        .filter(use -> !Pattern.compile(PER_ITEM).matcher(use.context()).find())
        .map(VariableUse::name)
        .filter(name -> !isAssigned(name))
        .findFirst()
        .map(name ->
            "%s uses %s, which is %s, so they share any file or folder that is named after it. Add $GLEANER_ITEM_INDEX to such names, or use mktemp."
                .formatted(
                    part.name(),
                    name,
                    place == Place.SLURM || isSet(name, place)
                        ? "the same for items that run side by side"
                        : "empty for all items"));
  }

  /** Many clusters give each job a scratch folder of its own, as each container has. */
  private Optional<String> aboutScratch(Code part) {
    if (part.directives().isEmpty() || job.handler().usesContainer()) {
      return Optional.empty();
    }
    return part.uses().stream()
        .filter(use -> SCRATCH_VARIABLES.contains(use.name()) && namesFixedFile(use))
        .map(VariableUse::name)
        .filter(name -> !isAssigned(name) && !part.assigned().contains(name))
        .findFirst()
        .map(name ->
            "%1$s uses fixed names in $%2$s, which the items that run side by side share. Give each its own folder by beginning the script with: export %2$s=$(mktemp -d -p \"$%2$s\")"
                .formatted(part.name(), name));
  }

  private static boolean namesFixedFile(VariableUse use) {
    String folder = SCRATCH.formatted(use.name());
    return (use.program().matches("cd|pushd") && use.context().matches(folder))
        || (!use.program().equals("mktemp")
            && Pattern.compile(folder + FIXED_FILE).matcher(use.context()).find());
  }

  /** Slurm's variables and defaults describe an allocation, which holds several items. */
  private Stream<String> aboutSizes(Code part) {
    boolean hasTasks = part.directives().stream().anyMatch(it -> it.matches(SEVERAL_TASKS));
    Stream<String> variables =
        usesOfSlurm(part)
            .filter(use -> use.context().contains("$") && use.name().matches(OF_ALLOCATION))
            .map(VariableUse::name)
            .distinct()
            .filter(
                name -> (hasTasks || !name.matches("SLURM_(NTASKS.*|NPROCS)")) && !isGiven(name))
            .map(name ->
                "%s uses %s, which describes the whole allocation or is empty. For an item's share, use $%s."
                    .formatted(
                        part.name(),
                        name,
                        name.contains("MEM") ? "GLEANER_MEMORY_MB" : "GLEANER_CPUS"));
    Stream<String> steps =
        part.calls().stream()
            .filter(call -> hasTasks && call.get(0).equals("srun"))
            .filter(call -> call.stream().noneMatch(it -> it.matches("(-n|--ntasks).*")))
            .limit(1)
            .map(call ->
                "%s calls srun without -n, which would start one task. Give it the number."
                    .formatted(part.name()));
    return Stream.concat(variables, steps);
  }

  /** Slurm sets its other variables, except those of an array. Other places set none. */
  private Optional<String> aboutOthers(Code part, Place place, Naming naming) {
    boolean lacksAll = place != Place.SLURM && !part.directives().isEmpty();
    List<String> unset =
        usesOfSlurm(part)
            .filter(use -> !use.hasDefault())
            .map(VariableUse::name)
            .filter(name -> lacksAll || name.startsWith("SLURM_ARRAY_"))
            .filter(name -> !name.equals(INDEX) && !name.matches(JOB_VARIABLE))
            .distinct()
            .filter(name -> !isSet(name, place) && !part.assigned().contains(name))
            .toList();
    return unset.stream()
        .findFirst()
        .map(first ->
            "%s uses %s, which %s not set. Give a value, as in %s."
                .formatted(
                    part.name(),
                    String.join(" and ", unset),
                    unset.size() == 1 ? "is" : "are",
                    envOption(first, "VALUE", naming)));
  }

  private boolean isSet(String name, Place place) {
    return isGiven(name) || (place == Place.HERE && env.containsKey(name));
  }

  /** Returns whether the user gives the command a value, or exports the run's own to it. */
  private boolean isGiven(String name) {
    return isAssigned(name) || WorkSources.exported(job, env).containsKey(name);
  }

  private boolean isAssigned(String name) {
    return job.handler().setup().assigns(name)
        || parts.stream().anyMatch(part -> isCommand(part) && part.assigned().contains(name));
  }

  private static Stream<VariableUse> usesOfSlurm(Code part) {
    return part.uses().stream()
        .filter(
            use -> use.name().startsWith("SLURM_") && !HARMLESS_PROGRAMS.contains(use.program()));
  }

  private static String envOption(String name, String value, Naming naming) {
    return (naming == Naming.METHOD ? "env(\"%s\", \"%s\")" : "--env '%s=%s'")
        .formatted(name, value);
  }
}
