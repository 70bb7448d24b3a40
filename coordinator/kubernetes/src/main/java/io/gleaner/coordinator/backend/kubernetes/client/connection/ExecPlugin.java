package io.gleaner.coordinator.backend.kubernetes.client.connection;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.ExecConfig;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.platform.ShortProgram;
import java.io.File;
import java.io.IOException;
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
import java.util.concurrent.ConcurrentHashMap;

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
  private final Notices notices;
  private final Set<String> shown = ConcurrentHashMap.newKeySet();

  /**
   * Describes a plugin without running it.
   *
   * @param folder the kubeconfig's folder, against which a relative command is resolved
   * @param cluster what a plugin with {@code provideClusterInfo} is told about the cluster
   * @param notices receives each distinct line of the plugin's standard error once
   */
  ExecPlugin(ExecConfig exec, Path folder, JsonNode cluster, Notices notices) {
    this.exec = exec;
    this.folder = folder;
    this.cluster = cluster;
    this.notices = notices;
  }

  /** Runs the plugin; throws a configuration error if it returns no credential. */
  Credential run() {
    ShortProgram.Result result = ShortProgram.of(builder(), TIMEOUT).onErrorLine(this::relay).run();
    if (result.end() == ShortProgram.End.NOT_STARTED) {
      String hint =
          requireNonNullElse(exec.getInstallHint(), "Install it, or correct the kubeconfig.");
      throw GleanerException.configuration(
          "The kubeconfig's credential plugin %s %s. %s"
              .formatted(exec.getCommand(), result.problem(), hint.strip()));
    }
    if (!result.succeeded()) {
      throw failure(result.problem());
    }
    return parse(result.output().text());
  }

  private ProcessBuilder builder() {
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
    return builder;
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

  /** Shows a line of the plugin's standard error, which may have the URL at which to log in. */
  private void relay(String line) {
    if (!line.isBlank() && shown.add(line)) {
      notices.say(exec.getCommand() + ": " + line.stripTrailing());
    }
  }

  /**
   * Parses the plugin's output. It contains secrets, so errors neither quote it nor keep the
   * parser's exception as their cause.
   */
  @SuppressWarnings("UnusedException")
  private Credential parse(String output) {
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
}
