package io.gleaner.coordinator.backend.slurm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.backend.slurm.request.SbatchOptions;
import io.gleaner.coordinator.backend.slurm.request.ScriptRequests;
import io.gleaner.coordinator.backend.slurm.request.SlurmSettings;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.input.ItemFormat;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.coordinator.job.sources.SlurmVariables;
import io.gleaner.item.Bytes;
import io.gleaner.notation.JobName;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.Naming;
import io.gleaner.settings.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what the backend says about a job script before it submits anything. */
@NullMarked
class JobScriptTest {
  private static final Settings ONE_GPU = Settings.NONE.with(JobSettings.ITEM_GPUS, 1.0);

  @TempDir Path folder;
  private OptionalInt parallelism = OptionalInt.empty();
  private Naming naming = Naming.FLAG;
  private boolean executable = true;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '^',
      value = {
        "-c 4 --mem 8G|--item-cpus 4 --item-memory 8G",
        "--ntasks=3 -c2 --mem-per-cpu=100|--item-cpus 6 --item-memory 600M",
        "--gres=gpu:2 --cpus-per-gpu=3|--item-cpus 6 --item-gpus 2",
        "--gres=gpu:a100:1|--item-gpus 1 --slurm --gres=gpu:a100:1",
        "-p long -t 5 -J name -o %j.out # a comment|--slurm '-p long -t 5'",
        "--array=1-99%10|-p 10",
        "--signal=B:USR1@120 -D /data|--workdir /data --warn-signal USR1@120s"
      })
  void theLinesAreTranslatedIntoOptions(String line, String options) throws IOException {
    assertThat(advice("#SBATCH " + line, Settings.NONE, "")).endsWith("add: " + options);
  }

  @Test
  void anAdvisedValueSurvivesBothTheShellAndTheOption() throws IOException {
    String advice = advice("#SBATCH --constraint=\"a|b $x\"", Settings.NONE, "");
    String value = SbatchOptions.split(advice.replaceFirst(".*--slurm ", "")).get(0);

    assertThat(SbatchOptions.split(value)).containsExactly("--constraint=a|b $x");
  }

  @Test
  void aJavaProgramIsToldMethods() throws IOException {
    naming = Naming.METHOD;

    assertThat(advice("#SBATCH -c 2 --mem=1G --qos=low", Settings.NONE, ""))
        .endsWith("itemCpus(2), itemMemory(1024L << 20), SlurmWorkers.of(\"--qos=low\")");
  }

  @Test
  void aPortedScriptGetsNoAdvice() throws IOException {
    String lines =
        "#SBATCH -p main -t 5 -A physics -N 1\n#SBATCH -c 2 --gres=gpu:1 --mail-type=END";

    assertThat(
            advice(lines, ONE_GPU.with(JobSettings.ITEM_CPUS, 2.0), "--partition=main --time=60"))
        .isEmpty();
  }

  @Test
  void anAmountForTheAllocationDoesNotCoverOneForTheItem() throws IOException {
    assertThat(advice("#SBATCH -c 2 -N 2", Settings.NONE, "-c 2"))
        .contains("runs on one node")
        .endsWith("--item-cpus 2");
  }

  @Test
  void gpusThatNoItemAsksForAreNamedIfItemsWouldShareThem() throws IOException {
    assertThat(advice("", Settings.NONE, "--gres=gpu:1"))
        .contains("use the same ones", "--item-gpus 1");
    assertThat(advice("", ONE_GPU, "--gres=gpu:1")).isEmpty();
    parallelism = OptionalInt.of(1);
    assertThat(advice("", Settings.NONE, "--gres=gpu:1")).isEmpty();
  }

  @Test
  void gpusThatAContainerWouldNotGetAreNamed() {
    HandlerSettings handler = HandlerSettings.DEFAULT.with(JobSettings.CONTAINER, "image.sif");
    SbatchOptions options = SbatchOptions.of(List.of("--gpus=1"));

    assertThat(new ScriptRequests(handler, options, true, true, naming).adviceOnGpus(false, false))
        .hasValueSatisfying(advice -> assertThat(advice).contains("the containers get none"));
  }

  @Test
  void aScriptThatIsNotExecutableIsRefused() {
    executable = false;

    assertThatThrownBy(() -> advice("", Settings.NONE, "")).hasMessageContaining("chmod +x");
  }

  private String advice(String lines, Settings settings, String sbatch) throws IOException {
    Path script = Files.writeString(folder.resolve("job.sh"), "#!/bin/bash\n" + lines + "\n");
    assertThat(script.toFile().setExecutable(executable)).isTrue();
    Map<String, String> env =
        TestJobs.standIns(
            folder,
            Map.of(
                "sinfo",
                "echo 'main*|4|2048|NO|gpu:2'",
                "scontrol",
                "",
                "sbatch",
                "exit 1",
                "squeue",
                "",
                "scancel",
                ""));
    env.put("SBATCH_ACCOUNT", "physics");
    JobDescription job =
        JobDescription.of(ItemFormat.LINES, List.of(Bytes.utf8(script.toString())), settings);
    SlurmSettings slurm =
        TestJobs.SETTINGS.toBuilder()
            .options(SbatchOptions.of(SbatchOptions.split(sbatch)))
            .build();
    try (SlurmBackend backend =
        new SlurmBackend(
            new SlurmBackend.Request(job, parallelism, false, 6, List.of()), slurm, env)) {
      backend.prepare(new JobName("ported"), new StopSignal());
      return String.join("\n", backend.adviceOn(new SlurmVariables(job, env), naming));
    }
  }
}
