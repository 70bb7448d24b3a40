package io.gleaner.coordinator.backend.kubernetes.client.spec;

import static java.util.Objects.requireNonNullElse;
import static java.util.Objects.requireNonNullElseGet;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.gleaner.coordinator.backend.kubernetes.RunSettings.PodTemplate;
import io.gleaner.failure.GleanerException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads the pod template that a user gives to a run. */
final class PodTemplates {
  private PodTemplates() {}

  /**
   * Returns a new copy of the template, which has metadata and exactly one container. The text may
   * be a Pod, a PodTemplate, or just {@code metadata} and {@code spec}.
   */
  static PodTemplateSpec parse(@Nullable PodTemplate given) {
    PodTemplateSpec template = given == null ? new PodTemplateSpec() : read(given);
    template.setMetadata(
        new ObjectMetaBuilder(template.getMetadata()).withName(null).withNamespace(null).build());
    template.setSpec(requireNonNullElseGet(template.getSpec(), PodSpec::new));
    if (template.getSpec().getContainers().isEmpty()) {
      template.getSpec().getContainers().add(new Container());
    }
    return template;
  }

  private static PodTemplateSpec read(PodTemplate given) {
    String subject = "The pod template " + given.source();
    PodTemplateSpec template;
    try {
      Map<?, ?> document = Serialization.unmarshal(given.text(), Map.class);
      GleanerException.refuseIf(document == null, subject + " is empty.");
      Object kind = requireNonNullElse(document.get("kind"), "Pod");
      GleanerException.refuseIf(
          !Set.of("Pod", "PodTemplate").contains(kind),
          "%s is a %s. Give a Pod, or only its metadata and spec.".formatted(subject, kind));
      Object pod = kind.equals("Pod") ? document : document.get("template");
      template =
          Serialization.unmarshal(
              Serialization.asJson(requireNonNullElse(pod, Map.of())), PodTemplateSpec.class);
    } catch (GleanerException e) {
      throw e;
    } catch (RuntimeException e) {
      // The client passes on the exceptions of two parsers, which have no common type.
      throw GleanerException.configuration(
          "%s is not a pod in YAML or JSON: %s".formatted(subject, GleanerException.rootMessage(e)),
          e);
    }
    Set<String> unknown = template.getAdditionalProperties().keySet();
    unknown.removeAll(Set.of("apiVersion", "kind", "status"));
    GleanerException.refuseIf(
        !unknown.isEmpty(),
        "%s has %s at its top level, where only metadata and spec belong."
            .formatted(subject, String.join(", ", unknown)));
    if (template.getSpec() != null) {
      checkContainers(template.getSpec().getContainers(), subject);
    }
    return template;
  }

  private static void checkContainers(List<Container> containers, String subject) {
    GleanerException.refuseIf(
        containers.size() > 1,
        "%s has %s containers, but only the worker's belongs there. List a sidecar under initContainers, with restartPolicy: Always."
            .formatted(subject, containers.size()));
    GleanerException.refuseIf(
        containers.stream().anyMatch(it -> !it.getCommand().isEmpty() || !it.getArgs().isEmpty()),
        subject + " has command or args. Remove them: the worker runs the command of the Job.");
  }
}
