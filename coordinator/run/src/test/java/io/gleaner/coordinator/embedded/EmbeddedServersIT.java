package io.gleaner.coordinator.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.statefolder.EmbeddedRun;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EmbeddedServersIT {
  @TempDir Path home;

  @Test
  void data_of_redis_survive_a_stop_and_a_start() throws Exception {
    Sandbox sandbox = new Sandbox(home);
    try (EmbeddedServers servers = sandbox.start("primes")) {
      assertThat(Sandbox.redis(servers.endpoints().ledger(), "INCR", "seen")).isEqualTo(":1");
    }
    try (EmbeddedServers servers = sandbox.start("primes")) {
      assertThat(Sandbox.redis(servers.endpoints().ledger(), "INCR", "seen")).isEqualTo(":2");
    }
  }

  @Test
  void two_jobs_run_at_once_with_servers_of_their_own() throws Exception {
    Sandbox sandbox = new Sandbox(home);
    try (EmbeddedServers one = sandbox.start("one");
        EmbeddedServers two = sandbox.start("two")) {
      assertThat(Sandbox.redis(one.endpoints().ledger(), "INCR", "seen")).isEqualTo(":1");
      assertThat(Sandbox.redis(two.endpoints().ledger(), "INCR", "seen")).isEqualTo(":1");
    }
  }

  @Test
  void a_job_that_is_running_here_is_not_started_twice() throws Exception {
    Sandbox sandbox = new Sandbox(home);
    try (EmbeddedServers servers = sandbox.start("primes")) {
      for (int attempt = 1; attempt <= 2; attempt++) {
        assertThatThrownBy(() -> sandbox.start("primes"))
            .isInstanceOfSatisfying(
                GleanerException.class,
                e -> assertThat(e.kind()).isEqualTo(ErrorKind.CONFIGURATION))
            .hasMessageStartingWith(
                "Job primes is already running here (pid %d)", ProcessHandle.current().pid());
      }
      assertThat(Sandbox.redis(servers.endpoints().ledger(), "PING")).isEqualTo("+PONG");
    }
    sandbox.start("primes").close();
  }

  @Test
  void other_commands_find_the_servers_while_they_run() throws Exception {
    Sandbox sandbox = new Sandbox(home);
    StateFolder folder = sandbox.folder("primes");
    assertThat(EmbeddedServers.find(folder)).isEmpty();
    Endpoints endpoints;
    String record;
    try (EmbeddedServers servers = sandbox.start("primes")) {
      endpoints = servers.endpoints();
      assertThat(EmbeddedServers.find(folder)).contains(endpoints);
      Path file = folder.file(EmbeddedRun.URI_FILE);
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
          .isEqualTo("rw-------");
      record = Files.readString(file);
    }
    assertThat(folder.file(EmbeddedRun.URI_FILE)).doesNotExist();
    assertThat(EmbeddedServers.find(folder)).isEmpty();
    folder.write(EmbeddedRun.URI_FILE, record);
    assertThat(EmbeddedServers.find(folder)).as("a record that a kill left behind").isEmpty();
  }

  @Test
  void a_wrong_password_is_refused() throws Exception {
    try (EmbeddedServers servers = new Sandbox(home).start("primes")) {
      int port = servers.endpoints().ledger().getPort();
      assertThat(RedisAnswer.of(new RedisConfiguration(port, "guess").uri()))
          .isEqualTo(RedisAnswer.NONE);
      assertThat(Sandbox.lastReply(port, "PING")).startsWith("-NOAUTH");
    }
  }

  @Test
  void it_listens_on_the_loopback_address_alone() throws Exception {
    assumeThat(Path.of("/proc/net/tcp")).as("this system lists no sockets").exists();
    try (EmbeddedServers servers = new Sandbox(home).start("primes")) {
      String port = ":%04X".formatted(servers.endpoints().ledger().getPort());
      List<String> listening =
          Stream.of("/proc/net/tcp", "/proc/net/tcp6")
              .map(Path::of)
              .filter(Files::exists)
              .flatMap(EmbeddedServersIT::lines)
              .map(line -> line.strip().split("\\s+", -1))
              .filter(fields -> fields[3].equals("0A") && fields[1].endsWith(port))
              .map(fields -> fields[1])
              .toList();
      assertThat(listening).containsExactly("0100007F" + port);
    }
  }

  @Test
  void no_process_list_shows_a_password() throws Exception {
    assumeThat(Path.of("/proc/self/cmdline")).as("this system lists no processes").exists();
    try (EmbeddedServers servers = new Sandbox(home).start("primes")) {
      long redis = redisPid(new Sandbox(home).folder("primes"));
      String password = Sandbox.password(servers.endpoints().ledger());
      assertThat(Files.readString(Path.of("/proc/%d/cmdline".formatted(redis))))
          .contains("redis-server")
          .contains("redis.conf");
      try (Stream<ProcessHandle> all = ProcessHandle.allProcesses()) {
        all.map(process -> Path.of("/proc", String.valueOf(process.pid())))
            .forEach(proc ->
                assertThat(bytes(proc.resolve("cmdline")) + bytes(proc.resolve("environ")))
                    .doesNotContain(password));
      }
    }
  }

  @Test
  void redis_and_its_guard_are_in_a_session_that_ctrl_c_does_not_reach() throws Exception {
    assumeThat(Path.of("/proc/self/stat")).as("this system lists no sessions").exists();
    try (EmbeddedServers servers = new Sandbox(home).start("primes")) {
      long redis = redisPid(new Sandbox(home).folder("primes"));
      long guard = ProcessHandle.of(redis).orElseThrow().parent().orElseThrow().pid();
      assertThat(session(redis)).isEqualTo(guard).isEqualTo(session(guard));
      assertThat(session(redis)).isNotEqualTo(session(ProcessHandle.current().pid()));
      assertThat(EmbeddedServers.find(new Sandbox(home).folder("primes")))
          .contains(servers.endpoints());
    }
  }

  @Test
  void nothing_is_left_running() throws Exception {
    Sandbox sandbox = new Sandbox(home);
    long redis;
    try (EmbeddedServers servers = sandbox.start("primes")) {
      redis = redisPid(sandbox.folder("primes"));
      assertThat(Sandbox.redis(servers.endpoints().ledger(), "PING")).isEqualTo("+PONG");
    }
    await().until(() -> ProcessHandle.of(redis).isEmpty());
    assertThat(sandbox.folder("primes").path().toFile().list())
        .containsExactlyInAnyOrder(
            "lock", "owners", "redis", "redis.conf", "redis.log", "redis.pid", "redis.program");
  }

  static long redisPid(StateFolder folder) throws IOException {
    return Long.parseLong(Files.readString(folder.file("redis.pid")).strip());
  }

  /** Field 6 of stat; the name before it, in parentheses, may hold anything. */
  private static long session(long pid) throws IOException {
    String stat = Files.readString(Path.of("/proc/%d/stat".formatted(pid)));
    return Long.parseLong(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[3]);
  }

  private static Stream<String> lines(Path file) {
    try {
      return Files.readAllLines(file).stream().skip(1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Empty for a process that has ended meanwhile, or is somebody else's. */
  private static String bytes(Path file) {
    try {
      return new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      return "";
    }
  }
}
