package io.gleaner.software;

import io.gleaner.disk.FileErrors;
import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the environments that a virtual one adds to itself. {@code uv run --with} starts Python in
 * an empty environment, and keeps the packages in others.
 */
public final class ExtendedEnvironments {
  /** The file in site-packages that names the others by their paths on this machine. */
  static final String OVERLAY = "_uv_ephemeral_overlay.pth";

  private static final Pattern EXTENDED = Pattern.compile("(?m)^extends-environment *= *(/.*)");
  private static final Pattern ADDED =
      Pattern.compile("\"(/(?:[^\"\\\\]|\\\\.)*?)/lib(?:64)?/python[^/\"]*/site-packages\"");
  private static final Pattern ESCAPE = Pattern.compile("\\\\(?:x(\\p{XDigit}{2})|(.))");

  private ExtendedEnvironments() {}

  /** Returns the folders of the environments, in the order in which Python searches them. */
  public static List<Path> of(Software software) {
    if (software.kind() != Software.Kind.VIRTUAL_ENVIRONMENT) {
      return List.of();
    }
    Path overlay = sitePackages(software).resolve(OVERLAY);
    try {
      String code =
          Files.exists(overlay) ? Files.readString(overlay, StandardCharsets.ISO_8859_1) : "";
      List<Path> folders = new ArrayList<>();
      for (String name :
          Stream.concat(
                  ADDED.matcher(code).results().map(it -> unescape(it.group(1))),
                  EXTENDED.matcher(software.configuration()).results().map(it -> it.group(1)))
              .toList()) {
        Path folder = RawPath.of(Bytes.latin1(name));
        if (Files.isDirectory(folder)) {
          folders.add(folder.toRealPath());
        }
      }
      return folders.stream().distinct().toList();
    } catch (IOException e) {
      throw FileErrors.opening(overlay, e);
    }
  }

  /** Returns whether an environment has packages of its own. */
  static boolean hasPackages(Software software) {
    String[] names = sitePackages(software).toFile().list();
    return names != null
        && Stream.of(names).anyMatch(name -> !name.matches("_uv_.*|_virtualenv\\..*|__pycache__"));
  }

  private static Path sitePackages(Software software) {
    return software.root().resolve("lib/python" + software.pythonVersion() + "/site-packages");
  }

  private static String unescape(String literal) {
    return ESCAPE
        .matcher(literal)
        .replaceAll(it ->
            Matcher.quoteReplacement(
                it.group(1) == null
                    ? it.group(2)
                    : Character.toString(Integer.parseInt(it.group(1), 16))));
  }
}
