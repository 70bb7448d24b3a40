package io.gleaner.coordinator.backend.ssh;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.gleaner.process.Executables;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the command as sshd does, in each of the shells that are installed. */
class LoginCommandTest {
  @TempDir Path home;

  @BeforeEach
  void writeProfile() throws Exception {
    Files.writeString(home.resolve("00-path.sh"), "export MODULEPATH=/site\n");
    Files.writeString(home.resolve("lmod.sh"), "module() { export LOADED=$MODULEPATH/$2; }\n");
    Files.writeString(home.resolve("other.sh"), "export OTHER=changed\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"sh", "bash", "zsh"})
  void aSetupCanLoadModulesThatOnlyAnInteractiveLoginWouldDefine(String shell) throws Exception {
    assertThat(loaded(shell, "", "module load python")).isEqualTo("/site/python");
  }

  @Test
  void aModuleCommandThatTheShellAlreadyHasIsKept() throws Exception {
    String own = "module() { export LOADED=own; }; ";

    assertThat(loaded("sh", own, "module load python")).isEqualTo("own");
  }

  @ParameterizedTest
  @CsvSource({"tcsh, setenv", "fish, set -gx"})
  void otherShellsRunTheirSetupWithoutTheBourneShellsScripts(String shell, String export)
      throws Exception {
    assertThat(loaded(shell, "", export + " LOADED 'a b'")).isEqualTo("a b");
  }

  /** Returns the variables LOADED and OTHER as the final /bin/sh sees them. */
  private String loaded(String shell, String startUp, String setup) throws Exception {
    Optional<Path> program = Executables.onPath(shell, System.getenv());
    assumeTrue(program.isPresent(), shell + " is not installed");
    String path = program.orElseThrow().toString();
    Path script = Files.writeString(home.resolve("script"), "echo \"$LOADED$OTHER\"\n");
    ProcessBuilder builder =
        new ProcessBuilder(path, "-c", startUp + LoginCommand.of(setup, home.toString()))
            .redirectInput(script.toFile())
            .redirectErrorStream(true);
    builder.environment().keySet().removeIf(name -> !name.equals("PATH"));
    builder.environment().put("SHELL", path);
    builder.environment().put("HOME", home.toString());
    Process login = builder.start();
    String output = new String(login.getInputStream().readAllBytes(), UTF_8).strip();
    assertThat(login.waitFor()).as(output).isZero();
    return output.substring(output.indexOf(" login\n") + " login\n".length());
  }
}
