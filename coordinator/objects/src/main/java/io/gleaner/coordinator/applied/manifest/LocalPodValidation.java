package io.gleaner.coordinator.applied.manifest;

import com.fasterxml.jackson.core.type.TypeReference;
import io.gleaner.coordinator.applied.objects.Mount;
import io.gleaner.coordinator.controller.job.spec.ErrorList;
import java.util.List;
import java.util.Map;

/**
 * Checks whether a pod template can run as a local process. It warns of ignored fields and rejects
 * unsupported ones.
 */
final class LocalPodValidation {
  /**
   * Maps an object type and a field name to {@code kept} if the field is supported, or else to the
   * error message that rejects it. Fields that are not listed are ignored.
   */
  static final Map<String, Map<String, String>> MEANINGS =
      ManifestSchema.table("meaning-here.json", new TypeReference<>() {});

  /**
   * Validates a pod template. If {@code needsCommand} is true, its container must have a command or
   * args.
   */
  static void ofTemplate(ManifestField template, boolean needsCommand) {
    ofMetadata(template.get("metadata"));
    ManifestField pod = template.get("spec");
    pod.parts().forEach(field -> field("PodSpec", field));
    pod.get("volumes").parts().stream()
        .flatMap(volume -> volume.get("emptyDir").parts().stream())
        .forEach(ManifestField::ignored);
    List<ManifestField> containers = pod.get("containers").parts();
    if (containers.isEmpty()) {
      pod.get("containers").problem("Required value");
    } else if (containers.size() > 1) {
      ManifestField second = containers.get(1);
      second.problem("a worker here is one process: several containers are not supported.");
    } else {
      container(pod, containers.get(0), needsCommand);
    }
  }

  static void ofMetadata(ManifestField metadata) {
    metadata.parts().forEach(field -> field("ObjectMeta", field));
  }

  private static String meaning(String object, String field) {
    return MEANINGS.getOrDefault(object, Map.of()).getOrDefault(field, "ignored");
  }

  private static void field(String object, ManifestField field) {
    String meaning = field.isEmptyOrFalse() ? "kept" : meaning(object, field.name());
    if (meaning.equals("ignored")) {
      field.ignored();
    } else if (!meaning.equals("kept")) {
      field.problem(meaning);
    }
  }

  private static void container(ManifestField pod, ManifestField container, boolean needsCommand) {
    for (ManifestField field : container.parts()) {
      if (field.name().equals("volumeMounts")) {
        field.parts().forEach(mount -> mount(pod, mount));
      } else {
        field("Container", field);
      }
    }
    ManifestField name = container.get("name");
    if (!ErrorList.isLabel(name.text())) {
      name.wrongValue(
          "must be at most 63 lower-case letters, digits and dashes, beginning and ending with a"
              + " letter or digit.");
    }
    EnvironmentValidation.check(container);
    ManifestField args = container.get("args");
    if (!needsCommand || !container.get("command").isEmptyOrFalse()) {
      return;
    }
    if (args.isEmptyOrFalse()) {
      container.missing("command", "there is no image here whose entrypoint could run.");
    } else if (args.json().path(0).asText().startsWith("-")) {
      container.missing(
          "command",
          "args begin with an option, and there is no image here whose entrypoint could take it.");
    } else {
      args.warning(
          args.path()
              + " run as the command: there is no image here whose entrypoint they could be given"
              + " to.");
    }
  }

  private static void mount(ManifestField pod, ManifestField mount) {
    Mount.Type type = Mount.of(pod.json(), mount.json()).map(Mount::type).orElse(null);
    if (type == null) {
      mount.problem(meaning("Container", "volumeMounts"));
    } else if (type == Mount.Type.EMPTY_DIR && !mount.get("readOnly").isEmptyOrFalse()) {
      mount.get("readOnly").ignored();
    }
  }
}
