package io.gleaner.coordinator.backend.bundle;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The oldest GNU C library on which a Java runtime starts.
 *
 * @param minor the N of version 2.N, or 0 if no requirement is known
 */
public record GlibcRequirement(int minor) {

  private static final List<String> NATIVE_FILES =
      List.of(
          "bin/java", "lib/libjli.so", "lib/libjava.so", "lib/libnio.so", "lib/server/libjvm.so");

  /** The names of the versions that a file is linked against are near its start. */
  private static final int SEARCHED_BYTES = 128 * 1024;

  private static final Pattern LINKED_VERSION = Pattern.compile("\0GLIBC_2\\.([0-9]{1,4})");
  private static final Pattern INSTALLED_VERSION = Pattern.compile("glibc 2\\.([0-9]{1,4}).*");

  /** Returns what the Java that runs this process needs. */
  public static GlibcRequirement ofThisJava() {
    return of(Path.of(System.getProperty("java.home")));
  }

  static GlibcRequirement of(Path javaHome) {
    return new GlibcRequirement(
        NATIVE_FILES.stream()
            .flatMap(name -> LINKED_VERSION.matcher(start(javaHome.resolve(name))).results())
            .mapToInt(version -> Integer.parseInt(version.group(1)))
            .max()
            .orElse(0));
  }

  /**
   * Returns a clause that says why the runtime cannot start with another machine's C library. An
   * unknown library gets the benefit of the doubt.
   *
   * @param library "musl", or the output of {@code getconf GNU_LIBC_VERSION}
   */
  public Optional<String> unmetBy(String library) {
    Matcher version = INSTALLED_VERSION.matcher(library);
    boolean unmet =
        version.matches()
            ? Integer.parseInt(version.group(1)) < minor
            : minor > 0 && library.equals("musl");
    return unmet
        ? Optional.of("needs glibc 2.%s or newer, not %s".formatted(minor, library))
        : Optional.empty();
  }

  private static String start(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      return new String(in.readNBytes(SEARCHED_BYTES), ISO_8859_1);
    } catch (IOException otherLayout) {
      return "";
    }
  }
}
