package io.gleaner.faults.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.faults.servers.Rigs;
import io.gleaner.servers.Promised;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests an image file on SSH hosts that do not see it. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("software")
@ExtendWith(ExclusiveHosts.class)
class ImageFileE2E {
  @Test
  void theFileIsSentAndAHostWithoutAnEngineIsLeftOut(@TempDir Path folder) {
    Promised.orSkip("software");
    try (TestHosts hosts = TestHosts.start(4, folder)) {
      Workspace here = hosts.here;
      here.sh(
          Rigs.ENGINES
              + " equip host2; cp /var/tmp/gleaner-engines/busybox.sif tools.sif; echo text >in");
      hosts.asRoot("host2", "mkdir /var/tmp/gate");
      here.variables().put("NAMED", "value");

      Process run =
          here.begin(
              "--ssh host2,host4 --container tools.sif --env NAMED --send-input {} --output {}.out -- 'until [ -e /var/tmp/gate/open ]; do sleep 0.2; done; echo $(cat {}) $NAMED $APPTAINER_COMMAND >{output}' ::: in");
      here.await(() -> here.text("err").contains("host4 is left out"));
      hosts.asRoot("host2", "touch /var/tmp/gate/open");
      here.awaitExit(run, 0);

      assertThat(here.lines("in.out")).containsExactly("text value exec");
      assertThat(here.text("err"))
          .contains("--container needs apptainer or singularity")
          .doesNotContain("has changed", "gleaner report");
    }
  }
}
