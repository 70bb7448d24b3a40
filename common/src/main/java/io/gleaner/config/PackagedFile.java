package io.gleaner.config;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** What the build has put beside classes: files, and in a jar its version. */
public final class PackagedFile {
  private PackagedFile() {}

  /** The version of the jar that a class is in, as {@code --version} says it. */
  public static String[] version(Class<?> program) {
    String version = program.getPackage().getImplementationVersion();
    return new String[] {"gleaner " + (version == null ? "(not from a jar)" : version)};
  }

  /** The text of the file that stands beside a class. */
  public static String text(Class<?> beside, String name) {
    // Not by the class: that asks each module of Java for it first.
    String path = beside.getPackageName().replace('.', '/') + "/" + name;
    try (InputStream in = beside.getModule().getResourceAsStream(path)) {
      Objects.requireNonNull(in, () -> name + " is missing from this build");
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + name, e);
    }
  }
}
