package io.gleaner.coordinator.backend.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.backend.ssh.HostShares.Claim;
import java.util.List;
import org.junit.jupiter.api.Test;

class HostSharesTest {
  @Test
  void sharesFollowTheSizesOfTheHosts() {
    List<Claim> hosts = List.of(new Claim(4, 1000, 0), new Claim(64, 1000, 0));

    assertThat(HostShares.divide(34, hosts)).containsExactly(2, 32);
    assertThat(HostShares.divide(136, hosts)).containsExactly(8, 128);
  }

  @Test
  void whatOneHostCannotTakeGoesToTheOthers() {
    List<Claim> hosts = List.of(new Claim(8, 0, 0), new Claim(2, 2, 0), new Claim(2, 30, 0));

    assertThat(HostShares.divide(10, hosts)).containsExactly(0, 2, 8);
    assertThat(HostShares.divide(100, hosts)).containsExactly(0, 2, 30);
  }

  @Test
  void anOddSlotStaysWithTheHostThatHasIt() {
    List<Claim> hosts = List.of(new Claim(2, 1000, 0), new Claim(2, 1000, 1));

    assertThat(HostShares.divide(1, hosts)).containsExactly(0, 1);
  }
}
