package io.gleaner.faults.container;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.faults.process.Command;
import io.gleaner.faults.servers.Rigs;
import io.gleaner.servers.Promised;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What {@code --container} promises with every engine, for an ordinary user. */
@Tag("software")
@Timeout(value = 8, unit = TimeUnit.MINUTES)
class ContainerContractE2E {
  private static final Path RIG = Path.of("/var/tmp/gleaner-engines");
  private static final String WORK = "/srv/gleaner-engines";
  private static final String FORGET_IMAGE =
      "; [[ $engine == apptainer ]] || $engine rmi ${options[1]} >&2";
  private static String program = "";

  private String folder = "";
  private String errors = "";

  enum Site {
    DOCKER("docker"),
    PODMAN("podman"),
    APPTAINER("apptainer"),
    /** Gleaner does not see the containers' processes, as with an engine in a virtual machine. */
    HIDDEN_DOCKER("docker");

    final String engine;

    Site(String engine) {
      this.engine = engine;
    }
  }

  @BeforeAll
  static void copyTheProgramForTheUser() throws IOException {
    Promised.orSkip("software");
    program = newFolder();
    Path home =
        Path.of(System.getProperty("gleaner.program")).toRealPath().resolve("../..").normalize();
    Command.output(
        List.of(
            "sh",
            "-ec",
            "cp -RL \"$0/.\" \"$1\"; \"$1/bin/gleaner\" archive-classes || true; chmod -R a+rX \"$1\"",
            home.toString(),
            program));
  }

  @BeforeEach
  void createFolder() {
    folder = newFolder();
  }

  @ParameterizedTest
  @EnumSource(names = {"DOCKER", "PODMAN", "APPTAINER"})
  void aCommandBehavesAsItDoesOutside(Site site) throws IOException {
    List<String> out =
        sh(
            site,
"""
mkdir ../in ../real ../out ../saved
item=$'it\\'s $(a) "b" \\xff'
echo content >../real/file
ln -s ../real/file "../in/$item"
cat >job <<'END'
#!/bin/sh
[ "$1" != found ] || exit 7
echo "$(id -un) $(umask) ${PWD##*/} $GLEANER_ATTEMPT $GLEANER_CPUS ${UNNAMED:-unset} $TEXT"
echo "$SECRET"
[ "$(cat)" = "$1" ] && echo "same input"
touch "$GLEANER_CHECKPOINT/state" "$HOME/.cache" && echo found >"$GLEANER_MORE"
{ sleep 1; cat "../in/$1" >"$2"; } &
END
chmod +x job
touch ../in/found
umask 027
UNNAMED=1 SECRET=$'two\\nlines' run --env SECRET --env 'TEXT=$a,b' --item-cpus 1 --stdin --when-newer '../in/{}' --output '../out/{#}' \\
  --checkpoints --checkpoint-dir ../saved --on-exit 7=FailIndex -- ./job {} {output} ::: "$item" || echo "exit $?"
cat ../out/1
stat -c %U ../out/1
""");

    assertThat(out)
        .as(errors)
        .containsExactly(
            "gleaner-engines 0027 work 1 1 unset $a,b",
            "two",
            "lines",
            "same input",
            "exit 3",
            "content",
            "gleaner-engines");
    assertThat(errors).contains("exited with 7");
  }

  @ParameterizedTest
  @EnumSource(names = {"DOCKER", "PODMAN", "APPTAINER"})
  void aStreamHandlerKeepsItsContainerUntilItLacksAFolder(Site site) throws IOException {
    List<String> out =
        sh(
            site,
"""
mkdir ../other
touch a b ../other/c
cat >handler <<'END'
n=0
while read -r line; do
  echo "{\\"index\\":$(echo "$line" | sed 's/.*"index":\\([0-9]*\\).*/\\1/'),\\"ok\\":true}"
  echo $((n += 1)) $(ls "$(echo ..)/other" 2>/dev/null) >>handled
done
END
run -p 1 --handler stream -- sh handler ::: a b ../other/c a
cat handled
""");

    assertThat(out).as(errors).containsExactly("1", "2", "1 c", "2 c");
  }

  @ParameterizedTest
  @EnumSource
  void runningOutOfMemoryDoublesIt(Site site) throws IOException {
    List<String> out =
        sh(
            site,
"""
run --item-memory 60M -- 'set -o pipefail; dd if=/dev/zero bs={} count=1 | { sleep 4; cat >/dev/null; } && echo $GLEANER_MEMORY_MB' ::: 80M
""");

    assertThat(out).as(errors).containsExactly("120");
  }

  @ParameterizedTest
  @EnumSource
  void aWarningAndATimeoutReachTheContainer(Site site) throws IOException {
    List<String> out =
        sh(
            site,
"""
begin --item-timeout 12s --warn-signal USR1@3s --max-attempts 2
verdict
cat warnings
""");

    assertThat(out)
        .as(errors)
        .containsExactly("exit 3, attempts 2, left 0, no overlap", "warned", "warned");
  }

  @ParameterizedTest
  @EnumSource(names = {"DOCKER", "PODMAN", "APPTAINER"})
  void aStopWhileTheEngineStartsLeavesNothing(Site site) throws IOException {
    List<String> out =
        sh(
            site,
"""
[[ $engine == apptainer ]] || options+=("--container-arg=--label=folder=$PWD")
run --item-timeout 5ms --max-attempts 2 -- touch ::: ran || echo "exit $?"
[[ $engine == apptainer ]] || $engine ps -aq --filter "label=folder=$PWD"
ls
""");

    assertThat(out).as(errors).containsExactly("exit 3", "err");
  }

  @ParameterizedTest
  @EnumSource
  void cancellingRemovesTheContainer(Site site) throws IOException {
    List<String> out =
        sh(
            site,
"""
begin
gleaner cancel stubborn >&2
verdict
""");

    assertThat(out).as(errors).containsExactly("exit 3, attempts 1, left 0, no overlap");
  }

  @ParameterizedTest
  @EnumSource
  void aCommandThatExitsWith0WhenItIsStoppedIsNotDone(Site site) throws IOException {
    List<String> out =
        sh(
            site,
"""
rows='trap "echo some rows; exit 0" TERM; touch began; until [ -e end ]; do sleep 0.2; done; echo all rows'
gleaner run "${options[@]}" --job rows --drain 0s --grace 20s -- sh -c "$rows" {} ::: item &
await '[ -e began ]'
kill -INT $!
wait $! || echo "exit $?"
touch end
run --job rows -- sh -c "$rows" {} ::: item
""");

    assertThat(out).as(errors).containsExactly("exit 130", "all rows");
  }

  @ParameterizedTest
  @EnumSource
  void ctrlCRemovesTheContainerAndNoArgumentHasASecret(Site site) throws IOException {
    List<String> out =
        sh(
            site,
"""
export SECRET=secret-$RANDOM$RANDOM
begin --drain 0s --env SECRET
[[ $(ps -eww -o args) != *$SECRET* ]]
kill -INT -- -$pid
verdict
""");

    assertThat(out).as(errors).containsExactly("exit 130, attempts 1, left 0, no overlap");
  }

  @ParameterizedTest
  @EnumSource
  void killingTheClientTheWorkerOrTheRunRemovesTheContainer(Site site) throws IOException {
    List<String> out =
        sh(
            site,
"""
begin -p 1 -c 1 --max-attempts 5
kill -9 "$(pgrep -n -P "$(first_worker)")"
await '(($(attempts) == 2))'
kill -9 "$(first_worker)"
await '(($(attempts) == 3))'
sed -i 1,2d workers
kill -9 $pid "$(first_worker)"
await '[[ -z $(containers) ]]'
verdict
""");

    assertThat(out).as(errors).containsExactly("exit 137, attempts 3, left 0, no overlap");
  }

  @ParameterizedTest
  @EnumSource
  void aFrozenWorkersContainerStandsStillBeforeItsLeaseIsLost(Site site) throws IOException {
    List<String> out =
        sh(
            site,
"""
begin -p 2 -c 1
frozen=$(first_worker)
kill -STOP $frozen
(await '(($(attempts) == 2))') || true
kill -CONT $frozen
await '[[ -z $(find "/tmp/gleaner-$(head -1 workers)" -name started) ]]'
touch end
verdict
""");

    assertThat(out).as(errors).containsExactly("exit 0, attempts 2, left 0, no overlap");
  }

  @ParameterizedTest
  @EnumSource
  void aPausedContainerContinues(Site site) throws IOException {
    List<String> out =
        sh(
            site,
"""
begin
kill -STOP $pid
(await '[[ -z $(find ticks -newermt "5 seconds ago") ]]') || echo "not paused"
kill -CONT $pid
touch end
verdict
""");

    assertThat(out).as(errors).containsExactly("exit 0, attempts 1, left 0, no overlap");
  }

  @ParameterizedTest
  @EnumSource(names = {"DOCKER", "PODMAN", "APPTAINER"})
  void aMissingImageOrProgramEndsTheRunBeforeAnyAttempt(Site site) throws IOException {
    List<String> out =
        sh(
            site,
"""
run -- samtools ::: 1 || echo "exit $?"
run -- ./typo ::: 1 || echo "exit $?"
printf '#!/bin/bash -e\\necho' >job && chmod +x job
run -- ./job ::: 1 || echo "exit $?"
printf '#!/bin/sh\\r\\necho' >job
run -- ./job ::: 1 || echo "exit $?"
options[1]=127.0.0.1:35000/absent
run -- echo ::: 1 || echo "exit $?"
""");

    assertThat(out).as(errors).hasSize(5).containsOnly("exit 2");
    assertThat(errors)
        .contains(
            "there is no command samtools in the image",
            "the command ./typo does not exist",
            "the script ./job needs /bin/bash, which is not in the image",
            "the script ./job has Windows line endings",
            "manifest unknown");
  }

  @ParameterizedTest
  @EnumSource(names = {"DOCKER", "PODMAN", "APPTAINER"})
  void eightItemsCauseOnePullAndAMovedTagIsNoticed(Site site) throws IOException {
    String name = UUID.randomUUID().toString();
    String start = "options[1]=%s; export XDG_CACHE_HOME=$PWD/cache; ".formatted(push(name, "old"));
    String run = "run --job tag --refresh -p 2 -c 4 -- 'echo $VERSION; : {}' ::: {1..8}";

    assertThat(sh(site, start + run + FORGET_IMAGE)).as(errors).hasSize(8).containsOnly("old");
    assertThat(errors).containsOnlyOnce(": pulling ");
    assertThat(Files.readAllLines(RIG.resolve("registry.log")))
        .filteredOn(line -> line.contains("GET /v2/" + name + "/blobs/"))
        .extracting(line -> line.replaceAll(".*/blobs/| .*", ""))
        .isNotEmpty()
        .doesNotHaveDuplicates();

    String image = push(name, "new");
    String update =
        site == Site.APPTAINER
            ? "rm -r cache; run -- true ::: 1"
            : "$engine pull %1$s >&2; trap '$engine rmi %1$s >&2' EXIT".formatted(image);
    assertThat(sh(site, start + update + "; " + run + " || echo exit $?"))
        .as(errors)
        .containsExactly("exit 2");
    assertThat(errors).contains("the image " + image + " has changed");
  }

  @Test
  void filesInTheHomeFolderAreKeptOrFailTheItem() throws IOException {
    List<String> out =
        sh(
            Site.DOCKER,
"""
echo 'cd && touch result' >job.sh
run --max-attempts 1 -- sh job.sh ::: 1 || echo "exit $?"
run $(grep -m 1 -o -e '--env HOME' err) -- sh job.sh ::: 1 && rm ~/result
run -- 'echo kept >~/{}' ::: result
echo 'echo too >>~/result' >job.sh
run -- sh job.sh ::: 1
cat ~/result
""");

    assertThat(out).as(errors).containsExactly("exit 3", "kept", "too");
    assertThat(errors).contains("--env HOME");
  }

  @ParameterizedTest
  @EnumSource(names = {"DOCKER", "PODMAN", "APPTAINER"})
  void whatAScriptWritesIsKeptOrFailsTheItem(Site site) throws IOException {
    List<String> out =
        sh(
            site,
"""
mkdir ../results
echo "mkdir -p ${PWD%/*}/results/new && echo kept >${PWD%/*}/results/new/\\$1" >job.sh
run -- sh job.sh ::: 1
cat ../results/new/1
# Only root may create a folder at the top of the image.
[[ $engine == apptainer ]] || options+=(--container-arg=--user=0:0)
[[ $engine != podman ]] || options+=(--container-arg=--userns=host)
run --max-attempts 1 -- 'mkdir /results-$GLEANER_INDEX; : {}; test -d /results-*' ::: 1 || echo "exit $?"
""");

    assertThat(out).as(errors).containsExactly("kept", "exit 3");
    assertThat(errors).contains("Read-only file system");
  }

  @ParameterizedTest
  @EnumSource(names = {"DOCKER", "PODMAN", "APPTAINER"})
  void computedPathsInVarTmpAndInAProjectInTmpAreKept(Site site) throws IOException {
    List<String> out =
        sh(
            site,
"""
project=$(mktemp -d -p /tmp) data=$(mktemp -d -p /var/tmp)
mkdir "$project/work" && cd "$project/work"
printf '%s/results\\n' "$project" "$data" >places
run -- 'while read -r it; do mkdir -p "$it" && echo {} >"$it"/file; done <places' ::: kept
cat "$project/results/file" "$data/results/file"
rm -r "$project" "$data"
""");

    assertThat(out).as(errors).containsExactly("kept", "kept");
  }

  @ParameterizedTest
  @EnumSource(names = {"DOCKER", "PODMAN", "APPTAINER"})
  void sharedMemoryIsTheHostsIfItIsNamedAndOtherwiseItsFilesAreReported(Site site)
      throws IOException {
    List<String> out =
        sh(
            site,
"""
shm=$(mktemp -d -p /dev/shm)
run -- "echo {} >$shm/file; echo {} >/tmp/tmp.1; touch \\$(printf /%s tmp)/scratch" ::: kept
cat "$shm/file"
rm -r "$shm"
grep -c 'brought back' err || true
run -- 'cd $(printf /%s dev shm) && touch -t 200001010000 result-{} sem.mp-{}' ::: 1 2
""");

    assertThat(out).as(errors).containsExactly("kept", "0");
    assertThat(errors)
        .containsOnlyOnce("has left /dev/shm/result-")
        .contains("--container-arg", "2 files in a container's private folder were not brought");
  }

  @Test
  void aStreamHandlersFilesInItsHomeAndInAVolumeAreNamedWhileItRuns() throws IOException {
    List<String> out =
        sh(
            Site.DOCKER,
"""
options[1]=$(printf '%s\\n' 'FROM busybox' 'RUN mkdir -m 777 /data && touch -t 200001010000 /data/own' 'VOLUME /data' | docker build -q -)
cat >job <<'END'
#!/bin/sh
while read -r line; do
  n=$((n + 1))
  [ $n = 1 ] || until [ -e go ]; do sleep 0.1; done
  (cd && touch model-$n .hidden) && touch "$(printf /%s data)/table-$n"
  echo "{\\"index\\": $((n - 1)), \\"ok\\": true}"
done
END
chmod +x job
run -p 1 --handler stream -- ./job ::: 1 2 &
await 'grep -q "has left ~/model-1" err && grep -q "has left /data/table-1" err'
touch go
wait $!
docker rmi "${options[1]}" >&2
""");

    assertThat(out).as(errors).isEmpty();
    assertThat(errors)
        .contains(
            "--env HOME",
            "2 files in a container's private home folder",
            "2 files in a container's private folder");
  }

  @ParameterizedTest
  @EnumSource(names = {"DOCKER", "PODMAN", "APPTAINER"})
  void temporaryFilesDoNotCollideAndAreRemoved(Site site) throws IOException {
    List<String> out =
        sh(
            site,
"""
cat >job <<'END'
#!/bin/sh
echo "$1" >shared.$$ && echo "$1" >/tmp/private.$$ && echo "$GLEANER_WORKER" >worker
touch "ready-$1"
until [ -e ready-1 ] && [ -e ready-2 ] && [ -e ready-3 ]; do sleep 0.1; done
cat shared.$$ /tmp/private.$$
END
chmod +x job
run -p 3 --keep-order -- ./job ::: 1 2 3
await '[[ ! -e /tmp/gleaner-$(<worker) ]]'
find /tmp -maxdepth 1 -name 'private.*'
""");

    assertThat(out).as(errors).containsExactly("1", "1", "2", "2", "3", "3");
  }

  @ParameterizedTest
  @EnumSource(names = {"DOCKER", "PODMAN", "APPTAINER"})
  void linksAreFollowedAndTemporaryFilesGoToTmpdir(Site site) throws IOException {
    List<String> out =
        sh(
            site,
"""
mkdir ../disk ../far ../sample ../scratch
echo linked >../disk/file && ln -s ../disk data
echo further >../far/file && ln -s ../far ../sample/raw
cat >job <<'END'
folder=data
cat $folder/file "$1"/raw/file
touch "${TMPDIR:?}/mine" && basename "$(mktemp)" >ready
until [ -e seen ]; do sleep 0.1; done
END
TMPDIR=${PWD%/*}/scratch run -- sh job ::: ../sample &
await '[[ -s ready ]]'
found=$(find ../scratch/gleaner-* -name mine -o -name start -o -name "$(<ready)" | wc -l)
touch seen
wait $!
echo $found
await '[[ -z $(find ../scratch -name "gleaner-*") ]]'
""");

    assertThat(out).as(errors).containsExactly("linked", "further", "3");
  }

  @Test
  void aProcessWithAnotherTmpdirCanRemoveAWorkersContainers() throws IOException {
    List<String> out =
        sh(
            Site.DOCKER,
"""
mkdir ../scratch
TMPDIR=${PWD%/*}/scratch begin --max-attempts 1
fixed=/tmp/gleaner-$(head -1 workers)
sh "$fixed/containers/control" REMOVE
verdict
await '[[ ! -e $fixed ]]'
""");

    assertThat(out).as(errors).containsExactly("exit 3, attempts 1, left 0, no overlap");
  }

  @ParameterizedTest
  @EnumSource(names = {"DOCKER", "PODMAN", "APPTAINER"})
  void theImagesHomeIsRead(Site site) throws IOException {
    List<String> out =
        sh(
            site,
"""
printf '%s\\n' 'FROM busybox' 'ENV HOME=/app' 'RUN mkdir -p ~/.cache ~/models && echo weights >~/.cache/model' |
  docker build -q -t "home-$$" - >&2
docker save "home-$$" >../image.tar
options[1]=home-$$
case $engine in
  podman) options[1]=$(podman load -q -i ../image.tar | sed 's/.*: //') ;;
  apptainer) options[1]=../image.sif && apptainer -s build --disable-cache ../image.sif docker-archive:../image.tar ;;
esac
echo 'cd && cat .cache/model && touch .cache/lock && test -d models' >job.sh
run -- sh job.sh ::: 1
grep -c HOME err || true
run --max-attempts 2 -- 'cat ~/.cache/{}' ::: model || echo "exit $?"
docker rmi "home-$$" >&2
""");

    assertThat(out).as(errors).containsExactly("weights", "0", "exit 3");
    assertThat(errors).containsOnlyOnce("HOME is not the image's home folder /app");
  }

  private static String push(String name, String version) {
    return Command.output(List.of(Rigs.ENGINES, "push", name, version)).strip();
  }

  private static String newFolder() {
    return Command.output(List.of(Rigs.ENGINES, "user", "mktemp", "-d", "-p", WORK)).strip();
  }

  /** Runs a script after functions.sh. Returns its output, and keeps its standard error. */
  private List<String> sh(Site site, String script) throws IOException {
    Path file = Path.of(folder, "script");
    try (InputStream functions = ContainerContractE2E.class.getResourceAsStream("functions.sh")) {
      Files.writeString(
          file,
          "mkdir -p %1$s/work; cd %1$s/work; PATH=%2$s/bin:$PATH engine=%3$s image=%4$s\n%5$s%6$s"
              .formatted(
                  folder,
                  program,
                  site.engine,
                  site == Site.APPTAINER ? RIG.resolve("busybox.sif") : "busybox",
                  new String(
                      Objects.requireNonNull(functions).readAllBytes(), StandardCharsets.UTF_8),
                  script));
    }
    List<String> command =
        new ArrayList<>(List.of("setsid", "--wait", "env", "--default-signal=INT"));
    if (site == Site.HIDDEN_DOCKER) {
      command.addAll(List.of("unshare", "--pid", "--fork", "--mount-proc"));
    }
    command.addAll(
        List.of(Rigs.ENGINES, "user", "bash", "-c", "bash $0 || echo failed", file.toString()));
    String output = Command.output(command);
    errors = Files.readString(Path.of(folder, "work/err"), StandardCharsets.ISO_8859_1);
    return output.lines().toList();
  }
}
