package io.gleaner.coordinator.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.owner.RedisData;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.jvm.StandInProgram;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("starts a file that it has just written: a fork in between would keep that busy")
class RedisBinaryTest {
  @TempDir Path home;
  private StateFolder job;

  @BeforeEach
  void aJob() {
    job = new Sandbox(home).folder("primes");
    job.create();
  }

  @Test
  void one_that_is_installed_comes_before_that_of_a_release() throws IOException {
    Path released = install("valkey/bin/valkey-server", "Valkey server v=9.1.0 sha=00000000:0");
    assertThat(found()).isEqualTo(released);
    Path valkey = install("bin/valkey-server", "Valkey server v=8.1.1 sha=00000000:0");
    assertThat(found()).isEqualTo(valkey);
    Path redis = install("bin/redis-server", "Redis server v=7.0.15 sha=0 malloc=jemalloc bits=64");
    assertThat(found()).isEqualTo(redis);
  }

  @Test
  void data_stay_with_the_server_that_wrote_them_as_long_as_it_is_there() throws IOException {
    Path first = install("bin/valkey-server", "Valkey server v=8.1.1 sha=00000000:0");
    assertThat(found()).isEqualTo(first);
    job.createFolder(RedisData.NAME);
    Path other = install("bin/redis-server", "Redis server v=7.0.15 sha=00000000:0");
    assertThat(found()).isEqualTo(first);
    Files.delete(first);
    assertThat(found()).isEqualTo(other);
  }

  @Test
  void where_there_is_none_that_can_be_used_an_error_says_what_to_do() throws IOException {
    install("bin/redis-server", "Redis server v=6.0.16 sha=00000000:0");
    install("bin/valkey-server", "something else");
    assertThatThrownBy(this::found)
        .isInstanceOfSatisfying(
            GleanerException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.CONFIGURATION))
        .hasMessageContaining("No redis-server or valkey-server 7.0 or later is on the PATH")
        .hasMessageContaining("apt-get install redis-server")
        .hasMessageContaining("or give --broker and --ledger");
  }

  @Test
  void one_that_ctrl_c_ends_while_it_is_asked_is_not_said_to_be_missing() throws IOException {
    Files.writeString(install("bin/redis-server", ""), "#!/bin/sh\nexit 130\n");
    assertThatThrownBy(this::found)
        .isInstanceOfSatisfying(
            GleanerException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.TRANSIENT));
  }

  private Path found() {
    return RedisBinary.forData(
        job, Map.of("PATH", "relative:" + home.resolve("bin"), "GLEANER_HOME", home.toString()));
  }

  private Path install(String name, String version) throws IOException {
    Path program = home.resolve(name);
    Files.createDirectories(program.getParent());
    Files.writeString(program, "#!/bin/sh\necho '" + version + "'\n");
    StandInProgram.makeExecutable(program);
    return program;
  }
}
