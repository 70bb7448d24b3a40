package io.gleaner.faults.places;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.gleaner.faults.process.Command;
import io.gleaner.faults.servers.Rigs;
import io.gleaner.faults.ssh.ExclusiveHosts;
import io.gleaner.servers.Promised;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Runs each program of programs.sh directly, and then under Gleaner in every place, as a command
 * and from Python. What they print and the files that they leave must be equal, unless Gleaner
 * names the cause.
 */
@Tag("software")
@ExtendWith(ExclusiveHosts.class)
class PlacesE2E {
  /** A regular expression that selects some trials by their titles. */
  private static final String WANTED = System.getProperty("gleaner.trials", ".*");

  private static final Path SCRIPTS = Path.of("src/test/resources/io/gleaner/faults/places");

  /**
   * Copies the program, the scripts and the Python package into a new folder that anybody may use.
   */
  private static final String INSTALL =
      """
      folder=$(mktemp -d -p "$1")
      cp -RL "$2/." "$3/." "$folder"
      mkdir "$folder/python"
      cp -R ../../python/src/gleaner "$("$GLEANER_TEST_PYTHON" -c 'import cloudpickle; print(*cloudpickle.__path__)')" "$folder/python"
      "$folder/bin/gleaner" archive-classes >/dev/null 2>&1 || true
      chmod -R a+rX "$folder"
      mkdir -m 777 "$folder/work"
      echo "$folder"
      """;

  private static String here = "";
  private static String onCluster = "";
  private static String forEngines = "";

  private enum Place {
    LOCAL("local"),
    SSH("ssh"),
    SOFTWARE("software"),
    SLURM("slurm"),
    DOCKER("container", "docker", "busybox"),
    PODMAN("container", "podman", "busybox"),
    APPTAINER("container", "apptainer", "/var/tmp/gleaner-engines/busybox.sif");

    private final String words;

    Place(String... words) {
      this.words = String.join(" ", words);
    }

    /** Returns what compare.sh prints for a program. */
    String compare(String program, String caller) {
      String line =
          "timeout 240 bash %1$s/compare.sh %1$s/work " + String.join(" ", program, caller, words);
      return bash(
          switch (this) {
            case LOCAL, SSH, SOFTWARE -> line.formatted(here);
            case SLURM -> "ssh login " + line.formatted(onCluster);
            case DOCKER, PODMAN, APPTAINER -> Rigs.ENGINES + " user " + line.formatted(forEngines);
          });
    }
  }

  @BeforeAll
  static void install() throws IOException {
    Promised.orSkip("software");
    Path program = Path.of(System.getProperty("gleaner.program")).toRealPath().resolve("../..");
    String[] sources = {program.normalize().toString(), SCRIPTS.toString()};
    // The cluster's hosts do not see this machine's /tmp.
    here = bash(INSTALL, "/tmp", sources[0], sources[1]);
    onCluster = bash(INSTALL, bash("echo \"$GLEANER_TEST_SHARED\""), sources[0], sources[1]);
    forEngines = bash(INSTALL, "/srv/gleaner-engines", sources[0], sources[1]);
  }

  @AfterAll
  static void remove() {
    if (!forEngines.isEmpty()) {
      bash("rm -rf \"$@\"", here, onCluster, forEngines);
    }
  }

  @TestFactory
  @Execution(ExecutionMode.CONCURRENT)
  Stream<DynamicTest> aProgramBehavesAsItDoesWithoutGleanerOrTheCauseIsNamed() throws IOException {
    List<String> programs =
        Pattern.compile("(?m)^program_(\\w+)")
            .matcher(Files.readString(SCRIPTS.resolve("programs.sh")))
            .results()
            .map(found -> found.group(1))
            .toList();
    List<DynamicTest> trials = new ArrayList<>();
    for (Place place : Place.values()) {
      for (String caller : List.of("command", "python")) {
        for (String program : programs) {
          trials.add(
              DynamicTest.dynamicTest(
                  String.join(" ", place.name(), caller, program),
                  () -> {
                    String verdict = place.compare(program, caller);
                    assumeFalse(verdict.equals("skipped"), "It cannot be called from Python.");
                    assertThat(verdict).isIn("equal", "named");
                  }));
        }
      }
    }
    return trials.stream().filter(trial -> trial.getDisplayName().matches(WANTED));
  }

  /** Runs a script with the cluster's ssh on the PATH, and returns what it prints. */
  private static String bash(String script, String... arguments) {
    List<String> command =
        new ArrayList<>(
            List.of("bash", "-ec", "env=$(\"$0\" env); eval \"$env\"; " + script, Rigs.SLURM));
    command.addAll(List.of(arguments));
    return Command.output(command).strip();
  }
}
