package io.gleaner.coordinator.manifest;

import com.fasterxml.jackson.core.type.TypeReference;
import io.gleaner.coordinator.job.manifest.ErrorList;
import java.io.File;
import java.util.List;
import java.util.Map;
import java.util.Set;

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

  /** Temporary directories that exist on every machine, so an emptyDir there needs no mount. */
  private static final Set<String> TEMP_DIRECTORIES = Set.of("/tmp", "/var/tmp", "/dev/shm");

  /**
   * Validates a pod template. If {@code needsCommand} is true, its container must have a command or
   * args.
   */
  static void ofTemplate(ManifestField template, boolean needsCommand) {
    ofMetadata(template.get("metadata"));
    ManifestField pod = template.get("spec");
    pod.parts().forEach(field -> field("PodSpec", field));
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

  /**
   * Accepts a volume mount only if its path works without mounting anything. With any other mount,
   * the command would not find its files.
   */
  private static void mount(ManifestField pod, ManifestField mount) {
    File path = new File(mount.get("mountPath").text());
    boolean hasSubPath = mount.get("subPath").isSet() || mount.get("subPathExpr").isSet();
    boolean exists =
        !hasSubPath
            && pod.get("volumes").parts().stream()
                .filter(volume -> volume.get("name").text().equals(mount.get("name").text()))
                .anyMatch(volume -> existsWithoutMount(volume, path));
    if (exists) {
      mount.ignored();
    } else {
      mount.problem(meaning("Container", "volumeMounts"));
    }
  }

  private static boolean existsWithoutMount(ManifestField volume, File path) {
    // An emptyDir is usually written as {}, so test for its presence and not for its contents.
    boolean scratch = volume.get("emptyDir").isSet() && TEMP_DIRECTORIES.contains(path.getPath());
    ManifestField host = volume.get("hostPath");
    return scratch || (host.isSet() && new File(host.get("path").text()).equals(path));
  }
}
