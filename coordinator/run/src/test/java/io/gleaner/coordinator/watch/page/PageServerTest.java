package io.gleaner.coordinator.watch.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.failure.GleanerException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class PageServerTest {
  private static final InetSocketAddress ANY =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  private final HttpClient client = HttpClient.newHttpClient();
  private final PageSource watched =
      new PageSource() {
        @Override
        public Sight look(String at) {
          if (at.equals("gone")) {
            throw GleanerException.configuration("There is no job gone.");
          }
          return new InWords("pi", "Complete", "at " + at, List.of("delete"));
        }

        @Override
        public List<String> log(String at, long item) {
          return List.of(at + " " + item);
        }

        @Override
        public FailureIndex.Page failures(
            String at, FailureIndex.Choice choice, int from, int size) {
          return new FailureIndex.Page(size, from, List.of());
        }

        @Override
        public String retry(String at, FailureIndex.Choice choice) {
          return choice.toString();
        }

        @Override
        public String act(String at, String action, int count) {
          return action + " " + at + " " + count;
        }
      };

  @Test
  void thePageIsForEverybodyButWhatItShowsAndDoesIsForTheKey() throws Exception {
    try (PageServer server = PageServer.start(ANY, "secret", watched)) {
      HttpResponse<String> page = get(server, "/", "");
      assertThat(page.statusCode()).isEqualTo(200);
      assertThat(page.headers().firstValue("Content-Security-Policy").orElseThrow())
          .startsWith("default-src 'none'; script-src 'self'; style-src 'self'");
      assertThat(page.body()).contains("picture.js").doesNotContain("secret");
      assertThat(get(server, "/uplot/uPlot.iife.min.js", "").body()).contains("var uPlot=");
      assertThat(get(server, "/api/look?at=x", "").statusCode()).isEqualTo(401);
      assertThat(get(server, "/api/look?at=x", "Secret").statusCode()).isEqualTo(401);
      assertThat(get(server, "/api/look?at=job%2Fpi", "secret").body())
          .isEqualTo(
              "{\"name\":\"pi\",\"status\":\"Complete\",\"text\":\"at job/pi\",\"actions\":[\"delete\"]}");
      assertThat(get(server, "/api/look?at=gone", "secret").body())
          .isEqualTo("{\"error\":\"There is no job gone.\"}");
      assertThat(get(server, "/etc/passwd", "secret").statusCode()).isEqualTo(404);
    }
  }

  @Test
  void anItemsLogNeedsTheKeyAndANumber() throws Exception {
    try (PageServer server = PageServer.start(ANY, "secret", watched)) {
      assertThat(get(server, "/api/log?at=x&item=7", "").statusCode()).isEqualTo(401);
      assertThat(get(server, "/api/log?at=x&item=-1", "secret").statusCode()).isEqualTo(200);
      assertThat(get(server, "/api/log?at=x&item=0", "secret").statusCode()).isEqualTo(400);
      assertThat(get(server, "/api/log?at=x&item=7", "secret").body())
          .isEqualTo("{\"lines\":[\"x 7\"]}");
    }
  }

  @Test
  void aWishIsCarriedOutOnlyWhenItIsPosted() throws Exception {
    try (PageServer server = PageServer.start(ANY, "secret", watched)) {
      String wish = "{\"at\":\"x\",\"action\":\"scale\",\"count\":3}";
      HttpRequest post =
          request(server, "/api/act", "secret")
              .POST(HttpRequest.BodyPublishers.ofString(wish))
              .build();
      assertThat(client.send(post, HttpResponse.BodyHandlers.ofString()).body())
          .isEqualTo("{\"said\":\"scale x 3\",\"gone\":false}");
      assertThat(get(server, "/api/act", "secret").statusCode()).isEqualTo(404);
    }
  }

  @Test
  void aPageOfFailuresNeedsTheKeyAndNumbers() throws Exception {
    try (PageServer server = PageServer.start(ANY, "secret", watched)) {
      assertThat(get(server, "/api/failures?cause=1&from=0", "").statusCode()).isEqualTo(401);
      assertThat(get(server, "/api/failures?cause=x&from=0", "secret").statusCode()).isEqualTo(400);
      assertThat(get(server, "/api/failures?from=-1", "secret").statusCode()).isEqualTo(400);
      assertThat(get(server, "/api/failures?search=a&from=50", "secret").body())
          .isEqualTo("{\"total\":25,\"from\":50,\"items\":[]}");
    }
  }

  @Test
  void aKeyThatAProxyAddsDoesNotServeAnotherSite() throws Exception {
    try (PageServer server = PageServer.start(ANY, "secret", watched)) {
      HttpRequest post =
          request(server, "/api/act", "secret")
              .header("Sec-Fetch-Site", "cross-site")
              .POST(HttpRequest.BodyPublishers.ofString("{\"action\":\"delete\"}"))
              .build();
      assertThat(client.send(post, HttpResponse.BodyHandlers.ofString()).statusCode())
          .isEqualTo(403);
    }
  }

  @Test
  void aTakenPortIsPassedOverUnlessItWasAskedFor() {
    try (PageServer first = PageServer.start(ANY, "key", watched);
        PageServer second = PageServer.start(ANY, "key", watched)) {
      int taken = URI.create(first.link()).getPort();
      assertThat(URI.create(second.link()).getPort()).isGreaterThan(taken);
      InetSocketAddress asked = new InetSocketAddress(InetAddress.getLoopbackAddress(), taken);
      assertThatThrownBy(() -> PageServer.start(asked, "key", watched))
          .isInstanceOf(GleanerException.class)
          .hasMessageContaining(":" + taken)
          .hasMessageContaining("--ui-address");
    }
  }

  private HttpResponse<String> get(PageServer server, String path, String key)
      throws IOException, InterruptedException {
    return client.send(request(server, path, key).build(), HttpResponse.BodyHandlers.ofString());
  }

  private static HttpRequest.Builder request(PageServer server, String path, String key) {
    return HttpRequest.newBuilder(URI.create(server.link()).resolve(path))
        .header("Authorization", "Bearer " + key);
  }
}
