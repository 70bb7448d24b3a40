package io.gleaner.faults.page;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** A headless Chromium with one tab, controlled through the DevTools protocol. */
final class Browser implements AutoCloseable {
  private static final JsonMapper JSON = new JsonMapper();
  private static final long PATIENCE_SECONDS = 60;

  private final Process process;
  private final WebSocket socket;
  private final AtomicInteger calls = new AtomicInteger();
  private final Map<Integer, CompletableFuture<JsonNode>> answers = new ConcurrentHashMap<>();
  private final List<String> errors = new CopyOnWriteArrayList<>();
  private String session = "";

  private Browser(Process process, URI address) {
    this.process = process;
    this.socket =
        HttpClient.newHttpClient().newWebSocketBuilder().buildAsync(address, new Heard()).join();
  }

  /** Returns the path of an installed Chromium or Chrome, if there is one. */
  static Optional<Path> program() {
    return Stream.of(System.getenv("PATH").split(":", -1))
        .flatMap(folder ->
            Stream.of("chromium", "chromium-browser", "google-chrome")
                .map(Path.of(folder)::resolve))
        .filter(Files::isExecutable)
        .findFirst();
  }

  /**
   * Starts a browser.
   *
   * @param profile an empty folder for its data
   */
  static Browser start(Path profile) throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(
                program().orElseThrow().toString(),
                "--headless",
                "--remote-debugging-port=0",
                "--user-data-dir=" + profile,
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--hide-scrollbars"));
    if (Objects.equals(System.getProperty("user.name"), "root")) {
      // Chromium's sandbox does not start as root.
      command.add("--no-sandbox");
    }
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(profile.resolve("said").toFile())
            .start();
    Path port = profile.resolve("DevToolsActivePort");
    for (int i = 0; i < 600 && !(Files.exists(port) && Files.size(port) > 20); i++) {
      if (!process.isAlive()) {
        throw new IOException("Chromium has ended: " + Files.readString(profile.resolve("said")));
      }
      TimeUnit.MILLISECONDS.sleep(100);
    }
    List<String> lines = Files.readAllLines(port);
    Browser browser =
        new Browser(process, URI.create("ws://127.0.0.1:" + lines.get(0) + lines.get(1)));
    ObjectNode blank = JSON.createObjectNode().put("url", "about:blank");
    String tab = browser.call("Target.createTarget", blank).path("targetId").asText();
    ObjectNode attach = JSON.createObjectNode().put("targetId", tab).put("flatten", true);
    browser.session = browser.call("Target.attachToTarget", attach).path("sessionId").asText();
    for (String domain : List.of("Page", "Runtime", "Log")) {
      browser.call(domain + ".enable", JSON.createObjectNode());
    }
    return browser;
  }

  void open(String address) {
    call("Page.navigate", JSON.createObjectNode().put("url", address));
  }

  /** Accepts a certificate that the test has made. */
  void trustAnyCertificate() {
    call("Security.setIgnoreCertificateErrors", JSON.createObjectNode().put("ignore", true));
  }

  /** Cuts the page off from the network, or connects it again. */
  void setOffline(boolean offline) {
    call("Network.enable", JSON.createObjectNode());
    ObjectNode conditions = JSON.createObjectNode().put("offline", offline).put("latency", 0);
    call(
        "Network.emulateNetworkConditions",
        conditions.put("downloadThroughput", -1).put("uploadThroughput", -1));
  }

  /** Waits for the first element that matches a selector and contains a text, and clicks it. */
  void click(String selector, String text) {
    String found =
        "[...document.querySelectorAll(%s)].find(it => it.textContent.includes(%s))"
            .formatted(quoted(selector), quoted(text));
    await(found);
    evaluate(found + ".click()");
  }

  /** Replaces the text of an input field. */
  void type(String id, String text) {
    evaluate(
        "$('%1$s').value = %2$s; $('%1$s').dispatchEvent(new Event('input'))"
            .formatted(id, quoted(text)));
  }

  /** Waits until the page shows a text. */
  void awaitText(String text) {
    await("document.body?.innerText.includes(%s)".formatted(quoted(text)));
  }

  private static String quoted(String text) {
    return JSON.getNodeFactory().textNode(text).toString();
  }

  /** Sets the window's size and its light or dark colour scheme. */
  void appear(int width, int height, boolean dark) {
    ObjectNode size = JSON.createObjectNode().put("width", width).put("height", height);
    call(
        "Emulation.setDeviceMetricsOverride",
        size.put("deviceScaleFactor", 1).put("mobile", false));
    ObjectNode media = JSON.createObjectNode();
    media
        .putArray("features")
        .addObject()
        .put("name", "prefers-color-scheme")
        .put("value", dark ? "dark" : "light");
    call("Emulation.setEmulatedMedia", media);
  }

  /** Moves the pointer to the middle of an element. */
  void point(String id) {
    JsonNode box =
        evaluate("document.getElementById('" + id + "').getBoundingClientRect().toJSON()");
    ObjectNode move = JSON.createObjectNode().put("type", "mouseMoved");
    move.put("x", box.path("x").asInt() + box.path("width").asInt() / 2);
    move.put("y", box.path("y").asInt() + box.path("height").asInt() / 2);
    call("Input.dispatchMouseEvent", move);
  }

  /** Presses a key, named as in {@code KeyboardEvent.key}. */
  void press(String key) {
    for (String type : List.of("keyDown", "keyUp")) {
      call("Input.dispatchKeyEvent", JSON.createObjectNode().put("type", type).put("key", key));
    }
  }

  /** Evaluates a JavaScript expression on the page, and awaits it if it is a promise. */
  JsonNode evaluate(String expression) {
    ObjectNode asked =
        JSON.createObjectNode()
            .put("expression", expression)
            .put("awaitPromise", true)
            .put("returnByValue", true);
    JsonNode answer = call("Runtime.evaluate", asked);
    if (answer.has("exceptionDetails")) {
      throw new AssertionError(expression + ": " + answer.path("exceptionDetails"));
    }
    return answer.path("result").path("value");
  }

  /** Waits until an expression is true on the page. */
  void await(String condition) {
    String loop =
        "(async () => { for (let i = 0; i < %d && !(%s); i++) await new Promise(r => setTimeout(r, 50)); return !!(%s); })()"
            .formatted(PATIENCE_SECONDS * 10, condition, condition);
    if (!evaluate(loop).asBoolean()) {
      throw new AssertionError("not in time: " + condition + "; the page says " + text());
    }
  }

  /** Returns the page's visible text. */
  String text() {
    return evaluate("document.body.innerText").asText();
  }

  /** Saves a screenshot as a PNG file. */
  void picture(Path file) throws IOException {
    ObjectNode wanted = JSON.createObjectNode().put("format", "png");
    Files.write(
        file,
        Base64.getDecoder().decode(call("Page.captureScreenshot", wanted).path("data").asText()));
  }

  /** Returns the console's errors since the last call. */
  List<String> errors() {
    List<String> since = List.copyOf(errors);
    errors.removeAll(since);
    return since;
  }

  private JsonNode call(String method, ObjectNode parameters) {
    int id = calls.incrementAndGet();
    CompletableFuture<JsonNode> answer = new CompletableFuture<>();
    answers.put(id, answer);
    ObjectNode message = JSON.createObjectNode().put("id", id).put("method", method);
    message.set("params", parameters);
    if (!session.isEmpty()) {
      message.put("sessionId", session);
    }
    socket.sendText(message.toString(), true).join();
    return answer.orTimeout(2 * PATIENCE_SECONDS, TimeUnit.SECONDS).join();
  }

  private void heard(JsonNode message) {
    if (message.has("id")) {
      CompletableFuture<JsonNode> answer = answers.remove(message.path("id").asInt());
      if (answer != null && message.has("error")) {
        answer.completeExceptionally(new IOException(message.path("error").toString()));
      } else if (answer != null) {
        answer.complete(message.path("result"));
      }
      return;
    }
    JsonNode parameters = message.path("params");
    boolean error =
        switch (message.path("method").asText()) {
          case "Runtime.exceptionThrown" -> true;
          case "Runtime.consoleAPICalled" -> parameters.path("type").asText().equals("error");
          case "Log.entryAdded" -> parameters.path("entry").path("level").asText().equals("error");
          default -> false;
        };
    if (error) {
      errors.add(parameters.toString());
    }
  }

  @Override
  public void close() throws InterruptedException {
    process.descendants().forEach(ProcessHandle::destroy);
    process.destroy();
    process.waitFor(10, TimeUnit.SECONDS);
    process.destroyForcibly().waitFor();
  }

  /** Reassembles the WebSocket messages that arrive in parts. */
  private final class Heard implements WebSocket.Listener {
    private final StringBuilder text = new StringBuilder();

    @Override
    public CompletionStage<?> onText(WebSocket from, CharSequence part, boolean last) {
      text.append(part);
      if (last) {
        try {
          heard(JSON.readTree(text.toString()));
        } catch (IOException e) {
          errors.add("not JSON: " + text);
        }
        text.setLength(0);
      }
      from.request(1);
      return CompletableFuture.completedFuture(null);
    }
  }
}
