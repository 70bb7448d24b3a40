package io.gleaner.coordinator.lifecycle.notify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.sun.net.httpserver.HttpServer;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.MemoryServers;
import io.gleaner.coordinator.lifecycle.notify.EndNotice.EndListener;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.LedgerRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who is told that a Job has ended, how often, and with what. */
class EndNoticeTest {
  private static final StopToken GO_ON = pause -> true;

  private final MemoryServers stage = new MemoryServers();
  private final List<String> told = new ArrayList<>();
  private final List<Duration> pauses = new ArrayList<>();
  private int refusals;

  @Test
  void itIsToldUntilItIsTakenAndNotAgainByTheNextCoordinator() throws IOException {
    JobSession session = failed("run");
    refusals = 2;
    assertThat(notice().tell(session)).isTrue();
    assertThat(told).hasSize(3);
    assertThat(pauses).containsExactly(Duration.ZERO, seconds(1), seconds(2));
    assertThat(stage.notices).singleElement().asString().contains("primes", "the door is shut");
    JsonNode event = new JsonMapper().readTree(told.get(2));
    assertThat(event.path("phase").asText()).isEqualTo("Failed");
    assertThat(event.path("reason").asText()).isEqualTo("BackoffLimitExceeded");
    assertThat(event.path("job").asText()).isEqualTo("memory");
    session.close();
    assertThat(notice().tell(stage.attach("the next"))).isTrue();
    assertThat(told).hasSize(3);
  }

  @Test
  void whatNobodyTakesIsLeftToTheNextCoordinator() {
    JobSession session = failed("run");
    refusals = 15;
    assertThat(notice().tell(session)).isFalse();
    assertThat(told).hasSize(15);
    assertThat(pauses.stream().reduce(Duration.ZERO, Duration::plus))
        .isBetween(Duration.ofMinutes(8), Duration.ofMinutes(10));
    session.close();
    assertThat(notice().tell(stage.attach("the next"))).isTrue();
    assertThat(told).hasSize(16);
  }

  @Test
  void aCommandHasItOnStandardInputAndNeedNotReadIt(@TempDir Path folder) throws IOException {
    byte[] event = new byte[1 << 20];
    Path file = folder.resolve("event");
    assertThat(EndListener.command("cat >event", folder.toFile()).tell(event, GO_ON)).isEmpty();
    assertThat(file).hasBinaryContent(event);
    assertThat(EndListener.command("exit 7", null).tell(event, GO_ON))
        .contains("the on-end command exited with 7");
    assertThat(EndListener.command("exec sleep 600", null).tell(event, pause -> false))
        .contains("the command was stopped");
    Files.delete(file);
  }

  @Test
  void aWebServerHasItAsAPost() throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          told.add(
              exchange.getRequestHeaders().getFirst("Authorization")
                  + exchange.getRequestMethod()
                  + new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
          exchange.sendResponseHeaders(
              Integer.parseInt(exchange.getRequestURI().getPath().substring(1)), -1);
          exchange.close();
        });
    server.start();
    URI address = URI.create("http://me:w%C3%B6rd@127.0.0.1:" + server.getAddress().getPort());
    byte[] event = "{}".getBytes(StandardCharsets.UTF_8);
    assertThat(EndListener.url(address.resolve("/200")).tell(event, GO_ON)).isEmpty();
    assertThat(EndListener.url(address.resolve("/503")).tell(event, GO_ON))
        .contains("127.0.0.1 answered 503");
    server.stop(0);
    assertThat(EndListener.url(address).tell(event, GO_ON))
        .hasValueSatisfying(why -> assertThat(why).contains("cannot be reached"));
    String request = "Basic bWU6d8O2cmQ=POST{}";
    assertThat(told).containsExactly(request, request);
    assertThat(EndListener.url(URI.create("http://hook_of_compose:80/"))).isNotNull();
    assertThatThrownBy(() -> EndListener.url(URI.create("example.com/x")))
        .isInstanceOf(GleanerException.class)
        .hasMessageContaining("http://");
  }

  private EndNotice notice() {
    return new EndNotice(
        (event, stopToken) -> {
          told.add(new String(event, StandardCharsets.UTF_8));
          return refusals-- > 0 ? Optional.of("the door is shut") : Optional.empty();
        },
        pause -> {
          pauses.add(pause);
          return true;
        },
        Notices.to(stage.notices::add));
  }

  private JobSession failed(String holder) {
    JobSession session = stage.open(holder);
    session.asLeader(token -> new LedgerRequest.Fail(token, "BackoffLimitExceeded"));
    return session;
  }

  private static Duration seconds(int seconds) {
    return Duration.ofSeconds(seconds);
  }
}
