package io.gleaner.coordinator.watch.page;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.coordinator.watch.page.FailureIndex.Choice;
import io.gleaner.coordinator.watch.page.FailureIndex.Matching;
import io.gleaner.coordinator.watch.page.FailureIndex.OfCause;
import io.gleaner.coordinator.watch.page.FailureIndex.OneItem;
import io.gleaner.endpoint.Authority;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.jvm.PackagedFile;
import io.gleaner.metrics.MetricsServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Serves the web page. Its static files are public. Its data and actions require the key, which a
 * browser sends only for the page itself and never for another site. The page sends it in a header
 * of its own, because a proxy's login may need {@code Authorization}. A proxy that has checked a
 * login can supply the key there instead.
 */
public final class PageServer implements AutoCloseable {
  /** The default port. If it is in use, the following ports are tried. */
  public static final int PORT = 4577;

  private static final int MAX_PORTS = 50;
  private static final int MAX_BODY_BYTES = 10_000;
  private static final int FAILURES_PER_PAGE = 25;
  private static final Duration VIEWER_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration FINAL_VIEW_TIMEOUT = Duration.ofMillis(2_500);

  private static final Set<String> FILES =
      Set.of(
          "page.html",
          "page.css",
          "uplot/uPlot.min.css",
          "uplot/uPlot.iife.min.js",
          "idiomorph/idiomorph.min.js",
          "dom.js",
          "plots.js",
          "failures.js",
          "picture.js",
          "lists.js",
          "live.js");

  private static final Map<String, String> TYPES =
      Map.of("html", "text/html", "css", "text/css", "js", "text/javascript");

  private static final JsonMapper JSON = new JsonMapper();

  private final HttpServer server;
  private final String key;
  private final PageSource source;

  /**
   * The browsers that have not received the final snapshot, each with a timer after which it counts
   * as gone.
   */
  private final Map<String, StopSignal> viewers = new ConcurrentHashMap<>();

  private PageServer(HttpServer server, String key, PageSource source) {
    this.server = server;
    this.key = key;
    this.source = source;
  }

  /**
   * Starts serving at an address. Port 0 means {@link #PORT} or the next free one. Throws a
   * configuration error if it cannot listen there.
   */
  public static PageServer start(InetSocketAddress address, String key, PageSource source) {
    PageServer made = new PageServer(listen(address), key, source);
    made.server.setExecutor(Executors.newCachedThreadPool(DaemonThreads.named("page")));
    made.server.createContext("/", made::answer);
    made.server.start();
    return made;
  }

  private static HttpServer listen(InetSocketAddress address) {
    int first = address.getPort() == 0 ? PORT : address.getPort();
    int last = address.getPort() == 0 ? PORT + MAX_PORTS : first;
    for (int port = first; ; port++) {
      try {
        return MetricsServer.listen(new InetSocketAddress(address.getAddress(), port));
      } catch (IOException e) {
        if (port == last || !(e instanceof BindException)) {
          throw GleanerException.configuration(
              "The page cannot be served at %s:%s (%s): name another place with --ui-address."
                  .formatted(address.getHostString(), port, e.getMessage()));
        }
      }
    }
  }

  /** Returns the URL for the user to open, which contains the key. */
  public String link() {
    return link(key);
  }

  /** Returns the URL with another text in place of the key. */
  public String link(String shownKey) {
    InetSocketAddress address = server.getAddress();
    // A server that listens on all addresses can be reached as localhost.
    boolean any = address.getAddress().isAnyLocalAddress();
    String host = any ? "localhost" : address.getAddress().getHostAddress();
    return "http://%s/#key=%s".formatted(new Authority.Host(host, address.getPort()), shownKey);
  }

  private void answer(HttpExchange exchange) {
    try (exchange) {
      String path = exchange.getRequestURI().getPath();
      String file = path.equals("/") ? "page.html" : path.substring(1);
      if (FILES.contains(file)) {
        String type = TYPES.get(file.substring(file.lastIndexOf('.') + 1));
        byte[] content = PackagedFile.text(PageServer.class, file).getBytes(StandardCharsets.UTF_8);
        send(exchange, 200, type + "; charset=utf-8", content);
      } else if (!isAllowed(exchange)) {
        refuse(exchange, 401, "The key is missing or wrong.");
      } else if (isFromAnotherSite(exchange)) {
        refuse(exchange, 403, "Only the page itself may make this request.");
      } else if (path.equals("/api/look")) {
        look(exchange);
      } else if (path.equals("/api/log")) {
        log(exchange);
      } else if (path.equals("/api/failures")) {
        failures(exchange);
      } else if (path.equals("/api/act") && exchange.getRequestMethod().equals("POST")) {
        act(exchange);
      } else {
        refuse(exchange, 404, "There is nothing at " + path + ".");
      }
    } catch (IOException e) {
      // The browser has closed the connection.
      return;
    }
  }

  private boolean isAllowed(HttpExchange exchange) {
    return hasHeader(exchange, "Gleaner-Key", key)
        || hasHeader(exchange, "Authorization", "Bearer " + key);
  }

  private static boolean hasHeader(HttpExchange exchange, String name, String secret) {
    String given = String.valueOf(exchange.getRequestHeaders().getFirst(name));
    return MessageDigest.isEqual(
        given.getBytes(StandardCharsets.UTF_8), secret.getBytes(StandardCharsets.UTF_8));
  }

  /** A proxy would also add the key to a request that another site has made a browser send. */
  private static boolean isFromAnotherSite(HttpExchange exchange) {
    String site = exchange.getRequestHeaders().getFirst("Sec-Fetch-Site");
    return site != null && (site.equals("cross-site") || site.equals("same-site"));
  }

  private void look(HttpExchange exchange) throws IOException {
    try {
      PageSource.Sight sight = source.look(asked(exchange, "at"));
      PageSource.OfJob job = sight instanceof PageSource.OfJob ofJob ? ofJob : null;
      answer(exchange, 200, job == null ? sight : HtmlReport.json(job));
      note(asked(exchange, "client"), job != null && job.last());
    } catch (GleanerException e) {
      // After a 404 the page drops what it has shown, whereas after a 503 it only waits.
      boolean isGone = e.kind() != ErrorKind.TRANSIENT && !(e instanceof StoppedException);
      refuse(exchange, isGone ? 404 : 503, String.valueOf(e.getMessage()));
    }
  }

  private void failures(HttpExchange exchange) throws IOException {
    String cause = asked(exchange, "cause");
    String from = asked(exchange, "from");
    if (!cause.matches("[0-9]{0,18}") || !from.matches("[0-9]{1,9}")) {
      refuse(exchange, 400, "The cause and the start of the page must be numbers.");
      return;
    }
    Choice choice =
        cause.isEmpty()
            ? new Matching(asked(exchange, "search"))
            : new OfCause(Long.parseLong(cause), "");
    try {
      String at = asked(exchange, "at");
      answer(exchange, 200, source.failures(at, choice, Integer.parseInt(from), FAILURES_PER_PAGE));
    } catch (GleanerException e) {
      refuse(exchange, 503, String.valueOf(e.getMessage()));
    }
  }

  private void log(HttpExchange exchange) throws IOException {
    String item = asked(exchange, "item");
    if (!item.matches("-?[1-9][0-9]{0,17}")) {
      refuse(exchange, 400, "The item must be a number other than 0.");
      return;
    }
    try {
      List<String> lines = source.log(asked(exchange, "at"), Long.parseLong(item));
      answer(exchange, 200, Map.of("lines", lines));
    } catch (GleanerException e) {
      refuse(exchange, 503, String.valueOf(e.getMessage()));
    }
  }

  private void note(String viewer, boolean last) {
    viewers.values().removeIf(StopSignal::requested);
    if (last) {
      viewers.remove(viewer);
    } else {
      viewers.put(viewer, new StopSignal(VIEWER_TIMEOUT));
    }
  }

  private void act(HttpExchange exchange) throws IOException {
    try (InputStream in = exchange.getRequestBody()) {
      JsonNode request = JSON.readTree(in.readNBytes(MAX_BODY_BYTES));
      String action = request.path("action").asText();
      String at = request.path("at").asText();
      long index = request.path("index").asLong(-1);
      String said =
          switch (action) {
            case "retry-item" -> source.retry(at, new OneItem(index));
            case "retry-cause" ->
                source.retry(at, new OfCause(index, request.path("heading").asText()));
            default -> source.act(at, action, request.path("count").asInt(-1));
          };
      boolean gone = action.equals("delete");
      answer(exchange, 200, JSON.createObjectNode().put("said", said).put("gone", gone));
    } catch (JsonProcessingException e) {
      refuse(exchange, 400, "The request is not valid JSON.");
    } catch (GleanerException e) {
      refuse(exchange, 409, String.valueOf(e.getMessage()));
    }
  }

  /** Returns the value of a query parameter, or an empty string if it is missing. */
  private static String asked(HttpExchange exchange, String name) {
    String query = "&" + exchange.getRequestURI().getRawQuery();
    Matcher found = Pattern.compile("&" + name + "=([^&]*)").matcher(query);
    return found.find() ? URLDecoder.decode(found.group(1), StandardCharsets.UTF_8) : "";
  }

  private static void refuse(HttpExchange exchange, int code, String why) throws IOException {
    answer(exchange, code, JSON.createObjectNode().put("error", why));
  }

  private static void answer(HttpExchange exchange, int code, Object json) throws IOException {
    send(exchange, code, "application/json", JSON.writeValueAsBytes(json));
  }

  private static void send(HttpExchange exchange, int code, String type, byte[] content)
      throws IOException {
    Headers headers = exchange.getResponseHeaders();
    headers.set("Content-Type", type);
    headers.set("Cache-Control", "no-store");
    headers.set("X-Content-Type-Options", "nosniff");
    headers.set("Referrer-Policy", "no-referrer");
    headers.set(
        "Content-Security-Policy",
        "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self';"
            + " img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'");
    exchange.sendResponseHeaders(code, content.length == 0 ? -1 : content.length);
    exchange.getResponseBody().write(content);
  }

  /** Waits briefly until every open browser has received the final snapshot. */
  public void awaitLastLook() {
    StopSignal patience = new StopSignal(FINAL_VIEW_TIMEOUT);
    do {
      viewers.values().removeIf(StopSignal::requested);
    } while (!viewers.isEmpty() && patience.pause(Duration.ofMillis(20)));
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
