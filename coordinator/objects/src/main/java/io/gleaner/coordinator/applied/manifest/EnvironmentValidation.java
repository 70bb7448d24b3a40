package io.gleaner.coordinator.applied.manifest;

import io.gleaner.coordinator.applied.container.PodFields;
import io.gleaner.coordinator.applied.container.ResourceFields;
import io.gleaner.coordinator.applied.objects.VariableReferences;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Checks a container's {@code env} and {@code envFrom}. */
final class EnvironmentValidation {
  private EnvironmentValidation() {}

  static void check(ManifestField container) {
    container.get("envFrom").parts().forEach(EnvironmentValidation::checkSource);
    Set<String> secrets = new HashSet<>();
    for (ManifestField variable : container.get("env").parts()) {
      checkVariable(variable, container);
      List<String> used = VariableReferences.names(variable.get("value").text());
      if (variable.get("valueFrom").get("secretKeyRef").isSet()
          || used.stream().anyMatch(secrets::contains)) {
        secrets.add(variable.get("name").text());
      }
    }
    for (String part : List.of("command", "args")) {
      container.get(part).parts().forEach(word -> checkWord(word, secrets));
    }
  }

  private static void checkSource(ManifestField source) {
    if (source.get("configMapRef").isSet() == source.get("secretRef").isSet()) {
      source.problem("must have exactly one of configMapRef and secretRef.");
    }
    requireName(source.get("configMapRef"));
    requireName(source.get("secretRef"));
    if (!isVariableName(source.get("prefix").text())) {
      source.get("prefix").wrongValue("must not contain = or a NUL character.");
    }
  }

  private static void checkVariable(ManifestField variable, ManifestField container) {
    String name = variable.get("name").text();
    if (name.isEmpty() || !isVariableName(name)) {
      variable.get("name").problem("must not be empty, and must not contain = or a NUL character.");
    }
    requireNoNul(variable.get("value"));
    ManifestField from = variable.get("valueFrom");
    if (from.isEmptyOrFalse()) {
      return;
    }
    if (!variable.get("value").isEmptyOrFalse()) {
      from.problem("may not be given together with value.");
    }
    if (from.json().size() > 1) {
      from.problem(
          "must have only one of configMapKeyRef, secretKeyRef, fieldRef and resourceFieldRef.");
    }
    requireName(from.get("configMapKeyRef"));
    requireName(from.get("secretKeyRef"));
    ManifestField path = from.get("fieldRef").get("fieldPath");
    if (path.isSet() && !PodFields.isSupported(path.text())) {
      path.wrongValue("must be one of " + PodFields.supported() + ".");
    }
    checkResource(from.get("resourceFieldRef"), container);
    if (from.get("fileKeyRef").isSet()) {
      from.get("fileKeyRef")
          .problem("is not supported, because it reads a volume. Put the value in a ConfigMap.");
    }
  }

  private static void checkResource(ManifestField selector, ManifestField container) {
    ManifestField resource = selector.get("resource");
    if (resource.isSet() && !ResourceFields.isSupported(resource.text())) {
      resource.wrongValue(
          "must be limits.NAME or requests.NAME, where NAME is cpu, memory or ephemeral-storage.");
    }
    ManifestField owner = selector.get("containerName");
    if (!owner.isEmptyOrFalse() && !owner.text().equals(container.get("name").text())) {
      owner.wrongValue("must name this container, %s.".formatted(container.get("name").text()));
    }
  }

  private static void checkWord(ManifestField word, Set<String> secrets) {
    requireNoNul(word);
    for (String name : VariableReferences.names(word.text())) {
      if (secrets.contains(name)) {
        word.warning(
            "$(%s) puts a Secret's value on the command line, where other users of this machine can see it. Let the command read the variable instead."
                .formatted(name));
      }
    }
  }

  private static void requireName(ManifestField reference) {
    if (reference.isSet() && reference.get("name").isEmptyOrFalse()) {
      reference.missing("name", "");
    }
  }

  private static void requireNoNul(ManifestField text) {
    if (text.text().indexOf(0) >= 0) {
      text.wrongValue("must not contain a NUL character.");
    }
  }

  private static boolean isVariableName(String name) {
    return !name.contains("=") && name.indexOf(0) < 0;
  }
}
