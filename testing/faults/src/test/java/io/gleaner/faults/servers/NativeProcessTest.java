package io.gleaner.faults.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(value = OS.LINUX, disabledReason = "the harness reads /proc")
class NativeProcessTest {
  private static final String WAIT = "exec tail -f /dev/null";

  @TempDir Path folder;

  @Test
  void a_server_has_started_once_it_has_answered_even_if_its_next_answer_is_late() {
    AtomicInteger probes = new AtomicInteger();
    try (NativeProcess server = server(WAIT, () -> probes.incrementAndGet() == 3)) {
      server.start();

      assertThat(probes).hasValue(3);
    }
  }

  @Test
  void the_error_for_a_server_that_exits_has_its_output_because_its_folder_is_deleted() {
    try (NativeProcess server = server("echo the disk is full", () -> false)) {
      assertThatThrownBy(server::start).hasMessageContainingAll("exited", "the disk is full");
    }
  }

  @Test
  void the_port_of_a_server_that_is_down_is_given_to_no_other_program() throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (NativeProcess server = server(WAIT, () -> true)) {
      // Linux chooses among about 7,000 ports, so an unreserved one is almost certain to come up.
      for (int i = 0; i < 50_000; i++) {
        try (ServerSocket other = new ServerSocket(0, 1, loopback)) {
          assertThat(other.getLocalPort()).isNotEqualTo(server.port());
        }
      }
      try (ServerSocket own = new ServerSocket(server.port(), 1, loopback)) {
        assertThat(own.getLocalPort()).isEqualTo(server.port());
      }
    }
  }

  private NativeProcess server(String script, BooleanSupplier probe) {
    return new NativeProcess(folder.resolve("servers/shell")) {
      @Override
      List<String> command() {
        return List.of("sh", "-c", script);
      }

      @Override
      Map<String, String> variables() {
        return Map.of();
      }

      @Override
      boolean answers() {
        return probe.getAsBoolean();
      }

      @Override
      long serverPid(Process started) {
        return started.pid();
      }

      @Override
      public String version() {
        return "the shell";
      }
    };
  }
}
