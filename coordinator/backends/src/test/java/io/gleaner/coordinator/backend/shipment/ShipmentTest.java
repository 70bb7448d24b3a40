package io.gleaner.coordinator.backend.shipment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.gleaner.coordinator.backend.bundle.JavaRuntime;
import io.gleaner.disk.OwnPath;
import io.gleaner.failure.Notices;
import io.gleaner.jvm.StandInProgram;
import io.gleaner.platform.ShortProgram;
import io.gleaner.process.Executables;
import io.gleaner.software.Software;
import io.gleaner.software.SoftwareFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShipmentTest {
  private static final String PACKAGES = "sw/lib/python3.9/site-packages/";

  @TempDir Path folder;

  @Test
  void aFolderArrivesWithItsLinksAndWithoutCredentials() throws Exception {
    String deep = "d".repeat(120) + "/tool";
    Files.createSymbolicLink(folder.resolve("sw/inner"), write("sw/" + deep, "inside"));
    Files.createSymbolicLink(folder.resolve("sw/outer"), write("elsewhere", "outside"));
    write("sw/.netrc", "password");
    write("sw/etc/pip.conf", "password");
    Path copy = Files.createDirectory(folder.resolve("copy"));

    Process tar = new ProcessBuilder("tar", "-xzf", "-").directory(copy.toFile()).start();
    new FolderShipment(files()).pack("", "").writeTo(tar.getOutputStream());

    assertThat(tar.waitFor()).isZero();
    assertThat(copy.resolve("inner").toRealPath()).isEqualTo(copy.resolve(deep).toRealPath());
    assertThat(copy.resolve("outer").toRealPath()).startsWith(copy).hasContent("outside");
    assertThat(copy.resolve("etc")).isEmptyDirectory();
    assertThat(copy.resolve(".netrc")).doesNotExist();
  }

  @Test
  void usingAnEnvironmentIsNoChangeButEditingItIs() throws IOException {
    write("sw/pyvenv.cfg", "version = 3.9.1");
    write(PACKAGES + "lib/a.py", "1");
    SoftwareFiles before = files();

    write(PACKAGES + "lib/__pycache__/a.pyc", "");
    write(PACKAGES + "gleaner/_release/bin/gleaner", "");
    assertThat(files().digest()).isEqualTo(before.digest());

    write(PACKAGES + "lib/a.py", "22");
    assertThatThrownBy(new FolderShipment(before)::requireUnchanged)
        .hasMessageContaining("changed");
  }

  @Test
  void aVirtualEnvironmentNeedsItsPlatformOnlyForCompiledWheels() throws IOException {
    HostPlatform other = HostPlatform.parse("FreeBSD riscv64");
    write("sw/pyvenv.cfg", "version_info = 3.9");
    write(PACKAGES + "a-1.dist-info/WHEEL", "Tag: py3-none-any\n");
    new VirtualEnvironmentShipment(files()).requireFit(other);

    write(PACKAGES + "b-1.dist-info/WHEEL", "Tag: cp39-cp39-manylinux_2_28_x86_64\n");
    Shipment compiled = new VirtualEnvironmentShipment(files());

    assertThatThrownBy(() -> compiled.requireFit(other))
        .hasMessageContaining("not FreeBSD-riscv64");
    assertThatThrownBy(
            () -> compiled.requireFit(new HostPlatform(JavaRuntime.platform(), "glibc 2.17")))
        .hasMessageContaining("needs glibc 2.28");
    assertThatThrownBy(() -> compiled.pack("copy", ""))
        .hasMessageContainingAll("Python 3.9", "conda", "uv");
  }

  @Test
  void aCondaEnvironmentNamesWhatItLacks() throws IOException {
    write("sw/conda-meta/a.json", "{\"depends\": [\"__glibc >=2.17,<3.0.a0\"]}");
    CondaShipment conda =
        new CondaShipment(
            files(),
            OwnPath.ifAbsent(folder.resolve("packed")).orElseThrow(),
            Map.of(),
            Notices.NONE);

    assertThat(conda.notice().orElseThrow()).contains("conda install");
    assertThatThrownBy(() -> conda.requireFit(new HostPlatform(JavaRuntime.platform(), "musl")))
        .hasMessageContaining("not musl");
    assertThatThrownBy(() -> conda.pack("copy", "python3"))
        .hasMessageContaining("conda-pack")
        .hasMessageNotContaining("conda install");
  }

  @Test
  void aCondaCopyIsFlawedUntilThePackageCacheIsBackAndItsWarningIsPassedOn() throws IOException {
    write("sw/conda-meta/a-1.json", "{\"link\": {\"source\": \"%s/pkgs/a\"}}".formatted(folder));
    StandInProgram.makeExecutable(
        write("sw/bin/conda-pack", "#!/bin/sh\nprintf 'No cache.\\n\\n- a\\n' >&2"));
    List<String> notices = new ArrayList<>();
    OwnPath scratch = OwnPath.ifAbsent(folder.resolve("packed")).orElseThrow();
    CondaShipment flawed = new CondaShipment(files(), scratch, Map.of(), Notices.to(notices::add));
    flawed.pack("copy", "python3");
    write("pkgs/a/info", "");
    Shipment sound = new CondaShipment(files(), scratch, Map.of(), Notices.to(notices::add));

    assertThat(flawed.notice()).isEmpty();
    assertThat(flawed.offer().flaw()).contains("package cache lacks a-1.");
    assertThat(notices).contains("conda-pack warns: No cache. - a");
    assertThat(sound.offer().flaw()).isEmpty();
  }

  @Test
  void aCopyHasLib64AndTheEnvironmentsThatUvAdds() throws Exception {
    assumeTrue(Executables.exists("python3", System.getenv()));
    String version = sh(folder, "python3 -c 'import sys; print(*sys.version_info[:2], sep=\".\")'");
    String site = "/python" + version + "/site-packages";
    write(
        "sw/pyvenv.cfg",
        "version = %s\nextends-environment = %s/.venv\n".formatted(version, folder));
    write(
        "sw/lib" + site + "/_uv_ephemeral_overlay.pth",
        "import site; site.addsitedir(__import__(\"os\").fsdecode(b\"%s/w\\x69th/lib%s\"))"
            .formatted(folder, site));
    write("with/pyvenv.cfg", "");
    write("with/lib" + site + "/first.py", "X = 'with'");
    write(".venv/pyvenv.cfg", "");
    write(".venv/lib" + site + "/first.py", "X = 'hidden'");
    write(".venv/lib64" + site + "/second.py", "X = 'project'");
    write(".venv/bin/tool", "#!/old/bin/python\nimport first, second\nprint(first.X, second.X)")
        .toFile()
        .setExecutable(true);
    String before = files().digest();
    write("sw/bin/activate_this.py", "made anew");

    assertThat(files().digest()).isEqualTo(before);
    assertThat(sh(installCopy("copy"), "PATH=$PWD/bin:$PATH; tool")).isEqualTo("with project");

    write("sw/lib" + site + "/own.py", "");
    write("sw/lib64" + site + "/compiled.py", "");
    assertThat(sh(installCopy("other"), "bin/python -c 'import own, compiled, second; print(1)'"))
        .isEqualTo("1");
  }

  @Test
  void theSourceOfAnEditablePackageIsNamedUntilItIsSentAndThenSearched() throws IOException {
    write("src/study/__init__.py", "");
    write("flat/__init__.py", "");
    write(PACKAGES + "study.pth", folder + "/src\n");
    write(
        PACKAGES + "study-1.dist-info/direct_url.json",
        "{\"url\": \"%s\", \"dir_info\": {\"editable\": true}}".formatted(folder.toUri()));
    assertThat(editable("data").notice().orElseThrow()).contains("(study)", "add --send src,");
    assertThat(editable("src").notice()).isEmpty();
    assertThat(editable("src").searchPath()).containsExactly("src/");
    assertThat(editable("src/study").searchPath()).containsExactly("src/study/..");

    write(PACKAGES + "study.pth", "import __editable___study_finder");
    write(
        PACKAGES + "__editable___study_finder.py",
        "MAPPING = {'flat': '%s/flat'}".formatted(folder));
    assertThat(editable("src").notice().orElseThrow()).contains("add --send flat,");
    assertThat(editable("flat").searchPath()).containsExactly("flat/..");
  }

  private EditablePackages editable(String sent) {
    return new EditablePackages(files(), List.of(sent), folder);
  }

  /** Does what a host does with a virtual environment. */
  private Path installCopy(String name) throws IOException {
    Shipment shipment = new VirtualEnvironmentShipment(files());
    shipment.pack("", "python3").writeTo(Files.newOutputStream(folder.resolve("sent.tgz")));
    Path copy = Files.createDirectory(folder.resolve(name));
    assertThat(sh(copy, "tar -xzf ../sent.tgz; set -- python3\n" + shipment.offer().finish()))
        .isEmpty();
    return copy;
  }

  private static String sh(Path where, String script) {
    ProcessBuilder shell = new ProcessBuilder("/bin/sh", "-c", script).directory(where.toFile());
    return ShortProgram.of(shell.redirectErrorStream(true), Duration.ofMinutes(1))
        .run()
        .output()
        .text()
        .strip();
  }

  private SoftwareFiles files() {
    return SoftwareFiles.of(Software.at(folder.resolve("sw").toString()));
  }

  private Path write(String name, String content) throws IOException {
    Path file = folder.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, content);
  }
}
