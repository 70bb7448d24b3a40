package io.gleaner.faults.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.servers.Promised;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests how {@code --software} reaches real SSH hosts. It needs conda-pack and uv on the PATH. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("software")
@ExtendWith(ExclusiveHosts.class)
class SoftwareE2E {
  private static final Path RECIPE = Path.of("../../docs/examples/software").toAbsolutePath();
  private static final String CACHE = "/home/tester/.cache/gleaner/prepared";

  @TempDir Path folder;
  private TestHosts hosts;
  private Workspace here;

  @BeforeAll
  static void requireTools() {
    Promised.orSkip("software");
  }

  @BeforeEach
  void start() {
    hosts = TestHosts.start(2, folder);
    here = hosts.here;
  }

  @AfterEach
  void close() {
    hosts.close();
  }

  @Test
  void aCondaEnvironmentIsSentOnceAndWorksWithOrWithoutAPythonOnTheHost() {
    here.write(
        "env/conda-meta/tool.json",
        "{\"name\": \"tool\", \"version\": \"1\", \"url\": \"\", \"link\": null, \"files\": [\"bin/tool\"]}");
    here.write(
        "env/bin/tool",
        "#!/bin/sh\necho $HOOK $(cat %s/env/share/data) $(ls $CONDA_PREFIX/etc)".formatted(folder));
    here.write("env/conda-meta/history", "");
    here.write("env/share/data", "relocated");
    here.write("env/etc/conda/activate.d/tool.sh", "export HOOK=activated");
    here.write("env/etc/pip.conf", "password");
    String run = "--ssh host2 --software env -- env/bin/tool ::: 1";

    here.run(0, run);
    assertThat(here.lines("out")).containsExactly("activated relocated conda");

    here.run(0, run);
    assertThat(here.text("err")).doesNotContain("packing", "copying");

    here.run(0, "--setup 'ln -s /bin/false python3; PATH=$HOME:$PATH' " + run);
    assertThat(here.text("err")).contains("packing");
    assertThat(here.lines("out")).containsExactly("activated relocated conda");
  }

  @Test
  void aCopyThatWasMadeWithoutThePackageCacheIsReplacedOnceAndNeverPreferred() {
    here.write(
        "env/conda-meta/tool.json",
        "{\"name\": \"tool\", \"version\": \"1\", \"url\": \"\", \"link\": {\"source\": \"%s/pkgs\"}, \"files\": []}"
            .formatted(folder));
    here.write("env/conda-meta/history", "");
    String run = "--ssh host2 --software env -- true ::: 1";

    here.run(0, run);
    assertThat(here.text("err")).contains("conda-pack warns", "may keep their old paths");

    here.write("pkgs/info/paths.json", "{\"paths\": []}");
    here.run(0, run);
    assertThat(here.text("err")).contains("packing").doesNotContain("package cache");

    here.sh("rm -r pkgs");
    here.run(0, run);
    assertThat(here.text("err")).doesNotContain("packing", "package cache");
  }

  @Test
  void anEditablePackageIsFoundWhereverItsSourceIsSent() {
    here.write("src/study/__init__.py", "print('found')");
    here.sh(
        """
        uv venv -p /usr/bin/python3 env && cd env/lib/python*/site-packages && mkdir study-1.dist-info &&
        echo "$OLDPWD/src" >study.pth &&
        printf '{"url": "file://%s", "dir_info": {"editable": true}}' "$OLDPWD" >study-1.dist-info/direct_url.json
        """);

    for (String sent : List.of("src", folder + "/src/study")) {
      here.run(
          0,
          "--ssh host2 --software env --send %s -- 'cd /; python -c \"import {}\"' ::: study"
              .formatted(sent));

      assertThat(here.lines("out")).containsExactly("found");
      assertThat(here.text("err")).doesNotContain("editable");
    }
  }

  @Test
  void aVirtualEnvironmentWorksOnConfiguredServers() throws IOException {
    hosts.expose(Objects.requireNonNull(System.getenv("GLEANER_TEST_BROKER")), "broker");
    hosts.expose(Objects.requireNonNull(System.getenv("GLEANER_TEST_LEDGER")), "ledger");
    writeWheel();
    here.sh(
        "uv venv -p /usr/bin/python3 'my env' && uv pip install --offline -n -p './my env' *.whl");

    here.run(
        0,
        "--broker-file broker --ledger-file ledger --ssh host2 --software 'my env' -- greet ::: 1");

    assertThat(here.text("out")).startsWith("hello from " + CACHE);
  }

  @Test
  void theManualsRecipeInstallsPackagesWithUv() {
    writeWheel();
    here.sh(
        "cp -r '%s' sw; mkdir sw/bin sw/wheels; cp \"$(command -v uv)\" sw/bin; mv *.whl sw/wheels"
            .formatted(RECIPE));
    here.write("sw/requirements.txt", "--no-index\n--find-links wheels\ngreet==1\n");

    here.run(0, "--ssh host2 --software sw --env UV_OFFLINE=1 --python greet:place ::: 1");

    assertThat(here.text("out")).contains(CACHE + "/built-");
  }

  @Test
  void aCutDuringTheUploadDoesNoHarm() {
    here.run(2, "--ssh host2 -- tool ::: 1");
    assertThat(here.text("err")).contains("no command tool", "--software");
    here.write("sw/bin/tool", "#!/bin/sh\necho $GLEANER_ATTEMPT $(cksum <$GLEANER_SOFTWARE/data)");
    String sum = here.sh("head -c 20000000 /dev/urandom | tee sw/data | cksum");
    hosts.control("slow host2 0 200000");

    Process run = here.begin("--ssh host2 --software sw -- tool ::: 1");
    here.await(() ->
        !hosts.asRoot("host2", "ls %s/*/files/data 2>/dev/null; true".formatted(CACHE)).isEmpty());
    hosts.control("cut host2");
    here.await(() -> here.text("err").contains("copying the software failed"));
    hosts.control("slow host2 0 0");
    hosts.control("heal host2");
    here.awaitExit(run, 0);

    assertThat(here.lines("out")).containsExactly("1 " + sum);
    assertThat(hosts.asRoot("host2", "ls " + CACHE).lines()).as("one link and one copy").hasSize(2);
  }

  @Test
  void aHostThatIsStillWaitingForTheSoftwareIsNamedAtTheEnd() {
    here.write("env/conda-meta/history", "");
    here.write(
        "env/bin/conda-pack",
        "#!/bin/sh\ntouch '%s/packing'; exec tail -f /dev/null".formatted(folder));

    here.run(
        0, "--ssh host2,: --software env -- 'until [ -e {} ]; do sleep 0.2; done' ::: packing");

    assertThat(here.text("err")).contains("host2 had not finished preparing");
  }

  @Test
  void nothingIsSentToAHostWithoutRoom() {
    here.sh("mkdir sw; truncate -s 8T sw/data");

    here.run(2, "--ssh host2 --software sw -- true ::: 1");

    assertThat(here.text("err")).contains("are free", "--remote-dir").doesNotContain("copying the");
  }

  private void writeWheel() {
    here.write(
        "greet.py",
        "import sys\ndef place(item): return sys.prefix\ndef main(): print('hello from', sys.prefix)\n");
    Map.of(
            "METADATA", "Metadata-Version: 2.1\nName: greet\nVersion: 1\n",
            "WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n",
            "entry_points.txt", "[console_scripts]\ngreet = greet:main\n",
            "RECORD", "")
        .forEach((name, content) -> here.write("greet-1.dist-info/" + name, content));
    here.sh(
        "python3 -m zipfile -c greet-1-py3-none-any.whl greet.py greet-1.dist-info && rm greet.py");
  }
}
