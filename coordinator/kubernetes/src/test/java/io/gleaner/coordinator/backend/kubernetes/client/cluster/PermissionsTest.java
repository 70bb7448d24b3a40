package io.gleaner.coordinator.backend.kubernetes.client.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PermissionsTest {
  private static final List<String> NEEDED =
      Stream.of(Permissions.NEEDED, Permissions.FOR_WATCH, Permissions.FOR_LIMITS)
          .flatMap(List::stream)
          .map(Permissions.Permission::toString)
          .toList();

  @Test
  void aNightlyJobsRoleGrantsWhatARunAndItsProgramServerNeedAndNoMore() throws IOException {
    Stream<String> forServer =
        Permissions.FOR_SERVER.stream().map(Permissions.Permission::toString);

    assertThat(granted("parts/nightly/rights.yaml"))
        .containsExactlyInAnyOrderElementsOf(Stream.concat(NEEDED.stream(), forServer).toList());
  }

  @Test
  void theLaunchersRoleAlsoCoversTheDocumentedKubectlCommands() throws IOException {
    List<String> used =
        Stream.of(
                Permissions.NEEDED,
                Permissions.FOR_LIMITS,
                Permissions.FOR_WATCH,
                Permissions.FOR_SERVER,
                Permissions.FOR_VOLUME)
            .flatMap(List::stream)
            .map(Permissions.Permission::toString)
            .toList();
    assertThat(granted("setup/launcher-rbac.yaml"))
        .containsAll(used)
        .filteredOn(right -> !used.contains(right))
        .containsExactlyInAnyOrder("get pods", "get pods/log", "get secrets", "get services");
  }

  private static List<String> granted(String file) throws IOException {
    return Stream.of(Files.readString(Path.of("../..", "k8s-manifests", file)).split("\n---\n"))
        .map(document -> Serialization.unmarshal(document, Map.class))
        .filter(object -> Objects.equals(object.get("kind"), "Role"))
        .flatMap(PermissionsTest::rules)
        .flatMap(PermissionsTest::rights)
        .map(Permissions.Permission::toString)
        .toList();
  }

  private static Stream<Map<?, ?>> rules(Map<?, ?> role) {
    return role.get("rules") instanceof List<?> list
        ? list.stream().map(rule -> (Map<?, ?>) rule)
        : Stream.empty();
  }

  private static Stream<Permissions.Permission> rights(Map<?, ?> rule) {
    return words(rule, "apiGroups")
        .flatMap(group ->
            words(rule, "resources")
                .flatMap(resource ->
                    words(rule, "verbs")
                        .map(verb -> new Permissions.Permission(group, resource, verb))));
  }

  private static Stream<String> words(Map<?, ?> rule, String field) {
    return rule.get(field) instanceof List<?> list
        ? list.stream().map(String::valueOf)
        : Stream.empty();
  }
}
