package io.gleaner.coordinator.backend.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SshHostTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          lab1                    | 0 | ssh lab1
          8/me@lab1.example       | 8 | ssh me@lab1.example
          me@lab1:2222            | 0 | ssh -p 2222 me@lab1
          [fd00::1]:2222          | 0 | ssh -p 2222 fd00::1
          fd00::1                 | 0 | ssh fd00::1
          ssh://me@lab1:2222      | 0 | ssh ssh://me@lab1:2222
          2/ssh -J gate lab1      | 2 | ssh -J gate lab1
          /opt/bin/login-to lab1  | 0 | /opt/bin/login-to lab1
          3/:                     | 3 | ''
          """)
  void anEntryNamesItsSlotsAndItsLoginCommand(String entry, int slots, String command) {
    SshHost host = SshHost.parseAll(List.of(entry)).get(0);

    assertThat(host.slots().orElse(0)).isEqualTo(slots);
    assertThat(String.join(" ", host.command())).isEqualTo(command);
  }

  @Test
  void listsHaveCommasLinesAndComments() {
    assertThat(SshHost.parseAll(List.of("a, b,", "# old: x,y\r\n\r\nc # the big one\n")))
        .extracting(SshHost::name)
        .containsExactly("a", "b", "c");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          -oOption=x     | is not an SSH host
          a;b            | is not an SSH host
          4/             | is not an SSH host
          0/a            | between 1 and 1000
          99999999999/a  | between 1 and 1000
          a,2/a          | names a twice
          ,              | is empty
          """)
  void anInvalidListIsRefused(String list, String message) {
    assertThatThrownBy(() -> SshHost.parseAll(List.of(list))).hasMessageContaining(message);
  }

  @Test
  void timeoutsAreAddedOnlyWhereTheUserHasSetNone() {
    Duration silence = Duration.ofSeconds(20);

    assertThat(
            new SshConfiguration(Map.of("serveraliveinterval", "0", "connecttimeout", "none"))
                .options(silence))
        .endsWith("-oConnectTimeout=15", "-oServerAliveInterval=5", "-oServerAliveCountMax=5");
    assertThat(
            new SshConfiguration(Map.of("serveraliveinterval", "60", "connecttimeout", "3"))
                .options(silence))
        .noneMatch(option -> option.matches("-o(ConnectTimeout|ServerAlive).*"));
  }
}
