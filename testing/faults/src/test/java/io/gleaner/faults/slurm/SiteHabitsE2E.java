package io.gleaner.faults.slurm;

import static io.gleaner.faults.slurm.SlurmE2E.WAITING;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.faults.ssh.ExclusiveHosts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what real sites do to jobs, and what they teach their users to do, on a real Slurm. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("slurm")
@ExtendWith(ExclusiveHosts.class)
class SiteHabitsE2E {
  private static Path program;
  private TestCluster cluster;

  @BeforeAll
  static void install() throws IOException {
    program = TestCluster.install();
  }

  @BeforeEach
  void enterFolder() {
    cluster = TestCluster.inNewFolder(program);
  }

  @AfterEach
  void clear() {
    cluster.clear();
  }

  @Test
  void theStepsOfItemsRunSideBySideWithTheirOwnShares() {
    writeItemWithStep(
        "-n1 -c $SLURM_CPUS_PER_TASK --gres=gpu:1",
        "$SLURM_CPUS_PER_TASK $SLURM_MEM_PER_NODE $CUDA_VISIBLE_DEVICES");
    cluster.begin(
        2, "-p 2 --item-memory 300M --item-gpus 1 --slurm '-c 4 --export=NONE' -- sh item");
    cluster.awaitStarts(2);
    finish();
    assertThat(cluster.lines("started")).containsExactlyInAnyOrder("2 300 0", "2 300 1");
  }

  @Test
  void anAllocationUsesTheCpusThatSlurmGrantsEvenIfItsKernelShowsFewer() {
    cluster.begin(2, "-p 2 --item-cpus 2" + WAITING);
    cluster.awaitStarts(2);
    finish();
    assertThat(cluster.read("err")).doesNotContain("running only");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "--exclusive -n1"})
  @Tag("soak")
  void insideAnAllocationAStepRunsOnceOnTheNodeOfItsItem(String options) {
    writeItemWithStep(options, "$0 $SLURMD_NODENAME");
    cluster.sh(
        "sbatch -p long -N 2 --ntasks-per-node=2 -o err --wrap 'seq 4 | gleaner run --on slurm -- sh item; echo $? >code'");
    cluster.awaitStarts(4);
    cluster.sh("touch go");
    cluster.until(() -> cluster.queue().isEmpty());
    cluster.awaitExit(0);
    assertThat(cluster.lines("started")).hasSize(4).allMatch(line -> line.matches("(node.) \\1"));
    assertThat(cluster.read("err")).doesNotContain("srun:");
  }

  @Test
  @Tag("soak")
  void aStepEndsWhenItsItemIsKilled() {
    cluster.sh(
        """
        cat >item <<'END'
        if [ $1 = 1 ]; then
          srun flock lock sh -c 'touch locked; sleep 600' &
          until [ -e locked ]; do sleep 0.2; done
          kill -KILL 0
        fi
        flock -w 10 lock echo free
        END
        """);
    cluster.begin(2, "-p 1 --max-attempts 1 -- sh item");
    cluster.awaitExit(3);
    assertThat(cluster.lines("out")).containsExactly("free");
  }

  @Test
  @Tag("soak")
  void aLongWaitOfARequeuedRunCostsOnlyItsIdleAllocation() {
    cluster.sh(
        """
        seq 4 >items
        echo 'echo $SLURM_JOB_ID >>started; until [ -e go ] || [ -e go$SLURM_JOB_ID ]; do sleep 0.2; done; echo $1' >item
        """);
    String run =
        cluster.sh(
            "sbatch --parsable -p long --mem=1000 --open-mode=append -o err --wrap 'exec gleaner run --on slurm --slurm-requeue --slurm \"-p long --hold\" --job night -p 3 -c 1 -a items -- sh item >>out'");
    cluster.until(() -> cluster.queue().size() == 4);
    List<String> allocations = cluster.queue().stream().filter(id -> !id.equals(run)).toList();
    for (int started = 1; started <= 2; started++) {
      cluster.sh("scontrol release " + allocations.get(started - 1));
      cluster.awaitStarts(started);
    }
    scontrol("update", "JobId=" + run, "EndTime=now+75");
    cluster.until(() -> !cluster.sh("cat state/gleaner/jobs/*/slurm/*/handover").isEmpty());
    // The first item ends after its worker has heard of the handover, and before the run leaves.
    cluster.sh("sleep 3; touch go" + allocations.get(0));
    cluster.until(() -> state(run).equals("PENDING"));
    TestCluster.rig("delay", run, "230");
    cluster.sh("scontrol release " + allocations.get(2));
    scontrol("update", "JobId=" + run, "TimeLimit=10");
    cluster.until(() -> !cluster.queue().contains(allocations.get(0)));
    assertThat(state(allocations.get(0))).isEqualTo("COMPLETED");
    assertThat(state(run)).isEqualTo("PENDING");

    assertThat(cluster.awaitStarts(3)).containsExactly(allocations.get(2));
    cluster.sh("touch go");
    cluster.until(() -> cluster.queue().isEmpty());
    assertThat(cluster.lines("out")).containsExactlyInAnyOrder("1", "2", "3", "4");
    assertThat(cluster.lines("started")).as(cluster.read("err")).hasSize(4);
  }

  @Test
  @Tag("soak")
  void anItemOutlastsASuspensionBeyondItsLeaseAndItsFirstEndTime() {
    cluster.begin(1, "-p 1 --slurm --time=2" + WAITING);
    String job = cluster.awaitStarts(1)[0];
    scontrol("suspend", job);
    cluster.sh("sleep 220");
    scontrol("resume", job);
    cluster.sh("sleep 10");
    finish();
    assertThat(cluster.lines("started")).as(cluster.read("err")).hasSize(1);
    assertThat(cluster.read("err")).containsOnlyOnce("is suspended");
  }

  @Test
  @Tag("soak")
  void aResumedAllocationKillsTheItemThatAnotherHasTakenOver() {
    cluster.begin(
        1,
        "-p 2 --lease 15s --slurm '-p long' -- sh -c 'echo $SLURM_JOB_ID >>started; flock lock$SLURM_JOB_ID sh -c \"until [ -e go ]; do sleep 0.2; done\"; echo $SLURM_JOB_ID'");
    String first = cluster.awaitStarts(1)[0];
    scontrol("suspend", first);
    String second = cluster.awaitStarts(2)[0];
    scontrol("resume", first);
    cluster.sh("flock -w 20 lock%s true".formatted(first));
    finish();
    assertThat(cluster.lines("out")).containsExactly(second);
  }

  @Test
  @Tag("soak")
  void aRunThatIsSuspendedWithItsWorkersGoesOnBeyondItsFirstEndTime() {
    String job =
        cluster.sh(
            "cat >batch <<'END'\n#!/bin/sh\ngleaner run --on slurm --slurm-requeue --job whole%s ::: 1; echo $? >code\nEND\nsbatch --parsable --time=2 --mem=1000 -o err batch"
                .formatted(WAITING));
    cluster.awaitStarts(1);
    scontrol("suspend", job);
    cluster.sh("sleep 120");
    scontrol("resume", job);
    cluster.sh("sleep 10; touch go");
    cluster.until(() -> cluster.queue().isEmpty());
    cluster.awaitExit(0);
    assertThat(cluster.lines("started")).as(cluster.read("err")).hasSize(1);
  }

  @Test
  @Tag("soak")
  void anItemUsesAnExtendedLimitAndIsWarnedOfAShortenedOne() {
    cluster.begin(
        1,
        "--slurm '-p long --time=1' --warn-signal USR1@5s -- sh -c 'trap \"echo warned; exit 0\" USR1; echo $SLURM_JOB_ID >>started; sleep 70; echo late >>started; sleep 600'");
    String job = cluster.awaitStarts(1)[0];
    scontrol("update", "JobId=" + job, "TimeLimit=60");
    assertThat(cluster.awaitStarts(2)).containsExactly("late");

    scontrol("update", "JobId=" + job, "EndTime=now+75");
    cluster.awaitExit(0);
    assertThat(cluster.lines("out")).containsExactly("warned");
    assertThat(state(job)).isEqualTo("COMPLETED");
  }

  @Test
  @Tag("soak")
  void anAllocationThatIsHeldAfterAFailedPrologIsReplaced() {
    String prolog =
        cluster.sh(
            "printf '#!/bin/sh\\n! mkdir %s/failed\\n' $PWD >prolog; chmod +x prolog; echo $PWD/prolog");
    TestCluster.rig("set", "Prolog", prolog);
    try {
      // This stands for PrologFlags=ForceRequeueOnFail, which the rig's Slurm lacks.
      cluster.begin(sbatchWith("set -- \"${@/#--no-requeue/--requeue}\""), "-- echo ::: 1");
      cluster.awaitExit(0);
    } finally {
      TestCluster.rig("set", "Prolog");
      cluster
          .sh("sinfo -h -N -p long -t drain -o %N")
          .lines()
          .forEach(node -> scontrol("update", "NodeName=" + node, "State=RESUME"));
    }
    assertThat(cluster.read("err")).contains("will be replaced");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "--item-cpus {}"})
  @Tag("soak")
  void theItemOfAFailedNodeGetsNoAllocationUntilThatNodeHasRebooted(String sizes) {
    cluster.begin(1, "-p 1 --lease 30m --slurm '-p long' " + sizes + WAITING);
    String node = cluster.awaitStarts(1)[1];
    // The long lease needs a heartbeat and a barrier.
    cluster.sh("sleep 5");
    TestCluster.hosts("crash", node);
    try {
      cluster.until(() -> cluster.read("err").contains("NODE_FAIL"));
      assertThat(cluster.sh("sleep 10; squeue -h -t pending,running")).isEmpty();
    } finally {
      TestCluster.hosts("heal", node);
    }
    finish();
    assertThat(cluster.read("err")).contains(node + " has rebooted");
    assertThat(cluster.lines("started")).hasSize(2);
  }

  @Test
  @Tag("soak")
  void aSiteThatForbidsRequestsForMemoryGivesItWithCpus() {
    String site =
        sbatchWith("[[ $* != *--mem* ]] || { echo memory cannot be requested here >&2; exit 1; }");
    String arguments = " --item-memory {} -- sh -c 'echo $0 $SLURM_CPUS_ON_NODE' ::: 100M 1200M";
    cluster.begin(site, arguments);
    cluster.awaitExit(2);
    assertThat(cluster.read("err")).contains("cannot be requested here", "--slurm-cpu-memory");

    cluster.begin(site, "--slurm-cpu-memory 512M" + arguments);
    cluster.awaitExit(0);
    assertThat(cluster.lines("out")).containsExactlyInAnyOrder("100M 1", "1200M 3");
  }

  /** Writes the script "item", whose step notes these words and then waits for the file "go". */
  private void writeItemWithStep(String options, String words) {
    cluster.sh(
        """
        cat >item <<'END'
        srun %s sh -c 'echo %s >>started; until [ -e go ]; do sleep 0.2; done' $SLURMD_NODENAME
        END
        """
            .formatted(options, words));
  }

  /** Returns a script that puts an sbatch on the PATH which runs this line first. */
  private static String sbatchWith(String line) {
    return "mkdir -p bin; printf '%%s\\n' '#!/bin/bash' '%s' 'exec /usr/bin/sbatch \"$@\"' >bin/sbatch; chmod +x bin/sbatch; PATH=$PWD/bin:$PATH"
        .formatted(line);
  }

  private void finish() {
    cluster.sh("touch go");
    cluster.awaitExit(0);
  }

  private String state(String job) {
    return cluster.sh("squeue --noheader --states=all --format=%T --jobs=" + job);
  }

  private static void scontrol(String... arguments) {
    TestCluster.hosts(
        Stream.concat(Stream.of("root", "login", "scontrol"), Stream.of(arguments))
            .toArray(String[]::new));
  }
}
