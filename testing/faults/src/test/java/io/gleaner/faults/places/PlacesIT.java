package io.gleaner.faults.places;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.gleaner.faults.process.Command;
import io.gleaner.faults.ssh.StandInSsh;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A sample of {@link PlacesE2E} for the default stages, with a stand-in for its SSH host. */
class PlacesIT {
  private static final String COMPARE =
      """
      cp src/test/resources/io/gleaner/faults/places/*.sh "$1"
      cd "$1"
      mkdir -p work python/cloudpickle
      cp far.rc login2.rc
      printf '#!/bin/sh\\nexec "$PROGRAM" "$@"\\n' >bin/gleaner
      chmod +x bin/gleaner
      PROGRAM=$2 timeout 240 bash "$1/compare.sh" "$1/work" "$3" command "$4"
      """;

  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource({
    "is_an_array_script, local, equal",
    "has_awkward_names, ssh, equal",
    "writes_a_second_output, ssh, named"
  })
  void aProgramBehavesAsItDoesWithoutGleanerOrTheCauseIsNamed(
      String program, String place, String verdict) {
    assumeTrue(Files.exists(Path.of("/usr/bin/python3")), "The programs need /usr/bin/python3.");
    StandInSsh.withFarHost(folder);
    String gleaner = System.getProperty("gleaner.program");

    String output =
        Command.output(
            List.of("bash", "-ec", COMPARE, "bash", folder.toString(), gleaner, program, place));

    assertThat(output.strip()).isEqualTo(verdict);
  }
}
