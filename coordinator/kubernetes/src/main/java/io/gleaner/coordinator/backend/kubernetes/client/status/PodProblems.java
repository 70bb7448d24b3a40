package io.gleaner.coordinator.backend.kubernetes.client.status;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStateWaiting;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.gleaner.coordinator.backend.kubernetes.Cluster.WorkerProblem;
import io.gleaner.failure.Advice;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.Remedy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Turns the state of a Job's pods and events into messages about what is wrong with its workers.
 * The class does no I/O.
 */
public final class PodProblems {
  private static final Set<String> IMAGE_ERRORS =
      Set.of(
          "ErrImagePull",
          "ImagePullBackOff",
          "InvalidImageName",
          "ErrImageNeverPull",
          "ImageInspectError",
          "RegistryUnavailable",
          "SignatureValidationFailed");
  private static final Set<String> CONTAINER_ERRORS =
      Set.of("CreateContainerConfigError", "CreateContainerError", "RunContainerError");
  private static final Pattern SHORT_NAME = Pattern.compile("short[- ]name");
  private static final String FITTING =
      "Gleaner fits its own containers to the namespace if you may list limitranges and resourcequotas, as k8s-manifests/setup/launcher-rbac.yaml allows.";

  /**
   * How long a sidecar may take to end by itself, or to be ended by {@code k8s-manifests/fetch}.
   */
  private static final Duration SIDECAR_TIME = Duration.ofMinutes(1);

  private static final String CRASH_REPORT = "A fatal error has been detected by the Java Runtime";

  /**
   * Returns the current problems of the pods, and one for the latest of the {@code refusals}, which
   * say why a pod was not created.
   */
  static List<WorkerProblem> of(List<PodState> pods, List<String> refusals) {
    Optional<WorkerProblem> refusal = latest(refusals).map(it -> refusal(it, live(pods).isEmpty()));
    return Stream.concat(pods.stream().map(PodProblems::of), Stream.of(refusal))
        .flatMap(Optional::stream)
        .toList();
  }

  /**
   * Returns true if there are live pods and all of them are stuck on an image or container error
   * that the user must fix.
   */
  public static boolean stalled(List<PodState> pods) {
    List<PodState> left = live(pods);
    return !left.isEmpty() && left.stream().allMatch(PodProblems::isStuck);
  }

  /** Also returns true if there is no pod, and waiting for a quota would not bring one. */
  static boolean stalled(List<PodState> pods, List<String> refusals) {
    return stalled(pods)
        || (live(pods).isEmpty() && latest(refusals).filter(it -> !it.waitsForQuota()).isPresent());
  }

  private static List<PodState> live(List<PodState> pods) {
    return pods.stream().filter(PodState::live).toList();
  }

  private static Optional<PodRefusal> latest(List<String> refusals) {
    return refusals.stream().reduce((earlier, later) -> later).map(PodRefusal::new);
  }

  private static boolean isStuck(PodState pod) {
    return pod.waiting()
        .map(ContainerStateWaiting::getReason)
        .filter(reason ->
            Stream.of(IMAGE_ERRORS, CONTAINER_ERRORS).anyMatch(set -> set.contains(reason)))
        .isPresent();
  }

  static Optional<WorkerProblem> of(PodState pod) {
    return pod.terminated()
        .flatMap(end -> ended(pod, end))
        .or(() -> pod.endedByNode().flatMap(why -> byNode(pod.name(), why)))
        .or(() -> pod.failedInitContainer().flatMap(init -> initFailed(pod.name(), init)))
        .or(() -> pod.waiting().flatMap(waiting -> waiting(pod, waiting)))
        .or(() -> pod.unschedulable().flatMap(why -> unschedulable(pod.name(), why)));
  }

  /** Returns what keeps the pod of a run's Redis from running. */
  public static List<WorkerProblem> ofServer(List<PodState> pods, List<String> refusals) {
    Optional<WorkerProblem> notCreated = latest(refusals).map(PodProblems::refusalOfServer);
    return Stream.concat(pods.stream().map(PodProblems::ofServer), Stream.of(notCreated))
        .flatMap(Optional::stream)
        .toList();
  }

  private static Optional<WorkerProblem> ofServer(PodState pod) {
    String subject = "the server's pod " + pod.name();
    return pod.crash()
        .flatMap(end -> problem("crash", subject + " keeps failing: " + crashOfServer(end)))
        .or(() -> pod.waiting().flatMap(waiting -> waiting(pod, waiting)))
        .or(() ->
            pod.unschedulable()
                .flatMap(why ->
                    problem("room", subject + " has no node or no volume yet: " + sentence(why))));
  }

  private static String crashOfServer(ContainerStateTerminated end) {
    return Objects.equals(end.getReason(), "OOMKilled")
        ? "it ran out of memory. Repeat the command with a larger --server-memory."
        : sentence(requireNonNullElse(end.getMessage(), "exit code " + end.getExitCode()));
  }

  /** Describes a FailedMount event, unless a Secret that Gleaner is about to create caused it. */
  static Optional<WorkerProblem> mount(String message) {
    return message.contains("-gleaner-uris") || message.contains("gleaner-program-")
        ? Optional.empty()
        : problem(
            "mount",
            "a volume cannot be mounted: %s The cluster keeps trying."
                .formatted(sentence(message)));
  }

  private static Optional<WorkerProblem> initFailed(String pod, ContainerStatus init) {
    ContainerStateTerminated end = init.getState().getTerminated();
    return problem(
        "init " + init.getName(),
        "the init container %s of pod %s ended with exit code %s: %s"
            .formatted(
                init.getName(),
                pod,
                end.getExitCode(),
                sentence(requireNonNullElse(end.getMessage(), "it left no message"))));
  }

  private static Optional<WorkerProblem> waiting(PodState pod, ContainerStateWaiting waiting) {
    String reason = String.valueOf(waiting.getReason());
    String why =
        waiting.getMessage() == null ? reason : reason + ": " + oneLine(waiting.getMessage());
    if (IMAGE_ERRORS.contains(reason) && SHORT_NAME.matcher(why).find()) {
      String sentence =
          "the nodes refuse the short image name %s of pod %s (%s). Give the name with its registry, as in docker.io/library/python:3.13.";
      return problem("image " + pod.image(), sentence.formatted(pod.image(), pod.name(), why));
    }
    if (IMAGE_ERRORS.contains(reason)) {
      String sentence =
          "the image %s of pod %s cannot be pulled (%s). Check its name and tag, that the nodes reach"
              + " its registry, and the pull secret. The cluster keeps trying.";
      return problem("image " + pod.image(), sentence.formatted(pod.image(), pod.name(), why));
    }
    String sentence =
        "the container of pod %s cannot be started (%s). Fix the image or its configuration; the"
            + " cluster keeps trying.";
    return CONTAINER_ERRORS.contains(reason)
        ? problem(reason, sentence.formatted(pod.name(), why))
        : Optional.empty();
  }

  private static Optional<WorkerProblem> byNode(String pod, String why) {
    return problem("node " + pod, "pod " + pod + " was ended by its node: " + sentence(why));
  }

  private static Optional<WorkerProblem> unschedulable(String pod, String why) {
    return Optional.of(
        new WorkerProblem(
            "room",
            Advice.of(
                "no node has room for pod %s: %s It starts when there is. Add nodes, or %s.",
                pod, sentence(why), Remedy.SHRINK_PODS),
            /* fatal= */ false));
  }

  private static Optional<WorkerProblem> ended(PodState pod, ContainerStateTerminated end) {
    int code = end.getExitCode() == null ? 0 : end.getExitCode();
    if (code == ExitCode.COMPLETE.code()
        || code == ExitCode.JOB_FAILED.code()
        || code == ExitCode.STOPPED.code()) {
      return Optional.empty();
    }
    Advice detail = detail(pod, end, code);
    // Remove the pod's name from the key, so that identical failures of several pods are reported
    // once.
    String key =
        "end %s %s".formatted(code, detail.forUserOf(FrontEnd.RUN).replace(pod.name(), ""));
    Advice advice =
        frontEnd ->
            "worker %s ended with exit code %s: %s"
                .formatted(pod.name(), code, detail.forUserOf(frontEnd));
    return Optional.of(new WorkerProblem(key, advice, /* fatal= */ false));
  }

  private static Advice detail(PodState pod, ContainerStateTerminated end, int code) {
    if (pod.killedForMemory()) {
      return Advice.of(
          "it ran out of memory and was OOMKilled%s: %s.",
          pod.memoryLimitNote(), Remedy.RAISE_POD_MEMORY);
    }
    String message = end.getMessage() == null ? "" : oneLine(end.getMessage());
    if (message.contains(CRASH_REPORT)) {
      // The report is long, and its addresses would make each crash look like a new problem.
      return Advice.of(
          "its Java runtime crashed. kubectl logs shows the report while the pod exists.");
    }
    if (!message.isEmpty()) {
      return frontEnd -> message;
    }
    return code == PodState.KILLED
        ? Advice.of("it was killed%s.", pod.memoryLimitNote())
        : Advice.of("it left no message.");
  }

  /** Describes a pod that Kubernetes does not replace, because a sidecar outlives its worker. */
  static Optional<WorkerProblem> heldBySidecar(PodState pod, Instant now) {
    return pod.sidecarAfterFailure(now.minus(SIDECAR_TIME))
        .flatMap(sidecar ->
            problem(
                "sidecar " + pod.name(),
                "the worker of pod %1$s has ended, but Kubernetes does not replace it while the container %2$s runs. Make that a native sidecar, or run: kubectl -n %3$s delete pod %1$s"
                    .formatted(pod.name(), sidecar, pod.pod().getMetadata().getNamespace())));
  }

  private static WorkerProblem refusal(PodRefusal refusal, boolean noPodLeft) {
    String what = sentence(refusal.message());
    if (refusal.waitsForQuota()) {
      Advice quota =
          Advice.of(
              "the cluster creates no more pods, because of a quota: %s Free some of it, have it raised, or %s; the cluster tries again.",
              what, Remedy.SHRINK_PODS);
      return new WorkerProblem("quota", quota, /* fatal= */ false);
    }
    if (!refusal.isPermanent()) {
      return new WorkerProblem("refusal", "the cluster does not create pods: " + what);
    }
    String refused = "The namespace does not admit the workers' pods: " + what;
    return new WorkerProblem(
        "admission", frontEnd -> refused + " " + howToBeAdmitted(refusal, frontEnd), noPodLeft);
  }

  private static String howToBeAdmitted(PodRefusal refusal, FrontEnd frontEnd) {
    boolean hasManifest = frontEnd == FrontEnd.OVERLAY;
    if (!refusal.concernsResources()) {
      return "Change the %s, or use another namespace."
          .formatted(hasManifest ? "workers in a patch" : "pod template");
    }
    return "To have them admitted, %s.%s"
        .formatted(frontEnd.word(Remedy.SET_POD_RESOURCES), hasManifest ? "" : " " + FITTING);
  }

  private static WorkerProblem refusalOfServer(PodRefusal refusal) {
    String what = sentence(refusal.message());
    if (!refusal.isPermanent()) {
      return new WorkerProblem("refusal", "the server's pod is not created: " + what);
    }
    String advice =
        refusal.concernsResources()
            ? "--server-memory sets its memory limit. " + FITTING
            : "Use another namespace, or configured servers and an image based on Gleaner's.";
    return new WorkerProblem(
        "admission",
        "The namespace does not admit the server's pod: %s %s".formatted(what, advice),
        /* fatal= */ true);
  }

  private static Optional<WorkerProblem> problem(String key, String sentence) {
    return Optional.of(new WorkerProblem(key, sentence));
  }

  private static String oneLine(String text) {
    return text.strip().replaceAll("\\s*\\R\\s*", " / ").replaceAll("\\p{Cntrl}", "?");
  }

  /** Returns a message of the cluster as one line that ends with a full stop. */
  public static String sentence(String text) {
    String line = oneLine(text);
    return line.endsWith(".") ? line : line + ".";
  }
}
