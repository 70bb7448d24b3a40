package io.gleaner.deployment;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gleaner.jvm.StandInProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The scripts that deploy: what is no argument of theirs is told, and makes nothing. */
@Isolated("starts a file that it has just written: a fork in between would keep that busy")
class ScriptsTest {
  private static final String INSTALLER = "packaging/distribution/install";

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "compose/make-secrets",
        "k8s-manifests/new-secrets",
        "k8s-manifests/fetch",
        "k8s-manifests/run-job",
        "k8s-manifests/run-in-cluster",
        "packaging/images/build"
      })
  void helpIsPrintedAndNothingIsMade(String script) throws Exception {
    for (String word : List.of("--help", "-h")) {
      Ended ended = run(script, word);
      assertThat(ended.code()).isZero();
      assertThat(ended.out()).contains("\n  " + script + " ").doesNotContain("#", "set -");
      assertThat(ended.err()).isEmpty();
    }
    assertThat(made()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"compose/make-secrets", "k8s-manifests/new-secrets", "packaging/images/build"})
  void anUnknownOptionIsToldInASentence(String script) throws Exception {
    Ended ended = run(script, "--no-such-option");
    assertThat(ended.code()).isEqualTo(2);
    assertThat(ended.out()).isEmpty();
    assertThat(ended.err().lines()).hasSize(1);
    assertThat(ended.err()).contains(": '--no-such-option' is unknown; --help shows what is not.");
    assertThat(made()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"compose/make-secrets", "k8s-manifests/new-secrets"})
  void aSecondArgumentIsTold(String script) throws Exception {
    Ended ended = run(script, "one", "two");
    assertThat(ended.code()).isEqualTo(2);
    assertThat(ended.out()).isEmpty();
    assertThat(ended.err()).containsPattern("one (folder|namespace at most), not 2");
    assertThat(made()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "., give an overlay and a folder",
    "--redo . fetched, is not an option",
    "--redo-all --new-command . fetched, leave one out",
    "missing fetched, the folder that has the Job's kustomization.yaml",
    ". /dev/null, Give a folder for the results",
    "--redo-all . ./, Give the results a folder of their own",
    ". fetched, cannot render the overlay"
  })
  void runJobExplainsWrongArgumentsBeforeItUsesACluster(String words, String message)
      throws Exception {
    Ended ended = run("k8s-manifests/run-job", words.split(" ", -1));
    assertThat(ended.code()).isEqualTo(2);
    assertThat(ended.err()).contains(message);
    assertThat(made()).isEmpty();
  }

  @Test
  void aClusterHasTheUsersOfCompose() throws Exception {
    Ended ended = run("k8s-manifests/new-secrets", "batch");
    assertThat(ended.code()).as(ended.err()).isZero();
    assertThat(ended.out())
        .contains("namespace: batch,", "@gleaner-rabbitmq:5672/gleaner\n", "@gleaner-redis:6379\n")
        .containsPattern(
            "from-broker: \\|-\n +amqp://gleaner:\\w+@gleaner-rabbitmq:5672/gleaner-messages\n")
        .containsPattern("producer-uri: \\|-\n +amqp://gleaner-producer:\\w+@gleaner-rabbitmq:")
        // With fewer rights Redis skips what it cannot replay from its append-only file.
        .contains("    user default off resetpass ~* &* +@all\n");
  }

  @Test
  void secretsOfAnEarlierReleaseKeepTheirPasswordsAndGetTheProducersLoginOnce() throws Exception {
    plant("s/gleaner/complete", "s/rabbitmq/complete", "s/redis/complete");
    Path uri = folder.resolve("s/gleaner/broker-uri");
    Files.writeString(uri, "amqp://second:old@rabbitmq:5672/gleaner");
    Files.writeString(Path.of(uri + "-tls"), "amqps://second:old@rabbitmq:5671/gleaner?keyfile=/k");
    Path definitions =
        Files.writeString(
            folder.resolve("s/rabbitmq/definitions.json"),
            """
            {
              "vhosts": [{"name": "gleaner"}],
              "users": [
                {"name": "second", "password_hash": "kept"}
              ],
              "permissions": [
                {"user": "second", "vhost": "gleaner"}
              ]
            }
            """);

    assertThat(run("compose/make-secrets", "s").out()).contains("added a login for producers");
    assertThat(run("compose/make-secrets", "s").out()).contains("nothing was changed");

    JsonNode defined = new ObjectMapper().readTree(definitions.toFile());
    assertThat(defined.findValuesAsText("password_hash")).hasSize(2).contains("kept");
    assertThat(defined.path("permissions"))
        .map(entry -> entry.path("user").asText() + " in " + entry.path("vhost").asText())
        .containsExactlyInAnyOrder(
            "second in gleaner",
            "second in gleaner-messages",
            "gleaner-producer in gleaner-messages");
    assertThat(uri).hasContent("amqp://second:old@rabbitmq:5672/gleaner");
    assertThat(uri.resolveSibling("from-broker-uri-tls"))
        .hasContent("amqps://second:old@rabbitmq:5671/gleaner-messages?keyfile=/k");
  }

  /** With a Java that only says how it is called. */
  @Test
  void theProgramIsToldHowItWasCalled() throws Exception {
    Path start = Path.of("../../packaging/distribution/src/main/bin/gleaner").toRealPath();
    Files.createDirectories(folder.resolve("lib"));
    Files.createFile(folder.resolve("lib/gleaner-coordinator-1.jar"));
    Path bin = Files.createDirectories(folder.resolve("bin"));
    Files.copy(start, bin.resolve("gleaner"), StandardCopyOption.COPY_ATTRIBUTES);
    Path java = Files.writeString(bin.resolve("java"), "#!/bin/sh\necho \"$@\"\n");
    StandInProgram.makeExecutable(java);
    Files.writeString(folder.resolve("release"), "JAVA_VERSION=\"25\"\n");
    Files.copy(
        Path.of("../..", "gleaner"), folder.resolve("x"), StandardCopyOption.COPY_ATTRIBUTES);
    String line =
        """
        export JAVA_HOME=$PWD; bin/gleaner; PATH=$PWD/bin:$PATH; gleaner
        # A checkout that is built.
        mkdir -p .mvn .gleaner/dist && touch LICENSE pom.xml && cp -pR bin lib .gleaner/dist
        for m in m common/m worker/m coordinator/m packaging/m; do mkdir -p $m && touch $m/pom.xml; done
        echo dist >.gleaner/current; ./x
        """;
    Process shell = new ProcessBuilder("sh", "-c", line).directory(folder.toFile()).start();
    assertThat(new String(shell.getInputStream().readAllBytes(), UTF_8).lines())
        .extracting(said -> said.replaceAll(".*-Dgleaner.called=(\\S*) .*Main *", "$1"))
        .containsExactly("bin/gleaner", "gleaner", "./x");
  }

  /** Through both scripts, while they build and after, with a Java that only says what it gets. */
  @Test
  void theProgramGetsTheEnvironmentAsItWasWithTheFunctionsThatBashHasExported() throws Exception {
    Path checkout = Path.of("../..", "gleaner");
    Path start = Path.of("../../packaging/distribution/src/main/bin/gleaner");
    Files.copy(checkout, folder.resolve("gleaner"), StandardCopyOption.COPY_ATTRIBUTES);
    Files.copy(start, folder.resolve("start"), StandardCopyOption.COPY_ATTRIBUTES);
    String line =
        """
        mkdir .mvn bin && touch LICENSE pom.xml && echo 'JAVA_VERSION="25"' >release
        for m in m common/m worker/m coordinator/m packaging/m; do mkdir -p $m && touch $m/pom.xml; done
        cat >bin/mvn <<'END'
        #!/bin/sh
        mkdir -p .gleaner/build/gleaner-distribution/gleaner && cd "$PWD/.gleaner/build/gleaner-distribution/gleaner"
        mkdir bin lib && touch lib/gleaner-coordinator-1.jar && cp -p "$OLDPWD/start" bin/gleaner
        END
        printf '#!/bin/bash\\nenv | grep -c =mine$; greet you\\n' >bin/java
        chmod +x bin/*; export JAVA_HOME=$PWD PATH=$PWD/bin:$PATH
        # Every word of the scripts might be a variable of theirs.
        for word in $(grep -ohw '[a-z][a-z_]*' gleaner start | grep -v ^gleaner_); do export "$word=mine"; done
        greet() {
          echo "it's $1" '$x \\n'
        }
        export -f greet
        env | grep -c =mine$; ./gleaner; ./gleaner; .gleaner/dist-*/bin/gleaner
        """;
    Process shell = new ProcessBuilder("bash", "-c", line).directory(folder.toFile()).start();
    List<String> said = new String(shell.getInputStream().readAllBytes(), UTF_8).lines().toList();
    String all = said.get(0);
    String greeting = "it's you $x \\n";
    assertThat(said).containsExactly(all, all, greeting, all, greeting, all, greeting);
    assertThat(all).hasSizeGreaterThan(2);
  }

  /** Once the script is deleted, -ef does not recognize its descriptor, just as on macOS. */
  @Test
  void onlyDescriptorsThatTheProgramInheritsAreListed() throws Exception {
    Files.copy(
        Path.of("../../packaging/distribution/src/main/bin/gleaner"), folder.resolve("start"));
    String line =
        """
        mkdir bin lib && touch lib/gleaner-coordinator-1.jar && echo 'JAVA_VERSION="25"' >release
        printf '#!/bin/sh\\necho "${GLEANER_CALLER_DESCRIPTORS#* }"\\n' >bin/java && chmod +x bin/java
        echo 'rm "$0"; . ./start' >bin/gleaner
        JAVA_HOME=$PWD bash bin/gleaner 7>log
        """;
    Process shell = new ProcessBuilder("sh", "-c", line).directory(folder.toFile()).start();

    assertThat(shell.getInputStream()).hasContent("7\n");
  }

  @Test
  void aReleaseForANewerGlibcIsNotInstalled() throws Exception {
    Files.writeString(
        Files.createDirectory(folder.resolve("release")).resolve("glibc-version"), "2.999\n");
    Process tar =
        new ProcessBuilder("tar", "-czf", "new.tar.gz", "release")
            .directory(folder.toFile())
            .start();
    assertThat(tar.waitFor()).isZero();

    Ended ended = run(INSTALLER, "--prefix", "prefix", "new.tar.gz");

    assertThat(ended.code()).isEqualTo(2);
    assertThat(ended.err()).contains("needs glibc 2.999 or newer, and this machine has ");
    assertThat(folder.resolve("prefix/lib")).isEmptyDirectory();
  }

  @Test
  void theInstallerReplacesAndRemovesOnlyWhatItHasInstalled() throws Exception {
    packRelease();
    List<Path> mine =
        plant(
            "prefix/lib/gleaner.old/notes",
            "prefix/lib/gleaner.new/notes",
            "prefix/lib/.gleaner-install-notes/notes",
            "prefix/share/gleaner.1");
    Path leftByAKill = plant("prefix/lib/.gleaner-install-12345678/.gleaner-stage").get(0);

    for (String spelling : List.of("prefix", "./prefix/")) {
      Ended ended = run(INSTALLER, "--prefix", spelling, "new.tar.gz");
      assertThat(ended.code()).as(ended.err()).isZero();
      assertThat(ended.err()).contains("gleaner.1' is there already, and stays as it is.");
    }
    assertThat(folder.resolve("prefix/bin/gleaner")).isSymbolicLink().isExecutable();
    Path link = folder.resolve("prefix/share/gleaner.bash");
    Files.delete(link);
    Files.createSymbolicLink(link, Path.of("on-another-disk"));
    assertThat(run(INSTALLER, "--prefix", "prefix", "--remove").code()).isZero();

    assertThat(mine).allSatisfy(file -> assertThat(file).hasContent("mine"));
    assertThat(link).isSymbolicLink();
    assertThat(leftByAKill).doesNotExist();
    assertThat(folder.resolve("prefix/bin")).doesNotExist();
    assertThat(folder.resolve("prefix/lib").toFile().list()).hasSize(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"new.tar.gz", "--remove"})
  void theInstallerLeavesAFolderOfItsNameThatIsNoRelease(String action) throws Exception {
    packRelease();
    Path mine = plant("prefix/lib/gleaner/notes").get(0);

    assertThat(run(INSTALLER, "--prefix", "prefix", action).code()).isEqualTo(2);

    assertThat(mine).hasContent("mine");
  }

  @Test
  void onlyGleanersOldFoldersAreRemovedFromAnSshHost() throws Exception {
    String uid = UUID.randomUUID().toString();
    List<Path> mine =
        plant(
            "program-notes/a",
            "java-17/release",
            "classes-2024/list",
            "classes-2024/marks",
            "classes-mine/list",
            "session-1/probe",
            ".gleaner-checkpoints-mine/a");
    List<Path> own =
        plant(
            "program-0123/.count",
            "java-linux-0123/.count",
            "classes-123/archive",
            "session-0123/probe",
            ".gleaner-checkpoints-job-" + uid + "/0/a");
    Files.writeString(folder.resolve("session-0123/probe"), "#!/bin/sh\n");
    Path script =
        Path.of(
            "../../coordinator/backends/src/main/resources/io/gleaner/coordinator/backend/ssh/bootstrap.sh");

    shell(
        "find . -exec touch -t 200001010000 {} +; . '%s'; _base=$PWD; remove_old_files"
            .formatted(script.toRealPath()));

    assertThat(mine).allSatisfy(file -> assertThat(file).hasContent("mine"));
    assertThat(own).allSatisfy(file -> assertThat(file.getParent()).doesNotExist());
  }

  private void packRelease() throws Exception {
    plant(
        "r/install",
        "r/lib/gleaner-coordinator-1.jar",
        "r/share/gleaner.1",
        "r/share/gleaner.bash");
    shell(
        "mkdir r/bin && echo '#!/bin/sh' >r/bin/gleaner && chmod +x r/bin/gleaner && tar -czf new.tar.gz r");
  }

  private void shell(String line) throws Exception {
    assertThat(new ProcessBuilder("sh", "-c", line).directory(folder.toFile()).start().waitFor())
        .isZero();
  }

  private List<Path> plant(String... names) throws IOException {
    List<Path> files = Stream.of(names).map(folder::resolve).toList();
    for (Path file : files) {
      Files.createDirectories(file.getParent());
      Files.writeString(file, "mine");
    }
    return files;
  }

  /** With a Maven that only talks. */
  @Test
  void theFirstBuildTellsHowFarItIsAndLaterStartsAreSilent() throws Exception {
    Files.copy(
        Path.of("../..", "gleaner").toRealPath(),
        folder.resolve("gleaner"),
        StandardCopyOption.COPY_ATTRIBUTES);
    String line =
        """
        mkdir .mvn bin && touch LICENSE pom.xml
        for module in module common/module worker/module coordinator/module packaging/module; do mkdir -p $module && touch $module/pom.xml; done
        cat >bin/mvn <<'END'
        #!/bin/sh
        echo '[INFO] Downloading from central: https://repo.example/a.jar'
        echo '[INFO] Building Gleaner common 0.2.0      [2/12]'
        echo '[INFO] Building jar: /somewhere/common.jar'
        echo '[ERROR] Thing.java:[7,1] error: no such thing'
        test -e whole || exit 1
        mkdir -p .gleaner/build/gleaner-distribution/gleaner/bin
        printf '#!/bin/sh\ntest "$1" = archive-classes || echo "runs $1"\n' >.gleaner/build/gleaner-distribution/gleaner/bin/gleaner
        chmod +x .gleaner/build/gleaner-distribution/gleaner/bin/gleaner
        END
        chmod +x bin/mvn; export PATH=$PWD/bin:$PATH
        ./gleaner one 2>&1; echo "exit $?"; touch whole; ./gleaner two 2>&1; ./gleaner three 2>&1
        """;
    Process shell = new ProcessBuilder("sh", "-c", line).directory(folder.toFile()).start();
    List<String> steps =
        List.of(
            "gleaner: building, because there is no build yet ...",
            "gleaner: building: fetching libraries, 1 files so far",
            "gleaner: building, 2 of 12: Gleaner common");
    List<String> said = new ArrayList<>(steps);
    said.add("[ERROR] Thing.java:[7,1] error: no such thing");
    said.add("gleaner: the build failed; see the errors above.");
    said.add("exit 2");
    said.addAll(steps);
    said.add("gleaner: building: an archive of classes, for quicker starts");
    said.addAll(List.of("runs two", "runs three"));
    assertThat(new String(shell.getInputStream().readAllBytes(), UTF_8).lines())
        .containsExactlyElementsOf(said);
  }

  @Test
  void theWrapperBuildsWhenMavenIsNotInstalled() throws Exception {
    Files.copy(
        Path.of("../..", "gleaner"), folder.resolve("gleaner"), StandardCopyOption.COPY_ATTRIBUTES);
    String line =
        """
        mkdir .mvn bin && touch LICENSE pom.xml
        for m in m common/m worker/m coordinator/m packaging/m; do mkdir -p $m && touch $m/pom.xml; done
        for tool in cat cmp date dirname find ln mkdir mv rm sed sort; do ln -s "$(command -v $tool)" bin; done
        printf '#!/bin/sh\\necho "wrapper called with $1"; exit 1\\n' >mvnw && chmod +x mvnw
        PATH=$PWD/bin ./gleaner --version 2>&1
        """;
    Process shell = new ProcessBuilder("sh", "-c", line).directory(folder.toFile()).start();
    assertThat(new String(shell.getInputStream().readAllBytes(), UTF_8).lines())
        .contains("wrapper called with -B");
  }

  private List<Path> made() throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(file -> !file.endsWith("out") && !file.endsWith("err")).toList();
    }
  }

  private Ended run(String script, String... words) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(Path.of("../..", script).toRealPath().toString());
    command.addAll(List.of(words));
    Path out = folder.resolve("out");
    Path err = folder.resolve("err");
    Process process =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectOutput(out.toFile())
            .redirectError(err.toFile())
            .start();
    int code = process.waitFor();
    return new Ended(code, Files.readString(out, UTF_8), Files.readString(err, UTF_8));
  }

  private record Ended(int code, String out, String err) {}
}
