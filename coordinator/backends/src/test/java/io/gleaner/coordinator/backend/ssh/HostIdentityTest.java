package io.gleaner.coordinator.backend.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostIdentityTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "the same boot at another address, a, 1, b, 1, true",
    "a reboot, a, 1, a, 2, true",
    "another machine behind the name, a, 1, b, 2, false",
    "machines that cannot tell who they are, '', 1, '', 2, false",
    "a machine that cannot list its processes, a, '', a, '', false"
  })
  void onlyTheSameMachineProvesThatAnAgentHasEnded(
      String name, String oldMachine, String oldBoot, String machine, String boot, boolean proves) {
    assertThat(new HostIdentity(machine, boot).canVouchFor(new HostIdentity(oldMachine, oldBoot)))
        .as(name)
        .isEqualTo(proves);
  }
}
