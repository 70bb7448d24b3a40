package io.gleaner.coordinator.backend.kubernetes.client.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.gleaner.coordinator.backend.kubernetes.Cluster.WorkerProblem;
import io.gleaner.failure.FrontEnd;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PodProblemsTest {
  @Test
  void anImageThatCannotBePulledIsOneTroubleForAllPods() {
    PodState first = waiting("a", "ErrImagePull", "not found");
    PodState second = waiting("b", "ImagePullBackOff", "Back-off");
    assertThat(PodProblems.of(List.of(first, second), List.of()))
        .extracting(WorkerProblem::key)
        .containsExactly("image me/worker:1", "image me/worker:1");
    assertThat(PodProblems.of(first))
        .get()
        .extracting(WorkerProblem::sentence)
        .asString()
        .contains("me/worker:1", "ErrImagePull: not found", "pull secret");
  }

  @Test
  void aContainerThatIsBeingCreatedIsNoTrouble() {
    assertThat(PodProblems.of(waiting("a", "ContainerCreating", ""))).isEmpty();
  }

  @Test
  void aContainerThatCannotBeConfiguredSaysWhy() {
    assertThat(sentence(waiting("a", "CreateContainerConfigError", "there is no secret x")))
        .contains("CreateContainerConfigError: there is no secret x");
  }

  @Test
  void lackOfRoomIsToldInTheSchedulersWords() {
    PodState pod =
        pod(
            """
            {"phase": "Pending", "conditions": [{"type": "PodScheduled", "status": "False",
              "reason": "Unschedulable", "message": "0/3 nodes are available: 3 Insufficient cpu."}]}
            """);
    assertThat(sentence(pod)).contains("0/3 nodes are available: 3 Insufficient cpu. It starts");
  }

  @Test
  void aFailedWorkersLastWordIsShown() {
    assertThat(sentence(ended(2, "Error", "there is no command x in PATH")))
        .isEqualTo("worker a ended with exit code 2: there is no command x in PATH");
  }

  @Test
  void aWorkerThatStoppedOrIsDoneIsNoTrouble() {
    assertThat(PodProblems.of(ended(0, "Completed", "The Job is complete."))).isEmpty();
    assertThat(PodProblems.of(ended(3, "Error", "The Job has failed: Cancelled."))).isEmpty();
    assertThat(PodProblems.of(ended(75, "Error", "stopped"))).isEmpty();
  }

  @Test
  void aWorkerOutOfMemorySaysWhichOptionHelps() {
    assertThat(sentence(ended(137, "OOMKilled", ""))).contains("OOMKilled", "--memory");
  }

  @Test
  void anOverlayIsAdvisedInTermsOfItsValuesAndPatches() {
    PodState unscheduled =
        pod(
            """
            {"conditions": [{"type": "PodScheduled", "reason": "Unschedulable", "message": "full"}]}
            """);
    List<WorkerProblem> problems =
        PodProblems.of(
            List.of(ended(137, "OOMKilled", ""), unscheduled),
            List.of("pods \"a\" is forbidden: failed quota: team: must specify limits.cpu"));

    assertThat(problems)
        .hasSize(3)
        .allSatisfy(problem -> {
          assertThat(problem.advice().forUserOf(FrontEnd.OVERLAY))
              .contains("in a patch")
              .doesNotContain(" -");
          assertThat(problem.advice().forUserOf(FrontEnd.NIGHTLY))
              .contains("in WORKER_OPTIONS")
              .doesNotContain(" -p");
        });
  }

  @ParameterizedTest
  @CsvSource({"1, 10:00:30, false", "1, 10:02:00, true", "0, 10:02:00, false"})
  void aFailedWorkerIsReportedOnceASidecarHasHeldItsPodForAWhile(
      int code, String time, boolean isReported) {
    PodState pod =
        pod(
            """
            {"phase": "Running", "containerStatuses": [{"name": "proxy", "state": {"running": {}}},
              {"name": "worker", "state":
                {"terminated": {"exitCode": %d, "finishedAt": "2027-01-03T10:00:00Z"}}}]}
            """
                .formatted(code));

    assertThat(PodProblems.heldBySidecar(pod, Instant.parse("2027-01-03T" + time + "Z")).stream())
        .hasSize(isReported ? 1 : 0)
        .allSatisfy(it -> assertThat(it.sentence()).contains("container proxy", "delete pod a"));
  }

  @Test
  void aCrashReportOfTheJavaRuntimeIsSummarized() {
    String report = "# A fatal error has been detected by the Java Runtime Environment: pc=0x7f4d";
    assertThat(sentence(ended(139, "Error", report)))
        .contains("exit code 139: its Java runtime crashed.")
        .doesNotContain("pc=");
  }

  @Test
  void anEvictedPodIsToldInItsNodesWords() {
    PodState pod =
        pod("{\"phase\": \"Failed\", \"reason\": \"Evicted\", \"message\": \"low on memory\"}");
    assertThat(sentence(pod)).isEqualTo("pod a was ended by its node: Evicted: low on memory.");
    assertThat(pod.terminated()).as("nobody knows that its processes are gone").isEmpty();
  }

  @Test
  void aQuotaIsToldOnceHoweverManyPodsItRefuses() {
    List<WorkerProblem> problems =
        PodProblems.of(
            List.of(),
            List.of(
                "Error creating: pods \"a\" is forbidden: exceeded quota: small, used: pods=2",
                "Error creating: pods \"b\" is forbidden: exceeded quota: small, used: pods=2"));
    assertThat(problems).extracting(WorkerProblem::key).containsOnly("quota");
    assertThat(problems.get(0).sentence()).contains("exceeded quota: small, used: pods=2.", "-p");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true  | true  | is forbidden: failed quota: q: must specify limits.cpu for: worker
          true  | true  | is forbidden: maximum cpu usage per Container is 500m, but limit is 1
          true  | true  | is invalid: spec.containers[0].resources.requests: must be less than or equal to memory limit of 512Mi
          true  | true  | is forbidden: exceeded quota: q, requested: pods=1,requests.nvidia.com/gpu=2, used: pods=1,requests.nvidia.com/gpu=0, limited: pods=1,requests.nvidia.com/gpu=1
          true  | true  | is forbidden: violates PodSecurity "restricted:latest": runAsUser=0
          true  | true  | is forbidden: unable to validate against any security context constraint
          false | false | is forbidden: exceeded quota: q, requested: limits.memory=1536Mi, used: limits.memory=1Gi, limited: limits.memory=2Gi
          false | true  | Internal error occurred: failed calling webhook
          """)
  void aRefusalEndsTheRunOnlyIfWaitingCannotHelpAndNoPodIsLeft(
      boolean fatal, boolean stalled, String refusal) {
    List<String> refusals = List.of("an earlier refusal", "pods \"a\" " + refusal);
    List<PodState> starting = List.of(waiting("b", "ContainerCreating", ""));

    assertThat(PodProblems.of(List.of(), refusals).get(0).fatal()).isEqualTo(fatal);
    assertThat(PodProblems.ofServer(List.of(), refusals).get(0).fatal()).isEqualTo(fatal);
    assertThat(PodProblems.stalled(List.of(), refusals)).isEqualTo(stalled);
    assertThat(PodProblems.of(starting, refusals)).noneMatch(WorkerProblem::fatal);
    assertThat(PodProblems.stalled(starting, refusals)).isFalse();
  }

  @Test
  void aRefusedShortImageNameAsksForTheRegistry() {
    PodState pod = waiting("a", "ImageInspectError", "short name mode is enforcing");

    assertThat(PodProblems.of(pod).orElseThrow().sentence()).contains("with its registry");
  }

  @Test
  void aSidecarsStateIsNotTheWorkers() {
    String json =
        """
        {"metadata": {"name": "a", "annotations": {"kubectl.kubernetes.io/default-container": "worker"}},
         "spec": {"containers": [{"name": "istio-proxy", "image": "proxy"},
                                 {"name": "worker", "image": "me/worker:1"}]},
         "status": {"phase": "Running", "containerStatuses": [
           {"name": "istio-proxy", "state": {"running": {}}},
           {"name": "worker", "state": {"terminated": {"exitCode": 2, "message": "there is no x"}}}]}}
        """;
    PodState pod = new PodState(Serialization.unmarshal(json, Pod.class));
    assertThat(pod.running()).isFalse();
    assertThat(pod.image()).isEqualTo("me/worker:1");
    assertThat(sentence(pod)).isEqualTo("worker a ended with exit code 2: there is no x");
  }

  @Test
  void workersAreStalledWhenEachWaitsForAPersonToMendSomething() {
    PodState without = waiting("a", "ImagePullBackOff", "Back-off");
    PodState done = ended(0, "Completed", "The Job is complete.");
    PodState working =
        pod(
            "{\"phase\": \"Running\", \"containerStatuses\": [{\"name\": \"worker\", \"state\":"
                + " {\"running\": {}}}]}");
    assertThat(PodProblems.stalled(List.of(without, done))).isTrue();
    assertThat(PodProblems.stalled(List.of(without, working))).isFalse();
    assertThat(PodProblems.stalled(List.of(waiting("a", "ContainerCreating", "")))).isFalse();
    assertThat(PodProblems.stalled(List.of(done))).isFalse();
    assertThat(PodProblems.stalled(List.of())).isFalse();
  }

  private static String sentence(PodState pod) {
    return PodProblems.of(pod).map(WorkerProblem::sentence).orElse("");
  }

  private static PodState waiting(String name, String reason, String message) {
    return pod(
        name,
        """
        {"phase": "Pending", "containerStatuses": [{"name": "worker", "state":
          {"waiting": {"reason": "%s", "message": "%s"}}}]}
        """
            .formatted(reason, message));
  }

  private static PodState ended(int code, String reason, String message) {
    return pod(
        """
        {"phase": "Failed", "containerStatuses": [{"name": "worker", "state":
          {"terminated": {"exitCode": %d, "reason": "%s", "message": "%s"}}}]}
        """
            .formatted(code, reason, message));
  }

  private static PodState pod(String status) {
    return pod("a", status);
  }

  private static PodState pod(String name, String status) {
    String json =
        """
        {"metadata": {"name": "%s"}, "spec": {"containers": [{"name": "worker", "image": "me/worker:1"}]}, "status": %s}
        """;
    return new PodState(Serialization.unmarshal(json.formatted(name, status), Pod.class));
  }
}
