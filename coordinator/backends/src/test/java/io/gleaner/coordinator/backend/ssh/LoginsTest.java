package io.gleaner.coordinator.backend.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.failure.Notices;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Logins through a stand-in for ssh that delivers the host's two streams in a given order. */
class LoginsTest {
  private static final String ERRORS_FIRST = "host >out; cat out";
  private static final String ERRORS_LAST = "host 2>err; read -r _; cat err >&2";
  private static final String MERGED = "host 2>&1";

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {ERRORS_FIRST, ERRORS_LAST, MERGED})
  void aFailedSetupIsExplainedByItsOwnError(String delivery) throws Exception {
    assertThat(lastWords(delivery, "echo no such module >&2; false")).isEqualTo("no such module");
  }

  @ParameterizedTest
  @ValueSource(strings = {ERRORS_FIRST, ERRORS_LAST, MERGED})
  void whatWasPrintedBeforeTheLoginExplainsNothing(String delivery) throws Exception {
    assertThat(lastWords(delivery, "false")).isEmpty();
  }

  @Test
  void lmodsReasonIsPreferredToTheAdviceThatFollowsIt() throws Exception {
    String setup =
        "printf 'Lmod has detected the following error: unknown:\\nfoo\\n\\nAdvice\\n' >&2; false";

    assertThat(lastWords(ERRORS_FIRST, setup)).endsWith("error: unknown: foo");
  }

  @ParameterizedTest
  @CsvSource({
    "Access denied by pam_slurm_adopt: you have no active jobs on this node, UNFIT, no active jobs",
    "Welcome to the cluster, UNREACHABLE, Connection closed"
  })
  void onlyARefusalExplainsAClosedConnection(String line, HostFailure.Kind kind, String reason) {
    String delivery =
        "echo '%s' >&2; echo 'Connection closed by 192.0.2.1 port 22' >&2; exit 255"
            .formatted(line);

    assertThatThrownBy(() -> lastWords(delivery, ""))
        .hasMessageContaining(reason)
        .isInstanceOfSatisfying(
            HostFailure.class, failure -> assertThat(failure.kind).isEqualTo(kind));
  }

  private String lastWords(String delivery, String setup) throws Exception {
    String script =
        """
        cd "${0%/*}"
        command=$2
        host() { echo Welcome; printf 'You have mail' >&2; sh -c "$command"; }
        """;
    Path login = Files.writeString(folder.resolve("login"), script + delivery);
    SshHost host = SshHost.parseAll(List.of("sh " + login + " lab")).get(0);
    SshProcess ssh =
        new Logins(setup, /* hurried= */ false, Map.of(), Notices.NONE).login(host, started -> {});
    ssh.send(new byte[] {'\n'});
    assertThat(ssh.nextMessage()).isEmpty();
    return ssh.end().lastWords();
  }
}
