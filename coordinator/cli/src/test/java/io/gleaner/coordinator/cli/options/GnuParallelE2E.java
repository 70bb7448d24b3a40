package io.gleaner.coordinator.cli.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.gleaner.process.Executables;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** What {@link SweepTest} expects of Gleaner is what GNU parallel does. */
class GnuParallelE2E extends SweepCases {
  @ParameterizedTest
  @FieldSource("CASES")
  void gnuParallelGivesTheSame(String line) throws IOException, InterruptedException {
    assumeThat(Executables.onPath("parallel", System.getenv()))
        .as("GNU parallel is not installed")
        .isPresent();
    Path show = folder.resolve("show");
    Files.writeString(show, "#!/bin/sh\nfor a; do printf '[%s]' \"$a\"; done\necho\n");
    Files.setPosixFilePermissions(show, PosixFilePermissions.fromString("rwxr-xr-x"));
    String[] sides = line.split(" = ", -1);
    List<String> words = words(sides[0], "show");
    words.addAll(0, List.of("parallel", "--will-cite", "-k", "-j1"));
    ProcessBuilder parallel = new ProcessBuilder(words).directory(folder.toFile());
    parallel.environment().put("HOME", folder.toString());
    parallel.environment().merge("PATH", folder.toString(), (path, own) -> own + ":" + path);
    Process running = parallel.redirectErrorStream(true).start();
    running.getOutputStream().close();
    String said = new String(running.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(running.waitFor()).as(said).isZero();
    assertThat(said.strip().replace('\n', ' ')).isEqualTo(sides[1]);
  }
}
