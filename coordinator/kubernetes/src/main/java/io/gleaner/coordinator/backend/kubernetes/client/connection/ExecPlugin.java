package io.gleaner.coordinator.backend.kubernetes.client.connection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.ExecConfig;
import io.gleaner.failure.GleanerException;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Runs the credential plugin that a kubeconfig names under {@code exec}.
 *
 * <p>The Kubernetes client can run plugins too, but it mixes their standard error into the JSON,
 * passes their arguments through a shell and does not set {@code KUBERNETES_EXEC_INFO}.
 */
final class ExecPlugin {
  /** How long a plugin may run. It is long enough for the user to log in through a browser. */
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private static final JsonMapper JSON = new JsonMapper();

  /**
   * The result of a plugin: a token, or a client certificate with its key. Missing parts are empty
   * strings.
   */
  record Credential(String token, String certificate, String key, Instant expiry) {
    @Override
    public String toString() {
      return "Credential[expiry=" + expiry + "]";
    }
  }

  private final ExecConfig exec;
  private final Path folder;
  private final JsonNode cluster;
  private final Consumer<String> notices;
  private final Set<String> shown = ConcurrentHashMap.newKeySet();

  /**
   * Describes a plugin without running it.
   *
   * @param folder the kubeconfig's folder, against which a relative command is resolved
   * @param cluster what a plugin with {@code provideClusterInfo} is told about the cluster
   * @param notices receives each distinct line of the plugin's standard error once
   */
  ExecPlugin(ExecConfig exec, Path folder, JsonNode cluster, Consumer<String> notices) {
    this.exec = exec;
    this.folder = folder;
    this.cluster = cluster;
    this.notices = notices;
  }

  /** Runs the plugin; throws a configuration error if it returns no credential. */
  Credential run() {
    Process process = start();
    try {
      process.getOutputStream().close();
      Future<byte[]> output = inBackground(process.getInputStream()::readAllBytes);
      Future<Boolean> errors = inBackground(() -> relay(process.getErrorStream()));
      if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        throw failure("has not finished after %d minutes".formatted(TIMEOUT.toMinutes()));
      }
      awaitBriefly(errors);
      if (process.exitValue() != 0) {
        throw failure("failed with exit code " + process.exitValue());
      }
      return parse(output.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    } catch (IOException | ExecutionException | TimeoutException e) {
      throw failure("did not deliver its output (%s)".formatted(GleanerException.rootMessage(e)));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw failure("was interrupted");
    } finally {
      process.destroyForcibly();
    }
  }

  private Process start() {
    String program = requireNonNullElse(exec.getCommand(), "");
    GleanerException.refuseIf(program.isEmpty(), "The kubeconfig's exec plugin has no command.");
    List<String> command = new ArrayList<>();
    command.add(program.contains("/") ? folder.resolve(program).toString() : program);
    command.addAll(requireNonNullElse(exec.getArgs(), List.of()));
    ProcessBuilder builder = new ProcessBuilder(command);
    if (exec.getEnv() != null) {
      exec.getEnv()
          .forEach(
              it -> builder.environment().put(it.getName(), requireNonNullElse(it.getValue(), "")));
    }
    // Standard input may carry the items, so a plugin that must ask questions gets the terminal.
    boolean interactive = Objects.equals(exec.getInteractiveMode(), "Always");
    if (interactive) {
      builder.redirectInput(new File("/dev/tty")).redirectError(Redirect.INHERIT);
    }
    builder.environment().put("KUBERNETES_EXEC_INFO", request(interactive));
    try {
      return builder.start();
    } catch (IOException e) {
      String hint = "Install it, or correct the kubeconfig.";
      throw GleanerException.configuration(
          "The kubeconfig's credential plugin %s cannot be started (%s). %s"
              .formatted(
                  program,
                  GleanerException.rootMessage(e),
                  requireNonNullElse(exec.getInstallHint(), hint).strip()),
          e);
    }
  }

  private String request(boolean interactive) {
    ObjectNode request = JSON.createObjectNode();
    request.put("kind", "ExecCredential").put("apiVersion", exec.getApiVersion());
    ObjectNode spec = request.putObject("spec").put("interactive", interactive);
    if (Objects.equals(exec.getProvideClusterInfo(), true)) {
      spec.set("cluster", cluster);
    }
    return request.toString();
  }

  /**
   * Forwards each line of the plugin's standard error at once, because one may have the URL at
   * which the user must log in.
   */
  private boolean relay(InputStream errors) throws IOException {
    try (BufferedReader lines = new BufferedReader(new InputStreamReader(errors, UTF_8))) {
      lines
          .lines()
          .filter(line -> !line.isBlank() && shown.add(line))
          .forEach(line -> notices.accept(exec.getCommand() + ": " + line));
    }
    return true;
  }

  private static void awaitBriefly(Future<?> errors) throws InterruptedException {
    try {
      errors.get(2, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException ignored) {
      // A browser that the plugin has started may keep its standard error open.
    }
  }

  /**
   * Parses the plugin's output. It contains secrets, so errors neither quote it nor keep the
   * parser's exception as their cause.
   */
  @SuppressWarnings("UnusedException")
  private Credential parse(byte[] output) {
    try {
      JsonNode status = JSON.readTree(output).path("status");
      String expiry = status.path("expirationTimestamp").asText("");
      Credential credential =
          new Credential(
              status.path("token").asText("").strip(),
              status.path("clientCertificateData").asText(""),
              status.path("clientKeyData").asText(""),
              expiry.isEmpty() ? Instant.MAX : OffsetDateTime.parse(expiry).toInstant());
      if (credential.token().isEmpty()
          && (credential.certificate().isEmpty() || credential.key().isEmpty())) {
        throw failure("returned neither a token nor a client certificate with its key");
      }
      return credential;
    } catch (IOException | DateTimeParseException e) {
      throw failure("did not print a valid ExecCredential in JSON");
    }
  }

  private GleanerException failure(String what) {
    return GleanerException.configuration(
        "The kubeconfig's credential plugin %s %s. Log in again, and check that kubectl works."
            .formatted(exec.getCommand(), what));
  }

  private static <T> Future<T> inBackground(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    Thread thread = new Thread(task, "credential-plugin");
    thread.setDaemon(true);
    thread.start();
    return task;
  }
}
