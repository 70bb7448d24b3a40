package io.gleaner.software;

import io.gleaner.disk.FileErrors;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A folder of software on this machine.
 *
 * @param root its absolute path, in which links are not resolved
 */
public record Software(Path root, Kind kind) {
  /** The script of a {@link Kind#RECIPE}. */
  static final String PREPARE = "prepare";

  /** What a folder holds, which decides how it travels. */
  public enum Kind {
    CONDA,
    VIRTUAL_ENVIRONMENT,
    /** A folder with a script that each host runs in a copy of it. */
    RECIPE,
    PLAIN
  }

  /** Examines a folder, and throws a configuration error if it cannot be used. */
  public static Software at(String folder) {
    Path root = Path.of(folder).toAbsolutePath().normalize();
    GleanerException.refuseIf(
        !Files.isDirectory(root),
        "--software needs the path of a folder, such as \"$CONDA_PREFIX\" or .venv, and %s is not one."
            .formatted(root));
    GleanerException.refuseIf(
        root.toString().contains(":"),
        "--software cannot use %s, because a folder on the PATH cannot contain ':'."
            .formatted(root));
    Kind kind = kindOf(root);
    GleanerException.refuseIf(
        kind == Kind.RECIPE && !Files.isExecutable(root.resolve(PREPARE)),
        "The script %s is not executable: chmod +x it.".formatted(root.resolve(PREPARE)));
    return new Software(root, kind);
  }

  /** Refuses a folder that cannot be the software of a run in the current folder. */
  public static void check(String folder) {
    Path root = at(folder).root();
    GleanerException.refuseIf(
        root.endsWith("bin") && !Files.isDirectory(root.resolve("bin")),
        "--software needs the folder that contains bin, such as %s, and not bin itself."
            .formatted(root.getParent()));
    try {
      GleanerException.refuseIf(
          Path.of("").toRealPath().startsWith(root.toRealPath()),
          "--software %s contains the current folder, so every input and output would count as software. Keep the software in a folder of its own."
              .formatted(folder));
    } catch (IOException e) {
      throw FileErrors.opening(folder, e);
    }
  }

  private static Kind kindOf(Path root) {
    if (Files.isDirectory(root.resolve("conda-meta"))) {
      return Kind.CONDA;
    }
    if (Files.isRegularFile(root.resolve("pyvenv.cfg"))) {
      return Kind.VIRTUAL_ENVIRONMENT;
    }
    return Files.isRegularFile(root.resolve(PREPARE)) ? Kind.RECIPE : Kind.PLAIN;
  }

  /** Returns the minor version of a virtual environment's Python, such as 3.12. */
  public String pythonVersion() {
    Matcher version =
        Pattern.compile("(?m)^version(?:_info)? *= *([0-9]+\\.[0-9]+)").matcher(configuration());
    GleanerException.refuseIf(
        !version.find(), "%s/pyvenv.cfg does not name a version of Python.".formatted(root));
    return version.group(1);
  }

  /** Returns whether a virtual environment also sees the packages of its base Python. */
  public boolean usesSystemPackages() {
    return configuration().matches("(?is).*include-system-site-packages *= *true.*");
  }

  /** Returns what to tell the user about a host on which a virtual environment has no Python. */
  public String missingPython() {
    return "the virtual environment needs Python %s, which this host lacks. Give --software a conda environment, which brings its own Python, or a folder whose prepare script installs one with uv (see docs/guides/software.md)"
        .formatted(pythonVersion());
  }

  String configuration() {
    Path file = root.resolve("pyvenv.cfg");
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      throw FileErrors.opening(file, e);
    }
  }

  /** Returns a command whose words name files in a copy, where they named files in a folder. */
  public static List<Bytes> relocate(List<Bytes> command, String folder, String copy) {
    Path absolute = Path.of(folder).toAbsolutePath().normalize();
    Path relative = Path.of("").toAbsolutePath().relativize(absolute);
    Pattern start =
        Pattern.compile(
            Stream.of(absolute + "/", relative + "/", "./" + relative + "/")
                .map(prefix -> Pattern.quote(Bytes.utf8(prefix).latin1()))
                .collect(Collectors.joining("|", "^(", ")")));
    String replacement = Matcher.quoteReplacement(Bytes.utf8(copy + "/").latin1());
    return command.stream()
        .map(word -> Bytes.latin1(start.matcher(word.latin1()).replaceFirst(replacement)))
        .toList();
  }
}
