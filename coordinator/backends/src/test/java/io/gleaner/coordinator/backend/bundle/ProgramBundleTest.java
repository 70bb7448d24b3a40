package io.gleaner.coordinator.backend.bundle;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProgramBundleTest {
  @TempDir Path folder;

  @Test
  void theClassPathFollowsManifestsAndKeepsEqualNamesApart() throws IOException {
    Path app = jar("app.jar", "one/lib.jar two/lib.jar missing.jar");
    jar("one/lib.jar", "../app.jar");
    Path second = jar("two/lib.jar", "");

    ProgramBundle bundle = ProgramBundle.of(List.of(app));

    assertThat(bundle.classPath("/p")).isEqualTo("/p/app.jar:/p/lib.jar:/p/2-lib.jar");
    assertThat(bundle.nameOf(second)).contains("2-lib.jar");
  }

  @Test
  void theHashDependsOnContentAndNotOnPlaceOrTime() throws IOException {
    Path old = write("a/classes/A.class", "one");
    Files.setLastModifiedTime(old, FileTime.fromMillis(0));
    write("b/classes/A.class", "one");
    write("c/classes/A.class", "two");

    assertThat(hash("a/classes")).isEqualTo(hash("b/classes")).isNotEqualTo(hash("c/classes"));
  }

  @Test
  void tarUnpacksLongNamesModesAndTheTargetsOfLinks() throws Exception {
    String deep = "classes/" + "folder/".repeat(30) + "A.class";
    write(deep, "x".repeat(513));
    assertThat(write("classes/run", "").toFile().setExecutable(true)).isTrue();
    Files.createSymbolicLink(folder.resolve("classes/link"), write("target", "linked"));
    Files.createSymbolicLink(folder.resolve("classes/broken"), folder.resolve("nothing"));
    Path app = jar("app.jar", "classes/");
    Path there = Files.createDirectory(folder.resolve("there"));

    Process tar = new ProcessBuilder("tar", "-xzf", "-", "-C", there.toString()).start();
    ProgramBundle.of(List.of(app)).files().writeArchive(tar.getOutputStream());

    assertThat(tar.waitFor()).isZero();
    assertThat(there.resolve(deep)).hasContent("x".repeat(513));
    assertThat(there.resolve("classes/run")).isExecutable();
    assertThat(there.resolve("classes/link")).hasContent("linked");
    assertThat(there.resolve("app.jar")).hasSameBinaryContentAs(app);
  }

  private String hash(String entry) {
    return ProgramBundle.of(List.of(folder.resolve(entry))).files().hash();
  }

  private Path write(String name, String content) throws IOException {
    Path file = folder.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, content);
  }

  private Path jar(String name, String classPath) throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, classPath);
    Path file = write(name, "");
    new JarOutputStream(Files.newOutputStream(file), manifest).close();
    return file;
  }
}
