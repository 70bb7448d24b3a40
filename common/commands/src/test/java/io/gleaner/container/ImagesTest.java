package io.gleaner.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.jvm.StandInProgram;
import io.gleaner.prepare.Preparation;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ImagesTest {
  private static final String HAS_IMAGE = "echo sha256:0123456789abcdef";

  @TempDir Path folder;

  @Test
  void anEngineThatHasTheImageComesBeforeOneThatMustPull() throws IOException {
    install("podman", "echo $1 >>$0.calls; exit 1");
    install("docker", HAS_IMAGE);

    assertThat(choose(Map.of()))
        .extracting(Image::engine, Image::digest)
        .containsExactly(Engine.DOCKER, "0123456789ab");
    assertThat(folder.resolve("podman.calls")).hasContent("image");
  }

  @Test
  void aSlurmJobNeverChoosesDocker() throws IOException {
    install("docker", HAS_IMAGE);

    assertThatThrownBy(() -> choose(Map.of("SLURM_JOB_ID", "1")))
        .hasMessageContaining("--container-engine docker");
  }

  @Test
  void aFailureQuotesEveryEngine() throws IOException {
    install("podman", "echo no $2; exit 1");
    install("docker", "echo no daemon >&2; exit 1");

    assertThatThrownBy(() -> choose(Map.of()))
        .hasMessageContainingAll("no docker.io/me/tools:1", "no daemon");
  }

  private Image choose(Map<String, String> variables) {
    Map<String, String> env = new HashMap<>(variables);
    env.put("PATH", folder.toString());
    return new Images(
            HandlerSettings.DEFAULT.with(JobSettings.CONTAINER, "docker://me/tools:1"),
            env,
            new Preparation(folder.resolve("cache"), progress -> {}))
        .firstThatWorks(image -> image);
  }

  private void install(String engine, String script) throws IOException {
    StandInProgram.makeExecutable(
        Files.writeString(folder.resolve(engine), "#!/bin/sh\n" + script));
  }
}
