package io.gleaner.coordinator.manifest;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.coordinator.control.Kind;
import io.gleaner.coordinator.control.ObjectKey;
import io.gleaner.coordinator.cron.CronJobValidation;
import io.gleaner.coordinator.job.manifest.JobValidation;
import io.gleaner.coordinator.manifest.Findings.Position;
import io.gleaner.item.KubernetesWord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads files of manifests: all that is wrong in one is found before anything is done with it. */
public final class ManifestReader {
  private final ManifestSchema schema = new ManifestSchema();

  /** Reads a file of YAML or JSON, of one object or several; messages call it by its source. */
  public ManifestFile read(String source, byte[] file) {
    Findings findings = new Findings(source);
    List<Manifest> manifests = new ArrayList<>();
    Map<ObjectKey, ManifestField> seen = new HashMap<>();
    List<ManifestField> objects = objects(YamlDocuments.read(file, findings));
    for (ManifestField object : objects) {
      Manifest manifest = manifest(object);
      if (manifest == null) {
        continue;
      }
      manifests.add(manifest);
      ManifestField first = seen.putIfAbsent(manifest.key(), object);
      if (first != null) {
        String twice = object.get("kind").text() + " " + manifest.key().name();
        String where = " is in the file twice: here and from line " + first.at().line() + " on.";
        findings.problem(object.at(), "metadata.name", twice + where);
      }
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

  /** One object: its kind first, then its fields' types, then its rules; null if any is wrong. */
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
    rules(kind, object);
    return findings.count() > before ? null : checked(kind, object);
  }

  private static Manifest checked(Kind kind, ManifestField object) {
    ObjectNode sent = (ObjectNode) object.json().path("metadata");
    ObjectNode document = JsonNodeFactory.instance.objectNode();
    document.put("apiVersion", kind.apiVersions().get(0)).put("kind", kind.text());
    ObjectNode metadata = document.putObject("metadata");
    // Annotations are always there, as kubectl has it; what else may stand there means nothing.
    metadata.putObject("annotations");
    metadata.setAll(sent.deepCopy().retain("annotations", "labels", "name"));
    document.set("spec", object.json().path("spec"));
    ObjectKey key = new ObjectKey(kind, sent.path("name").asText());
    return new Manifest(key, document.deepCopy());
  }

  /** The kind that an object says it is of; null if that is wrong. */
  private @Nullable Kind kind(ManifestField object) {
    if (!object.json().isObject()) {
      object.problem("must be an object with apiVersion and kind, not " + object.description());
      return null;
    }
    int before = object.findings().count();
    ManifestField word = object.get("kind");
    ManifestField version = object.get("apiVersion");
    for (ManifestField field : List.of(word, version)) {
      if (field.saysNothing()) {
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
          " is not known here: Job and CronJob of batch/v1 and WorkQueueJob of gleaner.io/v1 are.";
      String meant = Spelling.nearest(word.text(), KubernetesWord.texts(Kind.applied()));
      word.problem(word.text() + known + meant);
    } else if (!kind.apiVersions().contains(version.text())) {
      String versions = String.join(" or ", kind.apiVersions());
      version.problem("%s is of %s, not of %s.".formatted(word.text(), versions, version.text()));
    }
    return kind;
  }

  private static void rules(Kind kind, ManifestField object) {
    ManifestField metadata = object.get("metadata");
    ManifestField generateName = metadata.get("generateName");
    String name = metadata.get("name").text();
    if (name.isEmpty() && generateName.isSet()) {
      generateName.problem(
          "cannot be used with apply, which must know what to compare with: give metadata.name.");
      name = "x";
    }
    switch (kind) {
      case JOB -> job(object, name, object.get("spec"));
      case CRON_JOB -> cronJob(object, name);
      case WORK_QUEUE_JOB -> WorkQueueValidation.check(object, name);
      case WORKER -> throw new IllegalArgumentException("a worker is not applied");
    }
    LocalPodValidation.ofMetadata(metadata);
    if (!object.get("status").json().isMissingNode()) {
      object.get("status").ignored();
    }
  }

  private static void job(ManifestField object, String name, ManifestField spec) {
    jobErrors(object, name, spec.path(), (ObjectNode) spec.json());
    if (!spec.get("selector").saysNothing()) {
      // Workers belong to the Job that started them, whatever their labels.
      spec.get("selector").ignored();
    }
    LocalPodValidation.ofTemplate(spec.get("template"), true);
  }

  private static void cronJob(ManifestField object, String name) {
    ManifestField spec = object.get("spec");
    CronJobValidation.ofNew(name, spec.json()).forEach(e -> object.problem(e.field(), e.message()));
    LocalPodValidation.ofMetadata(spec.get("jobTemplate").get("metadata"));
    // Its Jobs are not named yet; their names are checked with its own.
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
        .forEach(
            error ->
                object.problem(error.field().replaceFirst("^spec(?=\\.)", path), error.message()));
  }

  /**
   * What a file says.
   *
   * @param manifests its objects in order; not to be used if there are problems
   * @param warnings what works otherwise than in a cluster, or not at all
   */
  public record ManifestFile(
      List<Manifest> manifests, List<String> problems, List<String> warnings) {}
}
