package io.gleaner.coordinator.job.sources;

import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What the place of the workers and the calling program add to a Job's {@link WorkSources}.
 *
 * @param areLikeOurs whether commands get this process's variables and this system's programs
 * @param image the image of pods, or null
 * @param libraries the class path of the program whose class is the handler
 */
public record Surroundings(
    boolean areLikeOurs, @Nullable String image, Map<Setup, String> setups, List<Path> libraries) {
  /** The surroundings of workers on this machine. */
  public static final Surroundings LOCAL = new Surroundings(true, null, Map.of(), List.of());

  /** Matches the options of a JVM that concern only its memory, speed and logging. */
  private static final Pattern TUNING =
      Pattern.compile("-X(ms|mx|mn|ss|log|share).*|-XX:.*|-verbose.*|-Djava\\.io\\.tmpdir=.*|");

  /** The options that set up or configure the surroundings. One that is not given is empty. */
  public enum Setup {
    SSH_SETUP("--setup"),
    SBATCH("the environment that --slurm exports"),
    POD_TEMPLATE("the pod template"),
    CONTAINER_ARGUMENTS("--container-arg"),
    JAVA_OPTIONS("the workers' Java options");

    final String label;

    Setup(String label) {
      this.label = label;
    }
  }

  /** Returns the surroundings of workers that have only what is sent to them. */
  public static Surroundings remote(@Nullable String image) {
    return new Surroundings(false, image, Map.of(), List.of());
  }

  /** Returns a copy with the value of an option. */
  public Surroundings with(Setup option, String value) {
    Map<Setup, String> all = new EnumMap<>(Setup.class);
    all.putAll(setups);
    all.merge(option, value, String::concat);
    return new Surroundings(areLikeOurs, image, all, libraries);
  }

  /** Returns a copy for a Java handler whose workers get these options. */
  public Surroundings withJavaOptions(List<String> options) {
    return with(
        Setup.JAVA_OPTIONS,
        options.stream()
            .filter(TUNING.asMatchPredicate().negate())
            .map(option -> option + "\0")
            .collect(Collectors.joining()));
  }

  /** Returns a copy for a Java handler that is part of a program with this class path. */
  public Surroundings withLibraries(List<Path> classPath) {
    return new Surroundings(areLikeOurs, image, setups, classPath);
  }
}
