package io.gleaner.coordinator.backend.kubernetes.client;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsServer;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.gleaner.coordinator.backend.kubernetes.Cluster;
import io.gleaner.coordinator.backend.kubernetes.Cluster.ClusterAddress;
import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.failure.Notices;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An API server with at most one main Job and those that it owns, which it makes, shows, patches
 * and deletes; pods and events are what a test says, and everything is allowed. Old ones do not
 * know suspension. A run's probes and servers are kept in {@link #objects}.
 */
public final class FakeApiServer implements AutoCloseable {
  private static final String JOBS = "/apis/batch/v1/namespaces/batch/jobs";
  private static final String CORE = "/api/v1/namespaces/batch/";
  private static final String REVIEWS = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews";

  static {
    // Otherwise the body of each answer waits for the delayed acknowledgement of its headers.
    System.setProperty("sun.net.httpserver.nodelay", "true");
  }

  /** The probes and the objects of servers. */
  public final FakeObjects objects = new FakeObjects();

  private final HttpServer server;
  private final boolean suspends;
  private final List<String> requests = new ArrayList<>();
  private final List<String> patches = new ArrayList<>();
  private final Map<String, Job> owned = new HashMap<>();
  private @Nullable Job job;
  private @Nullable String refusal;
  private List<String> pods = List.of();
  private List<String> events = List.of();
  private List<String> others = List.of();
  private List<String> quotas = List.of();
  private @Nullable List<String> podChanges;
  private boolean openShift;
  private boolean collectsPods;
  private int made;
  private String busy = "";
  private int busyTimes;
  private boolean doneAnyway;
  private Answer failure = status(503, "ServiceUnavailable", "etcd has no leader");
  private Headers headers = new Headers();

  public FakeApiServer(@Nullable Job job, boolean suspends) throws IOException {
    this(job, suspends, HttpServer.create());
  }

  /** Answers on the given server, which must not be bound yet. */
  public FakeApiServer(@Nullable Job job, boolean suspends, HttpServer server) throws IOException {
    this.job = job;
    this.suspends = suspends;
    this.server = server;
    server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.start();
  }

  /** Connects by a kubeconfig in a folder. What is tried again is so without a pause. */
  public Cluster connect(Path folder, Notices notices) throws IOException {
    return connect(folder, "server: \"" + url() + "\"", "token: t", notices);
  }

  /** Connects by a kubeconfig whose cluster and user have these fields, in YAML's flow style. */
  public Cluster connect(Path folder, String cluster, String user, Notices notices)
      throws IOException {
    Path kubeconfig =
        Files.writeString(
            folder.resolve("kubeconfig"),
            """
            apiVersion: v1
            kind: Config
            clusters: [{name: c, cluster: {%s}}]
            users: [{name: u, user: {%s}}]
            contexts: [{name: x, context: {cluster: c, user: u, namespace: batch}}]
            current-context: x
            """
                .formatted(cluster, user));
    return new KubernetesConnector()
        .connect(new ClusterAddress(kubeconfig, null, null), new RetryLoop(pause -> true, notices));
  }

  public String url() {
    return (server instanceof HttpsServer ? "https" : "http") + "://127.0.0.1:" + port();
  }

  public int port() {
    return server.getAddress().getPort();
  }

  /** Returns the values of a header in the latest request. */
  public synchronized List<String> header(String name) {
    return headers.getOrDefault(name, List.of());
  }

  /** Answers a request with this error the next so many times. */
  public synchronized void fail(
      String request, int times, int code, String reason, String message) {
    beBusyFor(request, times);
    failure = status(code, reason, message);
  }

  public synchronized @Nullable Job job() {
    return job;
  }

  /** Adds a label to the main Job, as a webhook or another client might. */
  public synchronized void labelJob(String name, String value) {
    Objects.requireNonNull(job).getMetadata().getLabels().put(name, value);
  }

  public synchronized List<Job> ownedJobs() {
    return List.copyOf(owned.values());
  }

  public synchronized List<String> patches() {
    return List.copyOf(patches);
  }

  /** How often something was asked for, as {@code POST jobs}. */
  public synchronized long asked(String request) {
    return requests.stream().filter(request::equals).count();
  }

  /** From now on no Job is made, for this reason. */
  public synchronized void refuse(String reason) {
    refusal = reason;
  }

  /** The next so many times this request is answered with 503. */
  public synchronized void beBusyFor(String request, int times) {
    busy = request;
    busyTimes = times;
  }

  /** The next time this request is carried out, and answered with 503 all the same. */
  public synchronized void loseAnswerTo(String request) {
    beBusyFor(request, 1);
    doneAnyway = true;
  }

  /** What there is from now on, as JSON. */
  public synchronized void show(List<String> ofPods, List<String> ofEvents) {
    pods = List.copyOf(ofPods);
    events = List.copyOf(ofEvents);
  }

  /** Gives the namespace a ResourceQuota with these hard limits, as JSON. */
  public synchronized void setQuota(String hard) {
    quotas = List.of("{\"spec\": {\"hard\": %s}}".formatted(hard));
  }

  /** Allows watching pods, and answers each watch with these events, as JSON. */
  public synchronized void showToWatchers(List<String> changes) {
    podChanges = List.copyOf(changes);
  }

  /** Makes the pods vanish when their Job is deleted, as the garbage collector does. */
  public synchronized void deletePodsWithTheirJob() {
    collectsPods = true;
  }

  public synchronized void beOpenShift() {
    openShift = true;
  }

  /** A Job that is listed before the one that can be changed. */
  public synchronized void showBefore(Job other) {
    others = List.of(Serialization.asJson(other));
  }

  private synchronized void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      headers = exchange.getRequestHeaders();
      String path = exchange.getRequestURI().getPath();
      String what = path.replace(JOBS, "jobs").replace(CORE, "").replace(REVIEWS, "reviews");
      boolean watch = String.valueOf(exchange.getRequestURI().getQuery()).contains("watch=true");
      String request = (watch ? "WATCH" : exchange.getRequestMethod()) + " " + what;
      boolean dry = String.valueOf(exchange.getRequestURI().getQuery()).contains("dryRun");
      requests.add(dry ? request + " (dry)" : request);
      String text = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
      String query = String.valueOf(exchange.getRequestURI().getQuery());
      Answer answer =
          objects
              .answer(exchange.getRequestMethod(), path, query, text)
              .orElseGet(() -> answer(request, text, dry));
      byte[] body = answer.body().getBytes(StandardCharsets.UTF_8);
      exchange.getResponseHeaders().add("Content-Type", "application/json");
      exchange.sendResponseHeaders(answer.code(), body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private Answer answer(String request, String body, boolean dry) {
    if (request.equals(busy) && busyTimes-- > 0) {
      if (doneAnyway) {
        carryOut(request, body, dry);
      }
      return failure;
    }
    return carryOut(request, body, dry);
  }

  private Answer carryOut(String request, String body, boolean dry) {
    return switch (request) {
      case "POST reviews" -> new Answer(201, "{\"status\":{\"allowed\":true}}");
      case "GET pods" -> list("PodList", pods);
      case "WATCH pods" ->
          podChanges == null
              ? status(403, "Forbidden", "pods may not be watched")
              : new Answer(200, String.join("\n", podChanges) + "\n");
      case "GET events" -> list("EventList", events);
      case "GET limitranges" -> list("LimitRangeList", List.of());
      case "GET resourcequotas" -> list("ResourceQuotaList", quotas);
      case "GET /apis/security.openshift.io/v1" ->
          openShift ? new Answer(200, "{}") : status(404, "NotFound", "there is no such API");
      case "POST jobs" -> create(body, dry);
      case "GET jobs" ->
          list(
              "JobList",
              Stream.concat(
                      others.stream(),
                      Stream.concat(Stream.ofNullable(job), owned.values().stream())
                          .map(Serialization::asJson))
                  .toList());
      case "PATCH secrets/thumbs-gleaner-uris" -> new Answer(200, body);
      case "GET jobs/thumbs", "PATCH jobs/thumbs", "DELETE jobs/thumbs" -> one(request, body);
      default -> ownedJob(request);
    };
  }

  private Answer ownedJob(String request) {
    String name = request.replaceFirst("\\w+ jobs/", "");
    Job found = request.startsWith("DELETE") ? owned.remove(name) : owned.get(name);
    return found == null
        ? status(404, "NotFound", "there is no " + request)
        : new Answer(200, Serialization.asJson(found));
  }

  private Answer one(String request, String body) {
    Job there = job;
    if (there == null) {
      return status(404, "NotFound", "jobs.batch \"thumbs\" not found");
    }
    if (request.startsWith("PATCH")) {
      patch(there, body);
    } else if (request.startsWith("DELETE")) {
      job = null;
      owned.clear();
      if (collectsPods) {
        pods = List.of();
      }
    }
    return new Answer(200, Serialization.asJson(there));
  }

  private Answer create(String body, boolean dry) {
    if (refusal != null) {
      return status(403, "Forbidden", refusal);
    }
    Job wanted = Serialization.unmarshal(body, Job.class);
    wanted.getMetadata().setUid("made-" + (dry ? "dry" : ++made));
    if (job != null && wanted.hasOwnerReferenceFor(job)) {
      owned.put(wanted.getMetadata().getName(), wanted);
    } else if (!dry) {
      job = wanted;
    }
    return new Answer(201, Serialization.asJson(wanted));
  }

  static Answer list(String kind, List<String> items) {
    return new Answer(
        200,
        "{\"apiVersion\":\"v1\",\"kind\":\"%s\",\"metadata\":{},\"items\":[%s]}"
            .formatted(kind, String.join(",", items)));
  }

  static Answer status(int code, String reason, String message) {
    return new Answer(
        code,
        ("{\"apiVersion\":\"v1\",\"kind\":\"Status\",\"status\":\"Failure\",\"code\":%d,"
                + "\"reason\":\"%s\",\"message\":\"%s\"}")
            .formatted(code, reason, message.replace("\"", "\\\"")));
  }

  /** A merge of the fields that are ever patched. */
  private void patch(Job there, String text) {
    patches.add(text);
    Job patch = Serialization.unmarshal(text, Job.class);
    if (suspends && patch.getSpec().getSuspend() != null) {
      there.getSpec().setSuspend(patch.getSpec().getSuspend());
    }
    if (patch.getSpec().getParallelism() != null) {
      there.getSpec().setParallelism(patch.getSpec().getParallelism());
    }
    if (patch.getMetadata() != null && patch.getMetadata().getAnnotations() != null) {
      Map<String, String> annotations = new HashMap<>(there.getMetadata().getAnnotations());
      annotations.putAll(patch.getMetadata().getAnnotations());
      annotations.values().removeIf(value -> value == null);
      there.getMetadata().setAnnotations(annotations);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }

  record Answer(int code, String body) {}
}
