package io.gleaner.coordinator.backend.kubernetes.client;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.gleaner.coordinator.backend.kubernetes.client.FakeApiServer.Answer;
import io.gleaner.jvm.PackagedFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The part of a {@link FakeApiServer} that keeps a run's probes and the objects of its servers. */
public final class FakeObjects {
  /** The line with which the probe reports an image of the release under test. */
  static final String THIS_RELEASE = "version=" + PackagedFile.version(AnyImagePool.class)[0];

  private static final JsonMapper JSON = new JsonMapper();
  private static final Pattern PATH = Pattern.compile(".*/namespaces/batch/(\\w+)(?:/([^/]+))?");
  private static final Pattern OWN_NAME = Pattern.compile("gleaner-(probe|server|program)-.*");

  private final Map<String, ObjectNode> stored = new TreeMap<>();
  private final List<Job> probes = new ArrayList<>();
  private Function<Job, String> probeState = probe -> reported("worker=yes", THIS_RELEASE);
  private @Nullable String defaultStorageClass = "standard";
  private String denied = "no resource";
  private int created;

  /** Returns the state of a probe's container that has printed these lines. */
  static String reported(String... lines) {
    return "{\"terminated\": {\"exitCode\": 0, \"message\": \"%s\"}}"
        .formatted(String.join("\\n", lines));
  }

  /** Sets the state, as JSON, that the container of each probe reaches. */
  synchronized void answerProbes(Function<Job, String> state) {
    probeState = state;
  }

  public synchronized void offerNoVolumes() {
    defaultStorageClass = null;
  }

  /** Makes access reviews for a resource fail. */
  public synchronized void deny(String resource) {
    denied = resource;
  }

  /** Returns all probes that were ever created. */
  synchronized List<Job> probes() {
    return List.copyOf(probes);
  }

  /** Returns the keys of the objects, as in {@code services/NAME}. */
  public synchronized Set<String> keys() {
    return Set.copyOf(stored.keySet());
  }

  public synchronized JsonNode get(String key) {
    return requireNonNull(stored.get(key), key).deepCopy();
  }

  /** Replaces an object, as another client might. */
  public synchronized void put(String key, JsonNode object) {
    stored.put(key, object.deepCopy());
  }

  /** Answers a request, or returns nothing if it is about another object. */
  synchronized Optional<Answer> answer(String method, String path, String query, String body)
      throws IOException {
    JsonNode given = JSON.readTree(body);
    if (given.at("/spec/resourceAttributes/resource").asText().equals(denied)) {
      return Optional.of(new Answer(201, "{\"status\":{\"allowed\":false}}"));
    }
    if (query.contains("job-name=gleaner-probe")) {
      String state = probeState.apply(probes.getLast());
      return Optional.of(FakeApiServer.list("PodList", List.of(pod(state))));
    }
    Matcher parts = PATH.matcher(path);
    String name =
        parts.matches()
            ? requireNonNullElse(parts.group(2), given.at("/metadata/name").asText())
            : "";
    if (!OWN_NAME.matcher(name).matches()) {
      return Optional.empty();
    }
    String key = parts.group(1) + "/" + name;
    ObjectNode object =
        switch (method) {
          case "GET" -> stored.get(key);
          case "DELETE" -> stored.remove(key);
          default -> write(key, (ObjectNode) given, query.contains("dryRun"));
        };
    return Optional.of(
        object == null
            ? FakeApiServer.status(404, "NotFound", key + " not found")
            : new Answer(200, object.toString()));
  }

  private ObjectNode write(String key, ObjectNode given, boolean dryRun) throws IOException {
    ObjectNode earlier = stored.get(key);
    boolean mergePatch = earlier != null && !given.has("kind");
    ObjectNode object = mergePatch ? JSON.readerForUpdating(earlier).readValue(given) : given;
    String uid = earlier == null ? "uid-" + ++created : earlier.at("/metadata/uid").asText();
    object.withObject("/metadata").put("uid", uid);
    if (key.startsWith("persistentvolumeclaims/") && defaultStorageClass != null) {
      object.withObject("/spec").put("storageClassName", defaultStorageClass);
    }
    if (key.startsWith("jobs/")) {
      probes.add(Serialization.unmarshal(object.toString(), Job.class));
    }
    if (!dryRun) {
      stored.put(key, object);
    }
    return object;
  }

  private static String pod(String state) {
    return """
    {"metadata": {"name": "probe"}, "spec": {"containers": [{"name": "worker", "image": "me/worker:1"}]},
     "status": {"containerStatuses": [{"name": "worker", "state": %s}]}}
    """
        .formatted(state);
  }
}
