package io.gleaner.coordinator.backend.shipment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.backend.bundle.JavaRuntime;
import io.gleaner.disk.OwnPath;
import io.gleaner.software.Software;
import io.gleaner.software.SoftwareFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
    write(PACKAGES + "mine-1.0.dist-info/direct_url.json", "{\"dir_info\": {\"editable\": true}}");
    Shipment conda =
        new CondaShipment(
            files(),
            OwnPath.ifAbsent(folder.resolve("packed")).orElseThrow(),
            Map.of(),
            notice -> {});

    assertThat(PackageRecords.editable(files())).containsExactly("mine");
    assertThatThrownBy(() -> conda.requireFit(new HostPlatform(JavaRuntime.platform(), "musl")))
        .hasMessageContaining("not musl");
    assertThatThrownBy(() -> conda.pack("copy", "python3")).hasMessageContaining("conda install");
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
