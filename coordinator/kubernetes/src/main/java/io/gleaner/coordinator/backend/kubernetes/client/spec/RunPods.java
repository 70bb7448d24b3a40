package io.gleaner.coordinator.backend.kubernetes.client.spec;

import static java.util.Objects.requireNonNullElse;
import static java.util.Objects.requireNonNullElseGet;

import io.fabric8.kubernetes.api.model.Capabilities;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import io.fabric8.kubernetes.api.model.SeccompProfile;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.gleaner.coordinator.backend.kubernetes.ClusterJob;
import io.gleaner.coordinator.backend.kubernetes.RunSettings;
import io.gleaner.failure.GleanerException;
import io.gleaner.notation.JobName;
import io.gleaner.resources.ItemResources;
import io.gleaner.resources.MemorySize;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Combines the user's pod template, the items' resources and the facts about the image into the
 * pods of a run. The class does no I/O.
 */
public record RunPods(ClusterJob job, RunSettings settings) {
  public JobName name() {
    return job.name();
  }

  /** Returns the workers' image. The option overrides the template. */
  public String image() {
    String image = job.pod().image().isEmpty() ? worker(template()).getImage() : job.pod().image();
    if (image == null) {
      throw GleanerException.configuration(
          "Which image shall the pods run? Give --image, or name one in the pod template.");
    }
    return image;
  }

  /** Returns a new copy of the user's template. */
  PodTemplateSpec template() {
    return PodTemplates.parse(settings.template());
  }

  /** Returns the pods for an image whose own entry point is the worker. */
  public ClusterJob forImage(ImageFacts facts) {
    return with(prepared(facts, /* readOnlyRoot= */ true), List.of(), options());
  }

  /** Returns the pods for an image that gets the worker from this machine. */
  public ClusterJob forImage(ImageFacts facts, ProgramDelivery program) {
    // The image's own user may have a home folder that its programs write to.
    PodTemplateSpec template = prepared(facts, /* readOnlyRoot= */ false);
    program.addTo(template.getSpec());
    template.getSpec().getInitContainers().forEach(RunPods::restrict);
    return with(template, program.entryPoint(), program.options(options()));
  }

  private PodTemplateSpec prepared(ImageFacts facts, boolean readOnlyRoot) {
    PodTemplateSpec template = template();
    PodSpec pod = template.getSpec();
    Container worker = worker(template);
    template.getMetadata().getAnnotations().put(Labels.IMAGE_FACTS, facts.text());
    if (pod.getAutomountServiceAccountToken() == null) {
      pod.setAutomountServiceAccountToken(pod.getServiceAccountName() != null);
    }
    PodSecurityContext security =
        requireNonNullElseGet(pod.getSecurityContext(), PodSecurityContext::new);
    pod.setSecurityContext(security);
    if (security.getRunAsUser() == null && facts.user() != 0) {
      security.setRunAsUser(facts.user());
      security.setRunAsGroup(requireNonNullElse(security.getRunAsGroup(), facts.group()));
    }
    if (security.getRunAsNonRoot() == null) {
      security.setRunAsNonRoot(!Objects.equals(security.getRunAsUser(), 0L));
    }
    if (security.getSeccompProfile() == null) {
      security.setSeccompProfile(new SeccompProfile(null, "RuntimeDefault"));
    }
    pod.getInitContainers().forEach(RunPods::restrict);
    restrict(worker);
    if (worker.getSecurityContext().getReadOnlyRootFilesystem() == null) {
      worker.getSecurityContext().setReadOnlyRootFilesystem(readOnlyRoot);
    }
    request(worker);
    return template;
  }

  /** Adds what the "restricted" Pod Security level asks for, unless the template says otherwise. */
  private static void restrict(Container container) {
    SecurityContext security =
        requireNonNullElseGet(container.getSecurityContext(), SecurityContext::new);
    container.setSecurityContext(security);
    if (Objects.equals(security.getRunAsUser(), 0L) && security.getRunAsNonRoot() == null) {
      security.setRunAsNonRoot(false);
    }
    if (Objects.equals(security.getPrivileged(), true)) {
      return;
    }
    if (security.getCapabilities() == null) {
      security.setCapabilities(new Capabilities(List.of(), List.of("ALL")));
    }
    if (security.getAllowPrivilegeEscalation() == null) {
      security.setAllowPrivilegeEscalation(
          security.getCapabilities().getAdd().contains("SYS_ADMIN"));
    }
  }

  /** Requests the resources of the items. {@code --cpu} and {@code --memory} override them. */
  private void request(Container worker) {
    ResourceRequirements resources = new ResourceRequirementsBuilder(worker.getResources()).build();
    worker.setResources(resources);
    ItemRequests.request(resources, items() * needs().milliCpus(), items() * needs().memoryBytes());
    if (needs().varies(ItemResources.Resource.MEMORY)
        && !resources.getRequests().containsKey("memory")
        && !resources.getLimits().containsKey("memory")) {
      // The probe runs no item, but a namespace may demand that every pod states its memory.
      ItemRequests.request(resources, 0, MemorySize.MIB);
    }
    if (needs().usesGpus()) {
      ItemRequests.requestGpus(resources, gpus());
    }
  }

  /** Returns how many items to request room for. {@link PodSizing} adds to that if they differ. */
  private int items() {
    return settings.handler().hasItemSizes() ? 1 : settings.handler().concurrency();
  }

  private ItemResources needs() {
    return settings.handler().resources();
  }

  /** Returns the number of whole GPUs that one pod needs. */
  private int gpus() {
    int shares = items() * needs().devicesPerItem();
    return -Math.floorDiv(-shares, needs().itemsPerDevice());
  }

  private List<String> options() {
    List<String> options = new ArrayList<>(job.pod().options());
    if (gpus() > 0 && needs().gpuDevices().isEmpty()) {
      options.add("--gpu-devices=" + String.join(",", ItemRequests.devices(gpus())));
    }
    return options;
  }

  private ClusterJob with(PodTemplateSpec template, List<String> entryPoint, List<String> options) {
    return job.withPod(
        job.pod().with(image(), Serialization.asJson(template), entryPoint, options));
  }

  private static Container worker(PodTemplateSpec template) {
    return template.getSpec().getContainers().get(0);
  }
}
