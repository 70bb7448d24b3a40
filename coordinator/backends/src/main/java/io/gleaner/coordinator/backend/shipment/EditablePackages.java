package io.gleaner.coordinator.backend.shipment;

import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import io.gleaner.shell.ShellScript;
import io.gleaner.software.SoftwareFiles;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Matches an environment's editable packages, whose source is outside it, with {@code --send}. */
final class EditablePackages {
  private static final Pattern EDITABLE = Pattern.compile("\"editable\": *true");
  private static final Pattern PROJECT = Pattern.compile("\"url\": *\"(file:///[^\"]*)\"");

  /** Finds a package and its place in the finder that setuptools writes instead of a path. */
  private static final Pattern MAPPED = Pattern.compile("'(\\w+)': '(/[^']*)/\\1'");

  private final List<String> sent;
  private final Path here;
  private final List<String> searchPath = new ArrayList<>();
  private final List<String> missing = new ArrayList<>();
  private final List<String> toSend = new ArrayList<>();

  /**
   * A part of a package's source.
   *
   * @param searched the folder that Python must search to find the files
   */
  private record Source(Path files, Path searched) {}

  /** Takes the paths of {@code --send}, and the folder in which they start. */
  EditablePackages(SoftwareFiles files, List<String> sent, Path here) {
    this.sent = sent;
    this.here = real(here);
    PackageRecords.endingWith(".dist-info/direct_url.json", files)
        .filter(record -> EDITABLE.matcher(PackageRecords.text(record)).find())
        .forEach(record -> examine(record, files));
  }

  /** Returns the folders that Python must search on a host. Each begins with a sent path. */
  List<String> searchPath() {
    return searchPath.stream().distinct().toList();
  }

  /** Returns what to tell the user, unless the source of every package is sent. */
  Optional<String> notice() {
    String advice =
        toSend.isEmpty()
            ? "name it with --send"
            : toSend.stream()
                .distinct()
                .map(path -> "--send " + ShellScript.quote(path))
                .collect(Collectors.joining(" ", "add ", ""));
    return missing.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "--software does not include the source of editable packages (%s). If a host does not see it, %s, or install it without -e."
                .formatted(String.join(", ", missing), advice));
  }

  private void examine(SoftwareFiles.Member record, SoftwareFiles files) {
    String name = record.name().replaceFirst("(?:.*/)?([^/-]+)-[^/]*/[^/]*", "$1");
    Optional<Path> project = project(record);
    List<Source> sources =
        sources(name, files)
            .filter(it -> project.filter(it.files()::startsWith).isPresent())
            .toList();
    List<Source> unsent = new ArrayList<>();
    for (Source source : sources) {
      sent.stream()
          .filter(path -> overlap(real(here.resolve(path)), source.files()))
          .findFirst()
          .ifPresentOrElse(
              path ->
                  searchPath.add(
                      path + "/" + real(here.resolve(path)).relativize(source.searched())),
              () -> unsent.add(source));
    }
    if (sources.isEmpty() || !unsent.isEmpty()) {
      missing.add(name);
    }
    // Sending all of the current folder would send the inputs and the environment too.
    unsent.stream()
        .map(Source::files)
        .filter(path -> !here.startsWith(path))
        .forEach(
            path -> toSend.add((path.startsWith(here) ? here.relativize(path) : path).toString()));
  }

  private static Optional<Path> project(SoftwareFiles.Member record) {
    Matcher url = PROJECT.matcher(PackageRecords.text(record));
    try {
      return url.find() ? Optional.of(real(Path.of(URI.create(url.group(1))))) : Optional.empty();
    } catch (IllegalArgumentException notAPath) {
      return Optional.empty();
    }
  }

  /** Returns the places outside the environment in which Python may look for a package. */
  private static Stream<Source> sources(String name, SoftwareFiles files) {
    Stream<Source> listed =
        PackageRecords.endingWith(".pth", files)
            .filter(file -> file.name().matches(".*/site-packages/[^/]*"))
            .flatMap(file -> PackageRecords.text(file).lines())
            .filter(line -> line.startsWith("/"))
            .map(line -> path(line.strip()))
            .map(folder -> new Source(packageIn(folder, name), folder));
    Stream<Source> mapped =
        PackageRecords.endingWith("_finder.py", files)
            .filter(file -> file.name().contains("/__editable__"))
            .flatMap(file -> MAPPED.matcher(PackageRecords.text(file)).results())
            .map(it -> new Source(packageIn(path(it.group(2)), it.group(1)), path(it.group(2))));
    return Stream.concat(listed, mapped);
  }

  /**
   * Returns the package inside a project's root folder, which also holds data, or else the whole
   * folder.
   */
  private static Path packageIn(Path folder, String name) {
    return Stream.of(name, name + ".py")
        .map(folder::resolve)
        .filter(file -> !folder.endsWith("src") && Files.exists(file))
        .findFirst()
        .orElse(folder);
  }

  private static boolean overlap(Path one, Path other) {
    return one.startsWith(other) || other.startsWith(one);
  }

  private static Path path(String latin1) {
    return real(RawPath.of(Bytes.latin1(latin1)));
  }

  private static Path real(Path path) {
    try {
      return path.toRealPath();
    } catch (IOException missing) {
      return path.normalize();
    }
  }
}
