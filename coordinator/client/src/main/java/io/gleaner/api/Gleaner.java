package io.gleaner.api;

import io.gleaner.coordinator.spi.Checked;
import io.gleaner.coordinator.submitted.JobPattern;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.notation.JobName;
import java.net.URI;
import java.util.Map;

/**
 * The entry point of the Java API.
 *
 * <pre>{@code
 * try (Job job = Gleaner.job("thumbs").items(paths).command("convert", "{}", "{.}.jpg").start()) {
 *   job.results().forEach(System.out::println);
 *   JobSummary end = job.await();
 * }
 * }</pre>
 */
public final class Gleaner {
  private Gleaner() {}

  /**
   * Creates a client for a service with replicas. It connects when it is first used, so this does
   * not fail if a server is down.
   *
   * @param broker a URI such as {@code amqp://user:password@host}, or the same as {@code ledger} to
   *     keep the queues in Redis
   * @param ledger a URI such as {@code redis://:password@host}
   * @return a client, which must be closed
   * @throws IllegalArgumentException if a URI is not valid
   */
  public static GleanerClient connect(URI broker, URI ledger) {
    return new GleanerClient(servers(broker, ledger), Json.STANDARD);
  }

  /**
   * Works like {@link #connect(URI, URI)}, for a program that has its own rules for JSON.
   *
   * @param broker the URI of the broker
   * @param ledger the URI of the ledger
   * @param conversion writes and reads the JSON items and the parameters of submitted Jobs
   * @return a client, which must be closed
   * @throws IllegalArgumentException if a URI is not valid
   */
  public static GleanerClient connect(URI broker, URI ledger, JsonConversion conversion) {
    return new GleanerClient(servers(broker, ledger), Json.of(conversion));
  }

  /**
   * Works like {@link #connect(URI, URI)}, with the servers of {@code GLEANER_BROKER} and {@code
   * GLEANER_LEDGER}, or of the files that {@code GLEANER_BROKER_FILE} and {@code
   * GLEANER_LEDGER_FILE} name. A new password in such a file is used without a restart.
   *
   * @return a client, which must be closed
   * @throws IllegalArgumentException if a server is not configured, or its URI is not valid
   */
  public static GleanerClient connect() {
    return connect(System.getenv());
  }

  /**
   * Works like {@link #connect()}, for a program that has its own source of configuration.
   *
   * @param variables is read instead of the environment, and has the same four keys
   * @return a client, which must be closed
   * @throws IllegalArgumentException if a server is not configured, or its URI is not valid
   */
  public static GleanerClient connect(Map<String, String> variables) {
    return new GleanerClient(servers(variables), Json.STANDARD);
  }

  /**
   * Works like {@link #connect(Map)}, for a program that has its own rules for JSON.
   *
   * @param variables is {@link System#getenv()}, or has the same four keys
   * @param conversion writes and reads the JSON items and the parameters of submitted Jobs
   * @return a client, which must be closed
   * @throws IllegalArgumentException if a server is not configured, or its URI is not valid
   */
  public static GleanerClient connect(Map<String, String> variables, JsonConversion conversion) {
    return new GleanerClient(servers(variables), Json.of(conversion));
  }

  private static Endpoints servers(URI broker, URI ledger) {
    return Checked.argument(() -> Endpoints.of(broker.toString(), ledger.toString()));
  }

  private static Endpoints servers(Map<String, String> variables) {
    return Checked.argument(() -> Endpoints.find(Map.of(), variables))
        .orElseThrow(() ->
            new IllegalArgumentException(
                "No servers are configured: set GLEANER_BROKER and GLEANER_LEDGER, or call connect(broker, ledger)."));
  }

  /**
   * Begins to describe a Job with a name. The Job and its results are kept after it is closed.
   * Starting it again with the same items and command runs only what is not finished.
   *
   * @param name 1 to 63 lower-case letters, digits and hyphens
   * @return a builder with all settings at their defaults
   * @throws IllegalArgumentException if the name is not valid
   */
  public static JobBuilder job(String name) {
    return new JobBuilder(Checked.argument(() -> new JobName(name)));
  }

  /**
   * Begins to describe a temporary Job, which is deleted with its results when it is closed.
   *
   * @return a builder with all settings at their defaults
   */
  public static JobBuilder job() {
    return new JobBuilder(null);
  }

  /**
   * Begins to describe a worker that runs in this JVM, for a Job that is filled separately.
   *
   * @param job the Job's name
   * @return a builder with all settings at their defaults
   * @throws IllegalArgumentException if the name is not valid
   */
  public static WorkerBuilder worker(String job) {
    return new WorkerBuilder(
        new JobPattern(Checked.argument(() -> new JobName(job)).value()), null);
  }

  /**
   * Finds an existing Job. This is short for {@code job(name).attach()}.
   *
   * @param name the Job's name
   * @return a handle that starts no workers
   * @throws JobException if there is no such Job
   */
  public static Job attach(String name) {
    return job(name).attach();
  }
}
