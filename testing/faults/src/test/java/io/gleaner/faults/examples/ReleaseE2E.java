package io.gleaner.faults.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.faults.python.Pytest;
import io.gleaner.faults.ssh.ExclusiveHosts;
import io.gleaner.servers.Containers;
import io.gleaner.servers.Promised;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Builds, installs, uses and removes a release with the commands of the installation page. */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("release")
class ReleaseE2E {
  private static final Path RELEASE = ExampleFolder.ROOT.resolve("packaging/distribution/target");

  /** A script that runs the page's commands and checks their effects. */
  private static final String SESSION =
      """
      set -eu
      mkdir -p "$HOME"
      files() { find "$HOME" /usr/local ! -type d | sort; }
      before=$(files)
      %s
      %s
      seq 3 | gleaner run -c 1 -- sh -c 'readlink /proc/$PPID/exe' | grep /lib/gleaner/java/bin/java
      share=$(dirname "$(command -v gleaner)")/../share
      bash -euc '. "$0/bash-completion/completions/gleaner"
        COMP_WORDS=(gleaner run --queue-type q) COMP_CWORD=3
        _gleaner_words
        test "$COMPREPLY" = quorum' "$share"
      ! command -v groff || for page in "$share"/man/man1/gleaner*; do
        test -z "$(groff -ww -K utf8 -man -T utf8 "$page" 2>&1 >/dev/null)"
      done
      %s
      test "$(files)" = "$before"
      """;

  @BeforeAll
  static void release() throws Exception {
    if (Stream.of(System.getenv("PATH").split(":", -1))
        .noneMatch(folder -> Files.isExecutable(Path.of(folder, "micromamba")))) {
      Promised.missing("micromamba", "there is no micromamba on the PATH");
    }
    run(ExampleFolder.ROOT, block("packaging/distribution/release").getFirst());
  }

  /** The release must use its bundled Java even if the machine has another. */
  @Test
  void it_is_installed_here(@TempDir Path home) throws Exception {
    String path = "PATH=" + home + "/.local/bin:/usr/bin:/bin";
    String session = session().replace("sh install", "sh install --prefix ~/.local");
    run(RELEASE, "env", "-i", "HOME=" + home, path, "sh", "-c", session);
  }

  @Test
  void root_installs_it_where_there_is_nothing() throws Exception {
    inContainer("--user=0");
  }

  @Test
  void a_user_installs_it_where_there_is_nothing() throws Exception {
    inContainer("--user=1000", "-e=HOME=/tmp/me", "-e=PATH=/tmp/me/.local/bin:/usr/bin:/bin");
  }

  @Test
  void aWheelIsBuiltFromItAndInstalled() throws Exception {
    Pytest.assertPasses("wheel and not hosts", archive());
  }

  @Test
  @Tag("soak")
  @ExtendWith(ExclusiveHosts.class)
  void theWheelRunsOnSshHostsAndSlurmWhileAHostCrashes() throws Exception {
    Pytest.assertPasses("wheel and hosts", archive());
  }

  private static Map<String, String> archive() throws IOException {
    try (DirectoryStream<Path> found = Files.newDirectoryStream(RELEASE, "gleaner-*.tar.gz")) {
      return Map.of("GLEANER_TEST_RELEASE", found.iterator().next().toString());
    }
  }

  private static void inContainer(String... options) throws Exception {
    Containers.required();
    List<String> command = new ArrayList<>(List.of("docker", "run", "--rm", "--network=none"));
    command.addAll(List.of(options));
    command.addAll(List.of("-v", RELEASE + ":/release:ro", "-w", "/release"));
    command.addAll(List.of("debian:trixie-slim", "sh", "-c", session()));
    run(RELEASE, command.toArray(String[]::new));
  }

  private static String session() throws IOException {
    return SESSION.formatted(block("sh install ").toArray());
  }

  /** Returns the lines of the page's first shell block that begins with the given text. */
  private static List<String> block(String start) throws IOException {
    Path page = ExampleFolder.ROOT.resolve("docs/getting-started/install.md");
    return Example.ofPage(page).stream()
        .map(block -> block.stream().map(Example::line).toList())
        .filter(lines -> lines.getFirst().startsWith(start))
        .findFirst()
        .orElseThrow();
  }

  private static void run(Path folder, String... command) throws Exception {
    Process process =
        new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true).start();
    process.getOutputStream().close();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(said).isZero();
  }
}
