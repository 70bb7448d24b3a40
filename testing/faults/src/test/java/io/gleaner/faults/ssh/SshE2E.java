package io.gleaner.faults.ssh;

import static io.gleaner.faults.examples.ExampleProject.THUMBNAILS;
import static io.gleaner.faults.examples.ExampleProject.assertThumbnails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.gleaner.faults.terminal.PseudoTerminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the assembled program with a real ssh and sshd.
 *
 * <p>It starts its own hosts, and also runs the manual's examples with {@code --ssh}. Tests of SSH
 * that need no host use a stand-in for {@code ssh}.
 */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Tag("ssh")
@ExtendWith(ExclusiveHosts.class)
class SshE2E {
  private static final List<String> THREE = List.of("host1", "host2", "host3");
  private static final List<String> AWKWARD =
      List.of(
          "a b",
          "it's",
          "\"q\"",
          "$(x)",
          "-n",
          "naïve 日本",
          "*",
          "a;b&c",
          "back\\slash",
          "two\nlines");

  /**
   * This script notes its start once its lease is durable, waits until /tmp/go exists on its host,
   * copies its input, and prints the item's number.
   */
  private static final String WAITING_COPY =
      "#!/bin/sh\nsleep 2; echo $3 >>/tmp/starts\nuntil [ -e /tmp/go ]; do sleep 0.2; done; cat \"$1\" >\"$2\"; echo $3\n";

  /** With this lease, an item that runs again within a test was proven to be dead. */
  private static final String LONG_LEASE = "--lease 20m ";

  @TempDir Path folder;

  @Test
  void theExamplesOfTheManualRunOnDifficultHosts() throws IOException {
    try (TestHosts hosts = TestHosts.start(3, folder)) {
      Workspace here = hosts.here;
      makeDifficult(hosts);
      hosts.asRoot("host1", "mount -t tmpfs -o size=5m,uid=2000 none /home/tester");
      hosts.asRoot("host2", "echo 'module() { :; }' >/home/tester/.bashrc");
      THUMBNAILS.copyFilesTo(here.folder);
      here.sh("./make-pictures 1 2");
      here.sh("cp pictures/rings-1.pgm 'pictures/a b.pgm' && ls pictures >names.txt");
      here.write("hosts.txt", "host2\n");
      here.write("texts/1.txt", "one line\n");
      here.write("texts.list", "texts/1.txt\n");

      List<String> examples = examples();
      for (String line : examples) {
        here.sh(line.replace("./gleaner ", "gleaner ").replaceAll("lab(?=[123])", "host"));
      }

      here.run(3, "--ssh host2 -- touch ::: unnamed-file");

      assertThat(here.text("err")).containsOnlyOnce("has left unnamed-file in a scratch folder");
      here.sh(here.text("err").replaceFirst("(?s).*files on that host: ([^\n]*).*", "$1"));
      assertThat(here.sh("ls from-host2")).isEqualTo("unnamed-file");
      assertThat(examples).hasSizeGreaterThan(2);
      assertThumbnails(here.folder.resolve("small"), 2);
      assertThat(here.text("small/a b.pgm")).isEqualTo(here.text("small/rings-1.pgm"));
      assertThat(here.sh("gzip -dc texts/1.txt.gz")).isEqualTo("one line");
      assertNothingIsLeft(hosts, THREE);
    }
  }

  @Test
  void aCheckpointOnAHostsOwnDiskSurvivesTheRunAndDrawsItsItemBack() {
    try (TestHosts hosts = TestHosts.start(2, folder)) {
      Workspace here = hosts.here;
      here.write(
          "save",
          """
          #!/bin/sh
          test -e "$GLEANER_CHECKPOINT/state" && exec cat "$GLEANER_CHECKPOINT/state"
          test "$(hostname)" = host2 || exec echo restarted
          trap 'echo "$1" >"$GLEANER_CHECKPOINT/state"; exit 1' USR1
          sleep 600 & echo running >&2; wait
          """);
      String line =
          " --job j -j 3 -k --checkpoints --warn-signal USR1@1m --max-attempts 1 --send save -- ./save ::: 1 2 3";
      Process first = here.begin("--ssh host2" + line);
      here.await(
          () -> here.lines("err").stream().filter(it -> it.endsWith("] running")).count() == 3);
      here.sh("kill -TERM " + first.pid());
      here.await(() -> !first.isAlive());
      String base = "cd /home/tester/.cache/gleaner; ";
      here.sh(
          "ssh host2 '%s mkdir .gleaner-checkpoints-old-%s; touch -d \"31 days ago\" .*-old-*'"
              .formatted(base, UUID.randomUUID()));

      here.run(0, "--ssh :,host1,host2" + line);

      assertThat(here.lines("out")).containsExactly("1", "2", "3");
      assertThat(hosts.asRoot("host2", base + "ls -A")).doesNotContain("checkpoints");
    }
  }

  @Test
  void aCheckpointIsNotUsedOnceItsSentInputHasChanged() {
    try (TestHosts hosts = TestHosts.start(1, folder)) {
      Workspace here = hosts.here;
      here.write("input", "old\n");
      here.write(
          "save",
          """
          #!/bin/sh
          test -e "$GLEANER_CHECKPOINT/state" && exec cat "$GLEANER_CHECKPOINT/state"
          test "$(cat "$1")" = old || exec cat "$1"
          cp "$1" "$GLEANER_CHECKPOINT/state"
          trap 'exit 1' USR1
          sleep 600 & echo running >&2; wait
          """);
      String line =
          "--ssh host1 --job j --checkpoints --warn-signal USR1@1m --send save --send-input {} -- ./save ::: input";
      Process first = here.begin(line);
      here.await(() -> here.text("err").contains("] running"));
      here.sh("kill -TERM " + first.pid());
      here.await(() -> !first.isAlive());
      here.write("input", "changed\n");

      here.run(0, line);

      assertThat(here.lines("out")).containsExactly("changed");
    }
  }

  private static List<String> examples() throws IOException {
    String pages =
        Files.readString(Path.of("../../docs/guides/ssh.md"))
            + Files.readString(Path.of("../../docs/getting-started/tutorial.md"));
    return Pattern.compile("(?ms)^```sh\n(.*?)^```$")
        .matcher(pages)
        .results()
        .flatMap(block -> block.group(1).lines())
        .filter(line -> line.contains(" --ssh"))
        .distinct()
        .toList();
  }

  @Test
  @Tag("soak")
  void nothingIsOpenToOthersAndNothingSurvivesCtrlCOrAKill() {
    try (TestHosts hosts = TestHosts.start(2, folder)) {
      Workspace here = hosts.here;
      here.write(
          "wait",
          "#!/bin/sh\nsetsid sleep 600 &\nuntil [ -e /tmp/go$1 ]; do sleep 0.2; done; kill $!; echo $1\n");
      String line =
          "--job j --ssh 1/host2 --send wait --max-attempts 1 --drain 2m -k -- ./wait ::: 1 2";

      Process interrupted = here.begin(line);
      awaitItemOn(hosts, "host2", "sleep 600");
      assertThat(hosts.asRoot("host2", "ss -Hltun").lines()).allMatch(it -> it.contains(":22 "));
      assertThat(hosts.asRoot("host2", "stat -c %a /home/tester/.cache/gleaner")).isEqualTo("700");
      assertThat(hosts.processes("host2")).noneMatch(it -> it.contains("redis://"));
      // A terminal sends Ctrl-C to the whole process group, which includes ssh.
      here.sh("kill -INT -" + interrupted.pid());
      here.await(() -> here.text("err").contains("stopping"));
      hosts.asRoot("host2", "touch /tmp/go1");
      here.awaitExit(interrupted, 130);
      assertThat(here.lines("out")).containsExactly("1");
      assertNothingIsLeft(hosts, List.of("host2"));

      Process killed = here.begin(line);
      awaitItemOn(hosts, "host2", "sleep 600");
      killed.destroyForcibly();
      // The item has only just started, so its lease is short.
      assertNothingIsLeft(hosts, List.of("host2"));

      hosts.asRoot("host2", "touch /tmp/go2");
      here.run(0, line);
      assertThat(here.lines("out")).containsExactly("1", "2");
    }
  }

  @Test
  void ctrlCLetsItemsFinishThroughAControlMaster() {
    try (TestHosts hosts = TestHosts.start(2, folder)) {
      Workspace here = hosts.here;
      here.write("wait", "#!/bin/sh\nuntil [ -e /tmp/go ]; do sleep 0.2; done; echo $1\n");
      String login = "ssh -oControlPath=master";
      here.sh(login + " -M -f -N host2 >/dev/null 2>&1");
      try {
        Process run =
            here.begin(
                "--ssh '1/%s host2' --send wait --drain 2m -- ./wait ::: 1 2".formatted(login));
        awaitItemOn(hosts, "host2", "/bin/sh ./wait 1");
        here.sh("kill -INT -" + run.pid());
        here.await(() -> here.text("err").contains("stopping"));
        hosts.asRoot("host2", "touch /tmp/go");
        here.awaitExit(run, 130);
      } finally {
        here.sh(login + " -O exit host2");
      }
      assertThat(here.lines("out")).containsExactly("1");
    }
  }

  @Test
  @Tag("soak")
  void aPasswordIsAskedForOnTheTerminal() {
    try (TestHosts hosts = TestHosts.start(2, folder)) {
      Workspace here = hosts.here;
      hosts.asRoot(
          "host2", "sed -i \"s|^tester:[*]|tester:$(openssl passwd -6 sesame)|\" /etc/shadow");
      hosts.configureSshd("host2", "PasswordAuthentication yes\nPubkeyAuthentication no");

      try (PseudoTerminal terminal = PseudoTerminal.open(folder, 1, here.variables())) {
        terminal.type("gleaner run --ssh host2 -- echo ::: hello >out");
        here.await(() -> terminal.screen().since(0).endsWith("password: "));
        "sesame\r".chars().forEach(key -> terminal.press((char) key));
        here.await(() -> terminal.last().orElseThrow().over());

        assertThat(terminal.last().orElseThrow().codes())
            .as("%s", terminal.screen().transcript())
            .containsExactly(0);
      }
      assertThat(here.lines("out")).containsExactly("hello");
    }
  }

  @Test
  void workersUseConfiguredServersDirectlyAndOutliveAKilledRun() throws IOException {
    String broker = System.getenv().getOrDefault("GLEANER_TEST_BROKER", "");
    String ledger = System.getenv().getOrDefault("GLEANER_TEST_LEDGER", "");
    assumeTrue(
        !broker.isEmpty() && !ledger.isEmpty(),
        "GLEANER_TEST_BROKER and GLEANER_TEST_LEDGER are not both set");
    try (TestHosts hosts = TestHosts.start(2, folder)) {
      Workspace here = hosts.here;
      hosts.expose(broker, "broker");
      hosts.expose(ledger, "ledger");
      writeFiles(here, AWKWARD.size());
      String job = "ssh-" + UUID.randomUUID();
      String servers = "--broker-file broker --ledger-file ledger";

      String line = "--job %s --ssh 10/host2 %s %s".formatted(job, servers, LONG_LEASE + copying());
      Process killed = here.begin(line);
      awaitStarts(hosts, "host2", AWKWARD.size());
      killed.destroyForcibly().onExit().join();
      hosts.asRoot("host2", "touch /tmp/go");
      here.run(0, line);
      here.sh("gleaner delete %s %s".formatted(job, servers));
      assertEveryFileCameBackOnce(here, AWKWARD.size());
      assertThat(starts(hosts, "host2")).isEqualTo(AWKWARD.size());
    }
  }

  @Test
  void aCutHostKeepsItsWorkAndARebootedOneFreesItAtOnce() {
    try (TestHosts hosts = TestHosts.start(4, folder)) {
      Workspace here = hosts.here;
      writeFiles(here, 2);
      Process run = here.begin("--ssh 1/host2,1/host4 --max-attempts 1 " + LONG_LEASE + copying());
      awaitStarts(hosts, "host2", 1);
      awaitStarts(hosts, "host4", 1);

      hosts.control("cut host2");
      hosts.asRoot("host2", "touch /tmp/go");
      hosts.control("crash host4");
      hosts.control("heal host4");
      awaitStarts(hosts, "host4", 2);
      here.await(() -> here.text("err").contains("lost contact with worker host2-"));
      hosts.asRoot("host4", "touch /tmp/go");
      hosts.control("heal host2");
      here.awaitExit(run, 0);

      assertEveryFileCameBackOnce(here, 2);
      assertThat(starts(hosts, "host2") + starts(hosts, "host4")).isEqualTo(3);
      assertNothingIsLeft(hosts, List.of("host2", "host4"));
    }
  }

  @Test
  @Tag("soak")
  void itemsSurviveASleepingRunAndThoseOfADeadHostMoveWhenTheirLeasesEnd() {
    try (TestHosts hosts = TestHosts.start(4, folder)) {
      Workspace here = hosts.here;
      writeFiles(here, 2);
      Process run = here.begin("--ssh 1/host2,1/host4 --lease 75s " + copying());
      awaitStarts(hosts, "host2", 1);
      awaitStarts(hosts, "host4", 1);

      hosts.control("crash host4");
      String family =
          run.pid() + run.descendants().map(it -> " " + it.pid()).collect(Collectors.joining());
      here.sh("kill -STOP %1$s; sleep 30; kill -CONT %1$s; true".formatted(family));
      hosts.asRoot("host2", "touch /tmp/go");
      here.awaitExit(run, 0);

      assertEveryFileCameBackOnce(here, 2);
      assertThat(starts(hosts, "host2")).isEqualTo(2);
      assertNothingIsLeft(hosts, List.of("host2"));
    }
  }

  @Test
  @Tag("soak")
  void filesAreProcessedWhileOneHostCrashesAndAnotherIsCutForAMinute() {
    try (TestHosts hosts = TestHosts.start(3, folder)) {
      Workspace here = hosts.here;
      makeDifficult(hosts);
      writeFiles(here, 40);
      Process run =
          here.begin("--ssh 2/host1,2/host2,1/host3 --lease 15s --max-attempts 1 " + copying());
      THREE.forEach(host -> awaitItemOn(hosts, host, "sleep 0.2"));

      hosts.control("crash host1");
      hosts.control("cut host2");
      Awaitility.await()
          .during(Duration.ofMinutes(1))
          .atMost(Duration.ofMinutes(2))
          .until(run::isAlive);
      assertThat(hosts.processes("host2")).as("what outlived the cut").isEmpty();
      for (String host : List.of("host1", "host2")) {
        hosts.control("heal " + host);
        awaitItemOn(hosts, host, "sleep 0.2");
      }
      THREE.forEach(host -> hosts.asRoot(host, "touch /tmp/go"));
      here.awaitExit(run, 0);

      assertEveryFileCameBackOnce(here, 40);
      assertThat(here.text("err"))
          .contains("lost contact with worker host1-", "host1 is back", "host2 is back");
      assertNothingIsLeft(hosts, THREE);
    }
  }

  @Test
  @Tag("soak")
  void twentyHostsWork() {
    try (TestHosts hosts = TestHosts.start(20, folder)) {
      Workspace here = hosts.here;
      List<String> names = IntStream.rangeClosed(1, 20).mapToObj(at -> "host" + at).toList();
      here.write(
          "hosts", names.stream().map(name -> "1/" + name).collect(Collectors.joining("\n")));
      here.write("items", String.join("\n", Workspace.numbers(200)));

      Process run =
          here.begin(
              "--ssh-file hosts -a items -- 'until [ -e /tmp/go ]; do sleep 2; done; echo {} $(hostname)'");
      names.forEach(host -> awaitItemOn(hosts, host, "sleep 2"));
      names.forEach(host -> hosts.asRoot(host, "touch /tmp/go"));
      here.awaitExit(run, 0);

      assertThat(here.lines("out"))
          .map(it -> it.split(" ", 2)[0])
          .containsExactlyInAnyOrderElementsOf(Workspace.numbers(200));
      assertThat(here.lines("out")).map(it -> it.split(" ", 2)[1]).containsAll(names);
      assertNothingIsLeft(hosts, names);
    }
  }

  /** Gives host3, which has no Java, a noisy .bashrc, a noexec home and no forwarding. */
  private static void makeDifficult(TestHosts hosts) {
    hosts.configureSshd("host3", "AllowTcpForwarding no\nAllowStreamLocalForwarding no");
    hosts.asRoot("host3", "echo 'echo Welcome; printf again; echo oops >&2' >/home/tester/.bashrc");
    hosts.asRoot("host3", "mount --bind -o noexec /home /home");
  }

  private static String copying() {
    return "-0 -a list --send copy --send-input {} --output {}.out -- ./copy {} {output} {#}";
  }

  private static String fileName(int index) {
    return "in/" + AWKWARD.get(index % AWKWARD.size()) + index;
  }

  private static void writeFiles(Workspace here, int count) {
    here.write("copy", WAITING_COPY);
    StringBuilder list = new StringBuilder();
    for (int index = 0; index < count; index++) {
      // The shell creates the file, because this JVM's locale may be unable to encode its name.
      here.write("name", fileName(index));
      here.sh("mkdir -p in; seq %s 50000 >\"$(cat name)\"".formatted(index));
      list.append(fileName(index)).append('\0');
    }
    here.write("list", list.toString());
  }

  private static void assertEveryFileCameBackOnce(Workspace here, int count) {
    assertThat(here.lines("out")).containsExactlyInAnyOrderElementsOf(Workspace.numbers(count));
    here.sh("xargs -0 -n 1 sh -c 'cmp \"$0\" \"$0.out\"' <list");
    assertThat(here.sh("find in -type f -printf x")).hasSize(2 * count);
  }

  private static long starts(TestHosts hosts, String host) {
    return hosts.asRoot(host, "cat /tmp/starts 2>/dev/null || true").lines().count();
  }

  private static void awaitStarts(TestHosts hosts, String host, int count) {
    hosts.here.await(() -> starts(hosts, host) == count);
  }

  private static void awaitItemOn(TestHosts hosts, String host, String process) {
    hosts.here.await(() -> hosts.processes(host).contains(process));
  }

  private static void assertNothingIsLeft(TestHosts hosts, List<String> names) {
    Awaitility.await()
        .pollInSameThread()
        .atMost(Duration.ofSeconds(50))
        .untilAsserted(() -> {
          for (String host : names) {
            assertThat(hosts.processes(host)).as("processes on %s", host).isEmpty();
            assertThat(hosts.sessionFolders(host)).isEmpty();
          }
        });
  }
}
