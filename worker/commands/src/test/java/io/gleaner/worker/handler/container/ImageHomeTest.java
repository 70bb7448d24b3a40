package io.gleaner.worker.handler.container;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.platform.ShortProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ImageHomeTest {
  @TempDir Path root;

  @Test
  void thePrivateHomeShowsTheImagesFilesAndItsCachesStayWritable() throws IOException {
    write("image/.cache/hub/model");
    write("image/models/large");
    write("image/.local/lib/python3.12/site-packages/tool.py");
    ImageHome image = list();
    Path home = Files.createDirectory(root.resolve("home"));

    image.linkInto(home, path -> false);
    Files.createFile(home.resolve(".cache/hub/lock"));

    assertThat(home.resolve(".cache/hub/model")).exists();
    assertThat(home.resolve("models")).isSymbolicLink();
    assertThat(root.resolve("image/.cache/hub/lock")).doesNotExist();
    assertThat(image.pythonVariable(path -> false).text())
        .isEqualTo("PYTHONUSERBASE=" + root.resolve("image/.local"));
    assertThat(image.explanation(/* isHomeGiven= */ false, path -> false)).isEmpty();
    assertThat(image.explanation(/* isHomeGiven= */ true, path -> false)).isPresent();
  }

  @Test
  void aSmallHiddenFileCanBeRewrittenAndALargeOneIsLinked() throws IOException {
    write("image/.cache/tool/lock");
    byte[] index = {0, 10, -1};
    Files.write(root.resolve("image/.cache/tool/index"), index);
    Files.write(root.resolve("image/.cache/tool/model"), new byte[20_000]);
    Path home = Files.createDirectory(root.resolve("home"));

    list().linkInto(home, path -> false);

    assertThat(home.resolve(".cache/tool/index")).hasBinaryContent(index);
    Files.writeString(home.resolve(".cache/tool/lock"), "taken");
    assertThat(root.resolve("image/.cache/tool/lock")).isEmptyFile();
    assertThat(home.resolve(".cache/tool/model")).isSymbolicLink();
  }

  @Test
  void aHostsFolderInThePlaceOfTheImagesHomeDoesNotLetItsPackagesIn() throws IOException {
    write("image/.local/lib/tool.py");
    ImageHome image = list();
    Path home = Files.createDirectory(root.resolve("home"));

    image.linkInto(home, path -> true);

    assertThat(home.resolve(".local/lib/tool.py")).doesNotExist();
    assertThat(image.pythonVariable(path -> true).text()).isEqualTo("PYTHONNOUSERSITE=1");
    assertThat(image.explanation(/* isHomeGiven= */ false, path -> true).orElseThrow())
        .contains("hides");
  }

  @Test
  void aHomeWithContentIsPreferredToOneThatIsNewOrCannotBeRead() {
    String others = "h/home/new\0l/home/new/.bashrc\0h/root\0x/root\0";

    assertThat(parse(others + "h/home/app\0l/home/app/model\0").path()).hasToString("/home/app");
    assertThat(parse(others).explanation(/* isHomeGiven= */ false, path -> false).orElseThrow())
        .contains("/root", "HOME", "chmod");
  }

  private static ImageHome parse(String listing) {
    return ImageHome.parse(Bytes.utf8(listing), path -> false);
  }

  private ImageHome list() {
    String script = ImageHome.SCRIPT + "list_homes \"$0\" ''";
    ProcessBuilder shell = new ProcessBuilder("/bin/sh", "-c", script, root + "/image");
    shell.environment().remove("PYTHONUSERBASE");
    return parse(ShortProgram.of(shell, Duration.ofMinutes(1)).run().output().text());
  }

  private void write(String name) throws IOException {
    Files.createDirectories(root.resolve(name).getParent());
    Files.createFile(root.resolve(name));
  }
}
