package io.gleaner.faults.slurm;

import static io.gleaner.faults.examples.ExampleProject.SAMPLE_SHEET;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.gleaner.faults.proxy.TcpProxy;
import io.gleaner.faults.ssh.ExclusiveHosts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Tests the assembled program on a real Slurm, whose default partition has a limit of two minutes.
 *
 * <p>It needs a running cluster, which {@code testing/rigs/slurm up} starts.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("slurm")
@ExtendWith(ExclusiveHosts.class)
class SlurmE2E {
  /**
   * This command appends its Slurm job and node to the file "started", and then waits for the file
   * "go".
   */
  static final String WAITING =
      " -- sh -c 'echo $SLURM_JOB_ID $SLURMD_NODENAME >>started; until [ -e go ]; do sleep 0.2; done; echo $0'";

  private static final String ONE_RUNNING_ONE_PENDING = "-p 8 --slurm '-p long -w node1'";

  private static final String WRITE_GPU_TABLE =
      "printf '%s\\n' kind,gpus cpu,0 gpu,1 cpu,0 gpu,1 cpu,0 >rows.csv";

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
  void theExamplesOfTheManualRun() throws IOException {
    String page = Files.readString(Path.of("../../docs/guides/slurm.md"));
    List<String> examples =
        Pattern.compile("(?ms)^```sh\n(.*?)^```$")
            .matcher(page)
            .results()
            .map(it -> it.group(1))
            .toList();

    cluster.sh(
        "cat >sort.sh <<'END'\n%sEND\nchmod +x sort.sh"
            .formatted(page.replaceFirst("(?s).*?```bash\n(.*?)```.*", "$1")));

    cluster.sh("sed -i 's|^scratch=.*|scratch=$(mktemp -d)|' sort.sh");
    String printed = String.join("\n", examples.stream().map(cluster::sh).toList());
    cluster.until(() -> cluster.queue().isEmpty());

    assertThat(cluster.lines("counts.csv"))
        .hasSize(4)
        .allSatisfy(row -> assertThat(withoutSeconds(page)).contains(withoutSeconds(row)));
    assertThat(cluster.lines("batch.txt"))
        .containsExactlyInAnyOrder("S1 ran in long", "S2 ran in long", "S3 ran in long");
    assertThat(cluster.lines("s2.txt.sorted")).hasSize(200);
    assertThat(printed).doesNotContain("SLURM_", "#SBATCH");
    assertThat(cluster.lines("gpus.txt"))
        .hasSize(3)
        .allMatch(line -> line.matches("item [123] has GPU [01] on node3"));
    assertThat(cluster.sh("cat slurm-*.out"))
        .contains("using the 2 nodes of Slurm job", "3 items done")
        .doesNotContain("allocation.sh");
  }

  private static String withoutSeconds(String table) {
    return table.replaceAll(",\\d+\\.\\d+,", ",,");
  }

  @Test
  void theSampleSheetExampleGivesTheSameTotalsAsOnOneMachine() throws IOException {
    cluster.copy(SAMPLE_SHEET);

    String printed = cluster.sh(SAMPLE_SHEET.setup() + SAMPLE_SHEET.block("sh", "--on slurm"));

    assertThat(printed).contains(SAMPLE_SHEET.block("text", "distinct").strip());
    assertThat(cluster.lines("docs/examples/sample-sheet/slurm-counts/phage.txt")).hasSize(964);
  }

  @Test
  void aRefreshRunsOnlyTheItemsThatNeedIt() {
    String refresh =
        "--job again --refresh -k -a items --when-newer {} --output {}.out -- 'echo {} >>ran; tee {output} <{}'";
    cluster.begin("seq 2 >items; echo old | tee 1 2 >3", refresh);
    cluster.awaitExit(0);

    cluster.begin("seq 3 >items; echo newer >2; rm ran", refresh);
    cluster.awaitExit(0);

    assertThat(cluster.lines("out")).containsExactly("old", "newer", "old");
    assertThat(cluster.lines("ran")).containsExactlyInAnyOrder("2", "3");
  }

  @Test
  void onlyTheRowsThatNeedGpusHoldThem() {
    assertOnlyGpuRowsHoldGpus("");
  }

  private void assertOnlyGpuRowsHoldGpus(String servers) {
    cluster.begin(
        WRITE_GPU_TABLE,
        servers
            + " -p 4 --csv rows.csv --item-gpus '{gpus}' -- sh -c 'echo $0 sees ${CUDA_VISIBLE_DEVICES:-none} of ${SLURM_JOB_GPUS:-none}' {kind}");

    cluster.awaitExit(0);
    assertThat(cluster.lines("out"))
        .hasSize(5)
        .allMatch(line -> line.matches("cpu sees none of none|gpu sees [01] of 0,1"));
  }

  @Test
  @Tag("soak")
  void aRunInsideAnAllocationGivesItsGpusToTheRowsThatNeedThem() {
    cluster.sh(WRITE_GPU_TABLE);

    cluster.sh(
        "salloc -c 4 --gres=gpu:2 gleaner run --on slurm -p 1 --csv rows.csv --item-gpus '{gpus}' -- sh -c 'echo $0 ${CUDA_VISIBLE_DEVICES:-none}' {kind} >out");

    assertThat(cluster.lines("out")).hasSize(5).containsOnly("cpu none", "gpu 0");
  }

  @Test
  @Tag("soak")
  void rowsThatNoNodeOrLimitAdmitsFailAndTheOthersComplete() {
    limit("MaxTRESPerJob=mem=1000");
    try {
      cluster.begin(
          "printf '%s\\n' 100M 1500M 60G 200M >items", "-a items --item-memory {} -- echo");

      cluster.awaitExit(3);
    } finally {
      limit("MaxTRESPerJob=mem=-1");
    }
    assertThat(cluster.lines("out")).containsExactlyInAnyOrder("100M", "200M");
    assertThat(cluster.read("err")).contains("AssocMaxMemPerJob", "fits on no worker");
  }

  @Test
  @Tag("soak")
  void anItemThatRunsOutOfMemoryGetsTheLargestAllocationThatTheLimitsAdmit() {
    limit("MaxTRESPerJob=mem=1350");
    try {
      cluster.begin(
          "echo 600M >items",
          "-p 1 -a items --max-attempts 2 --item-memory {} -- perl -e 'vec($x, 700 << 20, 8) = 1; sleep 2; print qq($ENV{SLURM_MEM_PER_NODE}\\n)'");

      cluster.awaitExit(0);
    } finally {
      limit("MaxTRESPerJob=mem=-1");
    }
    assertThat(cluster.lines("out"))
        .as("seven quarters of 600M, and the worker's 256M")
        .containsExactly("1306");
  }

  @Test
  @Tag("soak")
  void anItemThatCannotFinishInThisAllocationWaitsForAFreshOne() {
    cluster.begin(
        "printf '%s\\n' 1s 29s 30s >items",
        "-p 1 -a items --slurm --time=1 --slurm-idle 2s --longest-first {} -- sh -c 'echo $0 $SLURM_JOB_ID >>started; sleep $0'");

    cluster.awaitExit(0);
    List<String[]> starts = cluster.lines("started").stream().map(it -> it.split(" ", -1)).toList();
    assertThat(starts).extracting(it -> it[0]).containsExactly("30s", "1s", "29s");
    assertThat(starts.get(0)[1]).isEqualTo(starts.get(1)[1]).isNotEqualTo(starts.get(2)[1]);
  }

  @Test
  void anAllocationThatIsCancelledCostsNoAttemptAndOrdinaryEndsAreCompleted() {
    cluster.begin(4, "-p 4 --max-attempts 1 --backoff-limit 0" + WAITING);
    String first = cluster.awaitStarts(4)[0];
    String password = cluster.sh("sed 's/.*:\\(.*\\)@.*/\\1/' state/gleaner/jobs/*/redis.uri");
    assertThat(
            cluster.sh("scontrol show job %s; scontrol write batch_script %1$s -".formatted(first)))
        .contains("#!/bin/bash")
        .doesNotContain(password);

    cluster.sh("scancel " + first);
    String second = cluster.awaitStarts(8)[0];
    cluster.sh("touch go");

    cluster.awaitExit(0);
    assertThat(cluster.lines("out")).containsExactlyInAnyOrderElementsOf(numbers(4));
    assertThat(finalState(second)).isEqualTo("COMPLETED");
  }

  /** With linuxproc, Slurm signals every process of a step. With cgroups, it signals only tasks. */
  @Test
  void commandsThatExitWith0OnSlurmsSigtermRunAgain() {
    cluster.sh(
        """
        cat >rows <<'END'
        test -e go && exec echo all rows
        trap 'echo some rows; exit 0' TERM
        sleep 600 & echo $SLURM_JOB_ID >>started; wait
        END
        """);
    String tracking = cluster.sh("scontrol show config | grep -o 'proctrack/[a-z]*'").strip();
    TestCluster.rig("set", "ProctrackType", "proctrack/linuxproc");
    try {
      // With this drain, Gleaner's own SIGTERM never comes.
      cluster.sh(
          "sbatch -p long -c 4 -o out -e err --wrap 'exec gleaner run --on slurm -p 4 --drain 1h --max-attempts 1 -- sh rows ::: 1 2 3 4'");
      String job = cluster.awaitStarts(4)[0];

      cluster.sh("touch go; scancel --signal=TERM " + job);

      cluster.until(() -> cluster.queue().isEmpty());
    } finally {
      TestCluster.rig("set", "ProctrackType", tracking);
    }
    assertThat(cluster.lines("out")).as(cluster.read("err")).hasSize(4).containsOnly("all rows");
    assertThat(cluster.read("err")).containsOnlyOnce("reported success after");
  }

  @Test
  void anItemIsWarnedWhenTheGraceTimeOfAPreemptionBeginsAndContinuesFromItsCheckpoint() {
    cluster.sh(
        """
        cat >save <<'END'
        test -e "$GLEANER_CHECKPOINT/state" && exec cat "$GLEANER_CHECKPOINT/state"
        trap 'squeue -h -j $SLURM_JOB_ID -o %T >"$GLEANER_CHECKPOINT/state"; exit 1' USR1
        sleep 600 & echo $SLURM_JOB_ID >>started; wait
        END
        """);
    cluster.begin(
        1,
        "--slurm '-p spot --export=NONE' --checkpoints --warn-signal USR1@30s --max-attempts 1 -- sh save");
    cluster.awaitStarts(1);

    cluster.sh("sbatch -p long -w node1 -c 4 --wrap true");

    cluster.awaitExit(0);
    assertThat(cluster.lines("out")).containsExactly("RUNNING");
    assertThat(cluster.sh("ls -A")).doesNotContain("checkpoints");
  }

  @Test
  @Tag("soak")
  void anItemWithCheckpointsOutlastsSeveralAllocationsInOneAttempt() {
    cluster.begin(
        1,
        "--slurm --time=1 --checkpoints --max-attempts 1 -- sh -c 'cd $GLEANER_CHECKPOINT; for i in $(seq 150); do test -e $i || { sleep 1 && touch $i; }; done; ls | wc -l'");

    cluster.awaitExit(0);
    assertThat(cluster.lines("out")).containsExactly("150");
  }

  @Test
  @Tag("soak")
  void aTimeLimitThatThePartitionRefusesEndsTheRun() {
    cluster.begin(2, "--slurm '-p short --time=10' -- echo");

    cluster.awaitExit(2);
    assertThat(cluster.read("err")).contains("can never start", "PartitionTimeLimit");
  }

  @Test
  void workersUseConfiguredServersDirectly() throws IOException {
    String broker = System.getenv("GLEANER_TEST_BROKER");
    String ledger = System.getenv("GLEANER_TEST_LEDGER");
    assumeTrue(
        broker != null && ledger != null,
        "GLEANER_TEST_BROKER and GLEANER_TEST_LEDGER are not set");
    String thisMachine = cluster.sh("echo ${SSH_CLIENT%% *}");
    InetAddress address = InetAddress.getByName(thisMachine);
    try (TcpProxy toBroker = TcpProxy.to(URI.create(broker).getPort(), address);
        TcpProxy toLedger = TcpProxy.to(URI.create(ledger).getPort(), address)) {
      cluster.sh(
          "echo '%s' >broker; echo '%s' >ledger"
              .formatted(
                  broker.replaceFirst("@[^/?]*", "@" + thisMachine + ":" + toBroker.port()),
                  ledger.replaceFirst("@[^/?]*", "@" + thisMachine + ":" + toLedger.port())));

      cluster.begin(50, "-p 8 --broker-file broker --ledger-file ledger -- echo");

      cluster.awaitExit(0);
      assertThat(cluster.lines("out")).containsExactlyInAnyOrderElementsOf(numbers(50));
      assertOnlyGpuRowsHoldGpus("--broker-file broker --ledger-file ledger");
    }
  }

  @Test
  void aJavaProgramRunsItsJobOnTheNodes() {
    String printed =
        cluster.sh(
            """
            cat >Main.java <<'END'
            import io.gleaner.api.*;
            public class Main {
              public static void main(String[] args) throws Exception {
                try (Job job = Gleaner.job("api").items(java.util.List.of("a", "b"))
                    .command("sh", "-c", "echo $0 in $SLURM_JOB_PARTITION")
                    .on(SlurmWorkers.of("--partition=long")).start()) {
                  job.resultsInOrder().forEach(result -> System.out.print(result.output()));
                  System.out.println(job.await().state());
                }
              }
            }
            END
            java -XX:TieredStopAtLevel=1 -cp "$(dirname "$(command -v gleaner)")/../lib/*" Main.java
            """);

    assertThat(printed).contains("a in long", "b in long", "COMPLETE");
    assertThat(cluster.queue()).isEmpty();
  }

  @Test
  @Tag("soak")
  void aRunInsideAnAllocationUsesItsGpusAndPausesBeforeItsTimeLimit() {
    String submit =
        "rm -f code; sbatch --time=1 -c 4 --gres=gpu:2 -o err --wrap 'gleaner run --on slurm --job inside --max-attempts 1 --item-gpus 1 -a items -- ./item >>out; echo $? >code'";
    cluster.sh(
        """
        seq 4 >items
        printf '#!/bin/sh\necho $CUDA_VISIBLE_DEVICES >>gpus; [ $1 -le 2 ] || [ -e go ] || sleep 600; echo $1\n' >item
        chmod +x item
        """);

    for (String code : List.of("75", "0")) {
      cluster.sh(submit);
      cluster.until(() -> cluster.queue().isEmpty());
      assertThat(cluster.read("code")).as(cluster.read("err")).isEqualTo(code);
      cluster.sh("touch go");
    }

    assertThat(cluster.lines("out")).containsExactlyInAnyOrderElementsOf(numbers(4));
    assertThat(cluster.lines("gpus")).containsOnly("0", "1");
  }

  @Test
  @Tag("soak")
  void aJobOutlastsThePartitionAndACrashedNodeWithTwoSubmittedJobs() {
    limit("MaxSubmitJobs=2");
    String node = "";
    try {
      cluster.begin(
          96,
          "-p 12 --max-attempts 1 --backoff-limit 0 --"
              + " sh -c 'echo $SLURM_JOB_ID $SLURMD_NODENAME >>started; sleep 15; echo $0'");
      node = cluster.awaitStarts(12)[1];
      TestCluster.hosts("crash", node);

      cluster.awaitExit(0);
    } finally {
      limit("MaxSubmitJobs=-1");
      if (!node.isEmpty()) {
        TestCluster.hosts("heal", node);
      }
    }

    assertThat(cluster.lines("out")).containsExactlyInAnyOrderElementsOf(numbers(96));
    assertThat(cluster.read("err"))
        .contains("limit on submitted jobs", "NODE_FAIL", "time limit was near");
    String jobs = cluster.sh("cut -d' ' -f1 started | sort -u | paste -sd,");
    assertThat(cluster.sh("sacct -X -n -P -o state -j " + jobs).lines())
        .hasSizeGreaterThanOrEqualTo(4)
        .containsOnly("COMPLETED", "NODE_FAIL")
        .containsOnlyOnce("NODE_FAIL");
  }

  @Test
  @Tag("soak")
  void anItemThatCanNeverFitFailsWithThatReasonAndAnIdleAllocationIsGivenBack() {
    cluster.begin(
        2,
        "--job long -p 2 -c 1 --slurm-idle 3s --slurm --time=1 -- sh -c '[ $0 = 1 ] || sleep 600'");
    cluster.until(() -> cluster.read("err").split("has started", -1).length == 3);
    cluster.until(() -> cluster.queue().size() == 1);
    assertThat(cluster.read("err")).doesNotContain("time limit");

    cluster.awaitExit(3);
    assertThat(cluster.sh("gleaner dead-letters long"))
        .contains("the time limit of the allocation");
  }

  @Test
  void aResumedRunAdoptsARunningAndAPendingAllocation() {
    String arguments = "--job killed --lease 2m " + ONE_RUNNING_ONE_PENDING + WAITING;
    cluster.begin(8, arguments);
    String running = cluster.awaitStarts(4)[0];
    cluster.until(() -> cluster.read("err").contains("is pending"));
    List<String> allocations = cluster.queue();

    cluster.kill();
    cluster.begin(8, arguments);
    cluster.until(() -> cluster.read("err").contains("adopted Slurm job " + running));
    assertThat(cluster.queue()).containsExactlyInAnyOrderElementsOf(allocations);
    cluster.sh("touch go");

    cluster.awaitExit(0);
    assertEachRanOnce(8);
  }

  @Test
  @Tag("soak")
  void aPausedRunLosesNeitherItemsNorAnAllocationThatStartsMeanwhile() {
    cluster.begin(8, "-p 8 --slurm '-p long --hold'" + WAITING);
    cluster.until(() -> cluster.queue().size() == 2);
    List<String> allocations = cluster.queue();
    cluster.sh("scontrol release " + allocations.get(0));
    assertThat(cluster.awaitStarts(4)[0]).isEqualTo(allocations.get(0));

    // The leases grow once the items have run for half a minute.
    cluster.sh(
        "sleep 35; all=$(cat pid state/gleaner/jobs/*/redis.pid); kill -STOP $all; scontrol release %s; sleep 70; kill -CONT $all"
            .formatted(allocations.get(1)));
    assertThat(cluster.awaitStarts(8)[0]).isEqualTo(allocations.get(1));
    cluster.sh("touch go");

    cluster.awaitExit(0);
    assertEachRanOnce(8);
  }

  @Test
  @Tag("soak")
  void whatAKilledRunLeftIsStoppedByAnotherCommandAndByDelete() {
    String options = "--job killed --lease 1h --max-attempts 1 " + ONE_RUNNING_ONE_PENDING;
    cluster.begin(8, options + WAITING);
    String first = cluster.awaitStarts(4)[0];

    cluster.kill();
    cluster.begin(8, options + " --new-command" + WAITING + " {} changed");
    assertThat(cluster.awaitStarts(8)[0]).isNotEqualTo(first);
    assertThat(cluster.queue()).doesNotContain(first);

    cluster.kill();
    cluster.sh("gleaner delete killed");
    assertThat(cluster.queue()).isEmpty();
  }

  @Test
  @Tag("soak")
  void aRunThatIsABatchJobRequeuesItselfUntilTheJobHasEnded() {
    cluster.sh(
        """
        seq 2 >items
        printf '#!/bin/sh\\n[ $1 = 1 ] || [ -e go ] || sleep 600; echo $1\\n' >item
        chmod +x item
        sbatch --time=1 --open-mode=append -o err --wrap 'gleaner run --on slurm --slurm-requeue --job again --max-attempts 1 -a items -- ./item >>out'
        """);
    cluster.until(() -> cluster.read("err").contains("requeuing") || cluster.queue().isEmpty());
    cluster.sh("(set +e; gleaner wait again; echo $? >waited) </dev/null >wait.log 2>&1 &");
    cluster.until(() -> cluster.read("wait.log").contains("waiting to start again as Slurm job"));
    assertThat(cluster.sh("gleaner status")).containsPattern("again +Waiting");
    cluster.sh("touch go");
    cluster.until(() -> cluster.queue().isEmpty() && !cluster.read("waited").isEmpty());

    assertThat(cluster.read("waited")).as(cluster.read("wait.log")).isEqualTo("0");
    assertThat(cluster.read("err")).containsOnlyOnce("requeuing Slurm job");
    assertThat(cluster.lines("out")).isEqualTo(numbers(2));
  }

  @Test
  @Tag("soak")
  void nodesThatCannotReachTheRunAreReportedWithinAMinute() {
    TestCluster.hosts(
        "root",
        "login",
        "nft",
        "add table ip t; add chain ip t c { type filter hook input priority 0; }; add rule ip t c tcp dport 7777 drop");
    try {
      cluster.begin(2, "--slurm-address :7777 -- echo");

      assertThat(timed(() -> cluster.awaitExit(2))).isLessThan(Duration.ofMinutes(1));
    } finally {
      TestCluster.hosts("root", "login", "nft", "delete table ip t");
    }
    assertThat(cluster.read("err")).contains("cannot reach this machine at", "--slurm-address");
  }

  private void assertEachRanOnce(int items) {
    assertThat(cluster.lines("out")).containsExactlyInAnyOrderElementsOf(numbers(items));
    assertThat(cluster.lines("started")).as(cluster.read("err")).hasSize(items);
  }

  private String finalState(String job) {
    return cluster.sh("squeue --noheader --states=all --format=%T --jobs=" + job);
  }

  private static void limit(String setting) {
    TestCluster.hosts(
        "root", "login", "sacctmgr", "-i", "modify", "user", "tester", "set", setting);
  }

  private static Duration timed(Runnable work) {
    long began = System.nanoTime();
    work.run();
    return Duration.ofNanos(System.nanoTime() - began);
  }

  private static List<String> numbers(int count) {
    return IntStream.rangeClosed(1, count).mapToObj(Integer::toString).toList();
  }
}
