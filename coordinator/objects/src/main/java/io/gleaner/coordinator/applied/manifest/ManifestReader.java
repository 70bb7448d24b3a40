package io.gleaner.coordinator.applied.manifest;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.coordinator.applied.manifest.Findings.Position;
import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.Namespace;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.controller.cronjob.CronJobValidation;
import io.gleaner.coordinator.controller.job.spec.JobValidation;
import io.gleaner.failure.Spelling;
import io.gleaner.notation.KubernetesWord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Parses and validates manifest files. It collects all the errors of a file before any of its
 * objects is used.
 */
public final class ManifestReader {
  /** Kubernetes shortens {@code generateName} to this length before it adds five characters. */
  private static final int MAX_NAME_PREFIX = 58;

  /**
   * Kinds that only give a Job a namespace and permissions in a cluster. They are skipped with a
   * warning.
   */
  private static final Set<String> CLUSTER_ONLY_KINDS =
      Set.of(
          "Namespace",
          "ServiceAccount",
          "Role",
          "RoleBinding",
          "ClusterRole",
          "ClusterRoleBinding");

  private final ManifestSchema schema = new ManifestSchema();
  private final boolean generatesNames;

  /** Creates a reader that requires every object to have a {@code metadata.name}. */
  public ManifestReader() {
    this(false);
  }

  private ManifestReader(boolean generatesNames) {
    this.generatesNames = generatesNames;
  }

  /** Returns a reader that makes up a name for each object that has only a {@code generateName}. */
  public static ManifestReader generatingNames() {
    return new ManifestReader(true);
  }

  /**
   * Reads a YAML or JSON file with one or more objects. Messages refer to the file as {@code
   * source}.
   */
  public ManifestFile read(String source, byte[] file) {
    Findings findings = new Findings(source);
    List<Manifest> manifests = new ArrayList<>();
    Map<ObjectKey, ManifestField> seen = new HashMap<>();
    List<ManifestField> objects = objects(YamlDocuments.read(file, findings));
    // A file with only cluster-only kinds was meant for kubectl, so it is rejected, not skipped.
    boolean hasOwnObjects =
        objects.stream()
            .anyMatch(object -> !CLUSTER_ONLY_KINDS.contains(object.get("kind").text()));
    for (ManifestField object : objects) {
      ManifestField kind = object.get("kind");
      if (hasOwnObjects && CLUSTER_ONLY_KINDS.contains(kind.text())) {
        kind.warning(
            "the %s is skipped, because it has no effect outside a cluster."
                .formatted(kind.text()));
        continue;
      }
      Manifest manifest = manifest(object);
      if (manifest == null) {
        continue;
      }
      manifests.add(manifest);
      ManifestField first = seen.putIfAbsent(manifest.key(), object);
      // Objects in different namespaces are refused later, together with those of other files.
      if (first != null && !Namespace.of(first.json()).differsFrom(manifest.namespace())) {
        String twice = object.get("kind").text() + " " + manifest.key().name();
        String where = " is in the file twice: here and from line " + first.at().line() + " on.";
        findings.problem(object.at(), "metadata.name", twice + where);
      }
    }
    if (findings.count() > 0) {
      YamlDocuments.text(file).ifPresent(text -> SyntaxErrors.reportNoBreakSpace(text, findings));
    }
    if (objects.isEmpty() && findings.count() == 0) {
      findings.problem(Position.START, "", "there is nothing in the file to apply.");
    }
    return new ManifestFile(manifests, findings.problems(), findings.warnings());
  }

  private static List<ManifestField> objects(List<ManifestField> documents) {
    List<ManifestField> objects = new ArrayList<>();
    for (ManifestField document : documents) {
      if (!document.get("kind").text().equals("List")) {
        objects.add(document);
        continue;
      }
      if (!document.get("apiVersion").text().equals("v1")) {
        document.get("apiVersion").problem("List is of v1.");
      }
      ManifestField items = document.get("items");
      if (items.json().isArray()) {
        objects.addAll(items.parts());
      } else {
        items.problem("must be a list of objects.");
      }
    }
    return objects;
  }

  /**
   * Validates one object: first its kind, then the types of its fields, then the rules of its kind.
   * Returns null if there is an error.
   */
  private @Nullable Manifest manifest(ManifestField object) {
    Findings findings = object.findings();
    int before = findings.count();
    Kind kind = kind(object);
    if (kind != null) {
      schema.check(kind.text(), object);
    }
    if (kind == null || findings.count() > before) {
      return null;
    }
    String name = name(object.get("metadata"));
    checkRules(kind, object, name);
    return findings.count() > before ? null : toManifest(kind, object, name);
  }

  private String name(ManifestField metadata) {
    String name = metadata.get("name").text();
    ManifestField generateName = metadata.get("generateName");
    if (!name.isEmpty() || generateName.isEmptyOrFalse()) {
      return name;
    }
    if (!generatesNames) {
      generateName.problem(
          "cannot be used with this command, which looks objects up by name. Use gleaner create -f, or give metadata.name.");
    }
    String prefix = generateName.text();
    return prefix.substring(0, Math.min(prefix.length(), MAX_NAME_PREFIX)) + NameSuffix.random();
  }

  private static Manifest toManifest(Kind kind, ManifestField object, String name) {
    ObjectNode sent = (ObjectNode) object.json().path("metadata");
    ObjectNode document = JsonNodeFactory.instance.objectNode();
    document.put("apiVersion", kind.apiVersions().get(0)).put("kind", kind.text());
    ObjectNode metadata = document.putObject("metadata");
    // Like kubectl, always store annotations. Of the other metadata, keep only the labels, the name
    // and the namespace.
    metadata.putObject("annotations");
    metadata.setAll(sent.deepCopy().retain("annotations", "labels"));
    metadata.put("name", name);
    if (Namespace.of(object.json()).isNamed()) {
      metadata.set("namespace", sent.get("namespace"));
    }
    if (kind.holdsData()) {
      ConfigManifests.copyContents(kind, object, document);
    } else {
      document.set("spec", object.json().path("spec"));
    }
    return new Manifest(new ObjectKey(kind, name), document.deepCopy());
  }

  /**
   * Returns the kind that an object declares, or null if it is missing or unsupported. An invalid
   * kind or apiVersion is recorded as an error.
   */
  private @Nullable Kind kind(ManifestField object) {
    if (!object.json().isObject()) {
      object.problem("must be an object with apiVersion and kind, not " + object.description());
      return null;
    }
    int before = object.findings().count();
    ManifestField word = object.get("kind");
    ManifestField version = object.get("apiVersion");
    for (ManifestField field : List.of(word, version)) {
      if (field.isEmptyOrFalse()) {
        object.missing(field.name(), "");
      } else {
        schema.check("string", field);
      }
    }
    if (object.findings().count() > before) {
      return null;
    }
    Kind kind = KubernetesWord.of(Kind.applied(), word.text()).orElse(null);
    if (kind == null) {
      String known =
          " is not known here. The supported kinds are Job, CronJob, WorkQueueJob, ConfigMap and Secret.";
      String meant = Spelling.nearest(word.text(), KubernetesWord.texts(Kind.applied()));
      word.problem(word.text() + known + meant);
    } else if (!kind.apiVersions().contains(version.text())) {
      String versions = String.join(" or ", kind.apiVersions());
      version.problem(
          "%s needs apiVersion %s, not %s.".formatted(word.text(), versions, version.text()));
    }
    return kind;
  }

  private static void checkRules(Kind kind, ManifestField object, String name) {
    ManifestField metadata = object.get("metadata");
    switch (kind) {
      case JOB -> job(object, name, object.get("spec"));
      case CRON_JOB -> cronJob(object, name);
      case WORK_QUEUE_JOB -> WorkQueueValidation.check(object, name);
      case CONFIG_MAP, SECRET -> ConfigManifests.check(kind, object, name);
      case WORKER -> throw new IllegalArgumentException("a worker is not applied");
    }
    LocalPodValidation.ofMetadata(metadata);
    if (!object.get("status").json().isMissingNode()) {
      object.get("status").ignored();
    }
  }

  private static void job(ManifestField object, String name, ManifestField spec) {
    jobErrors(object, name, spec.path(), (ObjectNode) spec.json());
    if (!spec.get("selector").isEmptyOrFalse()) {
      // Workers belong to the Job that started them, whatever their labels.
      spec.get("selector").ignored();
    }
    LocalPodValidation.ofTemplate(spec.get("template"), true);
  }

  private static void cronJob(ManifestField object, String name) {
    ManifestField spec = object.get("spec");
    CronJobValidation.ofNew(name, spec.json()).forEach(e -> object.problem(e.field(), e.message()));
    LocalPodValidation.ofMetadata(spec.get("jobTemplate").get("metadata"));
    // The CronJob's Jobs have no names yet, so use a placeholder. The check of the CronJob's name
    // covers their names.
    job(object, "job", spec.get("jobTemplate").get("spec"));
    ManifestField version = object.get("apiVersion");
    if (version.text().equals("batch/v1beta1")) {
      version.warning(
          "batch/v1beta1 CronJob is deprecated in v1.21+, unavailable in v1.25+; use batch/v1"
              + " CronJob");
    }
  }

  static void jobErrors(ManifestField object, String name, String path, ObjectNode spec) {
    JobValidation.ofNew(name, spec)
        .forEach(error ->
            object.problem(error.field().replaceFirst("^spec(?=\\.)", path), error.message()));
  }

  /**
   * The result of reading one manifest file.
   *
   * @param manifests the objects in file order; they must not be used if there are problems
   * @param warnings messages about fields that are ignored or behave differently than in a cluster
   */
  public record ManifestFile(
      List<Manifest> manifests, List<String> problems, List<String> warnings) {}
}
