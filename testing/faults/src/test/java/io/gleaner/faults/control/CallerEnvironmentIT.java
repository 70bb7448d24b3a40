package io.gleaner.faults.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that commands inherit the caller's environment, and that the caller's settings do not break
 * Gleaner's JVM.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class CallerEnvironmentIT extends ShellLines {
  @ParameterizedTest
  @ValueSource(strings = {"-p 1", "-p 1 -c 1", "-p 1 -c 90 --max-result 1KiB"})
  void commandsGetTheCallersVariablesLimitsAndDescriptors(String workers) {
    write("in", "from 4\n");
    write("high", "from 251\n");
    write(
        "show",
        """
        echo $JAVA_TOOL_OPTIONS $_JAVA_OPTIONS ${_JAVA_SR_SIGNUM-unset} $(ulimit -Sn)
        echo $GLEANER_HOME $(env | grep -E '^GLEANER_(JAVA_FLAGS|SAVED|CALLER)')
        cat <&4; echo to 3 >&3; cat /dev/fd/251
        """);
    String line =
        """
        export JAVA_TOOL_OPTIONS=-XX:+UseG1GC _JAVA_OPTIONS=-Xms8g GLEANER_HOME=/mine; ulimit -Sn 512
        bash -c 'gleaner run %s -- sh show ::: a >out 2>err 3>log 4<in 251<high'
        """;

    assertThat(exit(shell(line.formatted(workers)))).as("%s", lines("err")).isZero();
    assertThat(lines("out"))
        .containsExactly("-XX:+UseG1GC -Xms8g unset 512", "/mine", "from 4", "from 251");
    assertThat(lines("log")).containsExactly("to 3");
    assertThat(lines("err")).noneMatch(said -> said.contains("Picked up"));
  }

  @Test
  void lowLimitsReduceTheSlotsAndFailNoItem() {
    String line =
        "ulimit -n 256; ulimit -v 1500000; seq 200 | gleaner run -j 100 --max-attempts 1 -- echo >out 2>err";

    assertThat(exit(shell(line))).as("%s", lines("err")).isZero();
    assertThat(lines("out")).hasSize(200).doesNotHaveDuplicates();
    assertThat(lines("err")).anyMatch(said -> said.contains("open files (ulimit -n)"));
  }

  @Test
  void anAddressSpaceThatIsTooSmallIsNamed() {
    assertThat(exit(shell("ulimit -v 307200; gleaner run -- echo ::: a 2>err"))).isEqualTo(2);
    assertThat(lines("err")).singleElement().asString().contains("300 MiB (ulimit -v)");
  }

  @Test
  void aSchedulersWarningStopsTheRunAsSigtermDoes() {
    write("warn", "kill -USR2 $PPID; exec tail -f /dev/null\n");
    String line = "gleaner run -p 1 --drain 0s -- sh warn ::: a >out 2>err";

    assertThat(exit(shell(line))).as("%s", lines("err")).isEqualTo(75);
    assertThat(lines("out")).isEmpty();
    assertThat(lines("err")).anyMatch(said -> said.contains("Resume with"));
  }
}
