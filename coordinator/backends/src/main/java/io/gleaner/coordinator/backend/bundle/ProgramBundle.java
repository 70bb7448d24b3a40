package io.gleaner.coordinator.backend.bundle;

import io.gleaner.disk.FileErrors;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.zip.ZipException;

/** The jars and class folders of the worker program, packed for another machine. */
public final class ProgramBundle {

  /** The name in the bundle of each class path entry, in the order of the class path. */
  private final Map<Path, String> names = new LinkedHashMap<>();

  private final Bundle files;

  private ProgramBundle(List<Path> classPath) {
    expand(classPath).forEach(this::name);
    List<Bundle.Entry> entries = new ArrayList<>();
    names.forEach((source, name) -> entries.addAll(Bundle.list(source, name)));
    files = Bundle.of(entries);
  }

  /**
   * Packs a class path, including the jars that manifests add to it. As in a JVM, entries that do
   * not exist are ignored.
   */
  public static ProgramBundle of(List<Path> classPath) {
    return new ProgramBundle(classPath);
  }

  /** Returns the files to unpack. */
  public Bundle files() {
    return files;
  }

  /** Returns the names in the bundle of the class path's entries, in order. None needs quoting. */
  public List<String> names() {
    return List.copyOf(names.values());
  }

  /** Returns the value of {@code -cp} on a machine that has unpacked the files in a folder. */
  public String classPath(String folder) {
    return names.values().stream()
        .map(name -> folder + "/" + name)
        .collect(Collectors.joining(":"));
  }

  /** Returns the name in the bundle of a class path entry of this machine, if it is packed. */
  public Optional<String> nameOf(Path entry) {
    return Optional.ofNullable(names.get(entry.toAbsolutePath().normalize()));
  }

  /** Returns the entries of a class path that exist, with the jars that manifests add to it. */
  public static List<Path> expand(List<Path> classPath) {
    Set<Path> entries = new LinkedHashSet<>();
    classPath.forEach(entry -> add(entry, entries));
    return List.copyOf(entries);
  }

  private static void add(Path given, Set<Path> entries) {
    Path entry = given.toAbsolutePath().normalize();
    if (Files.exists(entry) && entries.add(entry) && Files.isRegularFile(entry)) {
      manifestClassPath(entry).forEach(named -> add(named, entries));
    }
  }

  private void name(Path entry) {
    String name = String.valueOf(entry.getFileName()).replaceAll("[^A-Za-z0-9._-]", "_");
    while (names.containsValue(name)) {
      name = names.size() + "-" + name;
    }
    names.put(entry, name);
  }

  private static List<Path> manifestClassPath(Path jar) {
    try (JarFile file = new JarFile(jar.toFile(), /* verify= */ false)) {
      Manifest manifest = file.getManifest();
      String entries =
          manifest == null
              ? null
              : manifest.getMainAttributes().getValue(Attributes.Name.CLASS_PATH);
      List<Path> paths = new ArrayList<>();
      if (entries != null && !entries.isBlank()) {
        for (String entry : entries.strip().split("\\s+", -1)) {
          resolve(jar, entry).ifPresent(paths::add);
        }
      }
      return paths;
    } catch (ZipException notAJar) {
      return List.of();
    } catch (IOException e) {
      throw FileErrors.reading(jar, e);
    }
  }

  private static Optional<Path> resolve(Path jar, String entry) {
    try {
      URI uri = jar.toUri().resolve(new URI(entry));
      return uri.getScheme().equals("file") ? Optional.of(Path.of(uri)) : Optional.empty();
    } catch (URISyntaxException | IllegalArgumentException invalid) {
      return Optional.empty();
    }
  }
}
