package io.gleaner.faults.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests runs through a stand-in for ssh, whose hosts are this machine with another home folder and
 * name.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class StandInSshIT {

  private static final String REFUSED = "ssh: connect to host down port 22: Connection refused";

  @TempDir Path folder;
  private Workspace here;

  @BeforeEach
  void writeTheStandIn() {
    here = StandInSsh.in(folder);
  }

  @AfterEach
  void close() {
    here.close();
  }

  @Test
  void hostsThatCannotWorkAreNamedAndCostNoAttempt() {
    here.write("down.error", REFUSED);
    here.write("locked.error", "me@locked: Permission denied (publickey).");
    here.write("good.rc", "printf Welcome; PATH=$here/tools:$PATH");
    here.write("arm.rc", "unset JAVA_HOME; PATH=$here/arm:$PATH");
    here.write("arm/java", "#!/bin/sh\necho 'openjdk version \"11.0.2\"' >&2");
    here.write("arm/uname", "#!/bin/sh\n[ $1 = -s ] && echo Linux || echo riscv32");
    here.write("old.rc", "unset JAVA_HOME; PATH=$here/old:$PATH");
    here.write("old/java", "#!/bin/sh\nexit 1");
    here.write("old/getconf", "#!/bin/sh\necho glibc 2.1");
    here.write(
        "tools/tool",
        "#!/bin/sh\nuntil [ -e go ]; do sleep 0.1; done; echo $1 $THERE $GLEANER_ATTEMPT $A $EXPORTED");
    here.variables().put("EXPORTED", "named");

    Process run =
        here.begin(
            "--ssh down,locked,bare,arm,old,good --max-attempts 1 -k --env EXPORTED"
                + " --setup \"export A='b c'\" -- 'tool {} | cat' ::: 1 2");
    here.await(() -> here.lines("err").stream().filter(it -> it.contains("left out")).count() == 4);
    here.write("go", "");
    here.awaitExit(run, 0);

    assertThat(here.lines("out")).containsExactly("1 good 1 b c named", "2 good 1 b c named");
    assertThat(here.text("err"))
        .containsOnlyOnce("down is not available, and will be tried again: " + REFUSED)
        .contains("locked is left out of this run: me@locked: Permission denied (publickey).")
        .contains("bare is left out of this run: there is no command tool in PATH")
        .containsPattern("arm is left out of this run: it has no Java 25 .* Linux-riscv32. Install")
        .containsPattern(
            "old is left out .* needs glibc 2.[0-9]+ or newer, not glibc 2.1. Install");
    assertThat(here.sh("ls -A home/.cache/gleaner"))
        .matches("classes-[0-9]+\nprogram-[0-9a-f]{16}");
    assertThat(here.sh("ls -A")).doesNotContain("probe");
  }

  @Test
  void aRunThatEndsBeforeALoginTimesOutNamesThatHost() {
    here.write("silent.rc", "read -r _");

    here.run(0, "--ssh silent,: -- echo ::: 1");

    assertThat(here.text("err")).containsOnlyOnce("gleaner: silent had not answered");
  }

  @Test
  void aRunWithoutHostsEndsAndResumesWithADamagedCacheRepaired() {
    String line = "--job j --ssh down --ssh-wait 1s --remote-dir '~/my files' -k -- echo ::: 1 2";
    here.write("down.error", REFUSED);
    here.run(75, line);
    assertThat(here.text("err")).contains("within 1 s", "No host has been available", "--job j");

    String base = "home/my*/gleaner-*";
    here.sh("rm down.error");
    here.run(0, line);
    assertThat(here.lines("out")).containsExactly("1", "2");

    here.sh(
        "cd %s; rm program-*/jna-*; mkdir program-new program-old; touch program-old/.count; touch -d '2 days ago' *-old"
            .formatted(base));
    here.run(0, line.replace("--job j", ""));
    assertThat(here.sh("cd %s; ls -d program-??? program-*/jna-*".formatted(base)))
        .contains("program-new", "/jna-")
        .doesNotContain("program-old");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void fromTheSecondRunOnWorkersStartFromAnArchiveOfClasses() {
    here.write("maps", "#!/bin/sh\ncat /proc/$PPID/maps\n");
    String line = "--ssh 1/one -- ./maps ::: 1";
    String archive = "/gleaner/classes-[0-9]+/archive";

    here.run(0, line);
    assertThat(here.text("out")).doesNotContainPattern(archive);

    here.run(0, line);
    assertThat(here.text("out")).containsPattern(archive);
  }

  @Test
  void aFailedSetupEndsTheRunAtOnce() {
    here.run(2, "--ssh one,two --setup 'echo no such module >&2; false' -- echo ::: 1");

    assertThat(here.text("err"))
        .contains("one, two: the --setup command ended with exit code 1: no such module.");
  }

  @Test
  @Tag("quick")
  void aListOfHostsMayComeFromWindows() {
    here.write("one.error", "Permission denied (publickey).");
    here.sh("printf '# hosts\\r\\none\\r\\n' | iconv -t UTF-16 >hosts");

    here.run(2, "--ssh-file hosts -- echo ::: 1");

    assertThat(here.text("err")).contains("one: Permission denied");
  }

  @Test
  void theTotalIsDividedAmongTheHostsAndCanBeScaled() {
    here.write("items", String.join("\n", Workspace.numbers(9)));
    Process run =
        here.begin(
            "--job j --ssh 1/one,: -p 3 -a items"
                + " -- 'echo ${THERE:-here} {%} >>started; until [ -e go ]; do sleep 0.1; done'");
    here.await(() -> here.lines("started").size() >= 3);
    List<String> first = here.lines("started");
    here.sh("gleaner scale j -p 5");
    here.await(() -> here.lines("started").size() >= 5);
    List<String> scaled = here.lines("started");
    here.write("go", "");
    here.awaitExit(run, 0);

    assertThat(first).containsExactlyInAnyOrder("one 1", "here 1001", "here 1002");
    assertThat(scaled.subList(3, scaled.size()))
        .containsExactlyInAnyOrder("here 1003", "here 1004");
  }
}
