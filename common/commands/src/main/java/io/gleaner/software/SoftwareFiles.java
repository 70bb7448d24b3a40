package io.gleaner.software;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gleaner.disk.FileErrors;
import io.gleaner.failure.GleanerException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** The files that belong to some software, as they were at one moment. */
public final class SoftwareFiles {
  /** The names of files that may hold credentials. They never leave this machine. */
  public static final Set<String> CREDENTIALS =
      Set.of(".netrc", "pip.conf", ".pypirc", ".condarc", ".mambarc", ".git-credentials");

  /** Ends the path of the program in Gleaner's own wheel, which hosts get in another way. */
  public static final String OWN_PROGRAM = "site-packages/gleaner/_release";

  private static final Set<String> GENERATED = Set.of("__pycache__", ".git", ".venv", ".DS_Store");
  private static final Set<String> CONDA_CACHES = Set.of("pkgs", "envs", "conda-bld", "var/cache");

  /** Matches the files that Python itself puts into a virtual environment, and uv's lock. */
  private static final Pattern INTERPRETER =
      Pattern.compile(
          "(extended/\\d+/)?(pyvenv\\.cfg|\\.lock|bin/((python|𝜋thon)[0-9.]*|[Aa]ctivate(\\.\\w+)?))");

  /** Python makes this a link to lib, and does so on each host. virtualenv may make it a folder. */
  private static final Pattern LIB64 = Pattern.compile("(extended/\\d+/)?lib64");

  /**
   * Outside environments, files up to this size are read, so that a fresh checkout is no change.
   */
  private static final long MAX_READ_BYTES = 1 << 20;

  /** pixi writes these files again whenever it checks an environment. */
  private static final Pattern MARKER = Pattern.compile("conda-meta/\\.?pixi[^/]*(?<!\\.json)");

  private static final long BLOCK_BYTES = 4096;

  private final Software software;
  private final List<Member> members = new ArrayList<>();
  private final Deque<Path> followed = new ArrayDeque<>();

  private final Sums sums = new Sums();
  private final Sums withMarkers = new Sums();
  private long bytes;

  /**
   * A file, a folder or a link.
   *
   * @param name its path within the software
   * @param link the relative target if it is a link, or else null
   */
  public record Member(String name, Path source, boolean isFolder, @Nullable String link) {}

  private SoftwareFiles(Software software) {
    this.software = software;
  }

  /** Lists the files. A link that leads out of the folder stands for its target. */
  public static SoftwareFiles of(Software software) {
    SoftwareFiles files = new SoftwareFiles(software);
    try {
      files.followed.add(software.root().toRealPath());
      List<Path> layers =
          ExtendedEnvironments.of(software).stream()
              .filter(layer -> Files.isRegularFile(layer.resolve("pyvenv.cfg")))
              .toList();
      // uv makes its empty top layer anew for each run, which must not count as a change.
      if (layers.isEmpty() || ExtendedEnvironments.hasPackages(software)) {
        files.addContent(files.followed.getFirst(), "");
      }
      files.addLayers(layers);
    } catch (IOException e) {
      throw FileErrors.opening(
          e instanceof FileSystemException known ? known.getFile() : software.root(), e);
    }
    if (software.kind() == Software.Kind.VIRTUAL_ENVIRONMENT) {
      files.note("", software.pythonVersion() + software.usesSystemPackages());
    }
    return files;
  }

  /** Returns the software whose files these are. */
  public Software software() {
    return software;
  }

  /** Returns the members, each folder before its content. */
  public List<Member> members() {
    return Collections.unmodifiableList(members);
  }

  /** Returns a text that changes whenever a file is added, removed or changed. */
  public String digest() {
    return sums.text();
  }

  /** Returns the digest as release 0.3.0 has recorded it, which covers pixi's markers too. */
  public String releasedDigest() {
    return withMarkers.text();
  }

  /** Returns about how much space a copy takes on a disk. */
  public long bytes() {
    return bytes;
  }

  /** Copies the files into an empty folder. */
  void copyTo(Path folder) throws IOException {
    for (Member member : members) {
      Path copy = folder.resolve(member.name());
      if (member.link() != null) {
        Files.createSymbolicLink(copy, Path.of(member.link()));
      } else if (member.isFolder()) {
        Files.createDirectory(copy);
      } else {
        Files.copy(member.source(), copy);
      }
    }
  }

  /** Adds the environments that this one extends. virtual-environment.sh puts them to use. */
  private void addLayers(List<Path> layers) throws IOException {
    for (int i = 0; i < layers.size(); i++) {
      if (i == 0) {
        members.add(new Member("extended", software.root(), /* isFolder= */ true, null));
      }
      add(layers.get(i), "extended/" + (i + 1));
    }
  }

  private void addContent(Path folder, String prefix) throws IOException {
    List<Path> files = new ArrayList<>();
    try (DirectoryStream<Path> listing = Files.newDirectoryStream(folder)) {
      listing.forEach(files::add);
    }
    Collections.sort(files);
    for (Path file : files) {
      String last = String.valueOf(file.getFileName());
      String name = prefix + last;
      if (!isLeftOut(file, name, last)) {
        add(file, name);
      }
    }
  }

  private boolean isLeftOut(Path file, String name, String last) {
    return CREDENTIALS.contains(last)
        || GENERATED.contains(last)
        || last.startsWith(".gleaner-")
        || name.endsWith(OWN_PROGRAM)
        || switch (software.kind()) {
          case CONDA -> CONDA_CACHES.contains(name);
          case VIRTUAL_ENVIRONMENT ->
              INTERPRETER.matcher(name).matches()
                  || last.equals(ExtendedEnvironments.OVERLAY)
                  || (LIB64.matcher(name).matches() && Files.isSymbolicLink(file));
          case RECIPE, PLAIN -> false;
        };
  }

  private void add(Path file, String name) throws IOException {
    BasicFileAttributes facts =
        Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    if (facts.isSymbolicLink()) {
      addLink(file, name);
    } else if (facts.isDirectory()) {
      members.add(new Member(name, file, /* isFolder= */ true, null));
      addContent(file, name + "/");
    } else if (facts.isRegularFile()) {
      members.add(new Member(name, file, /* isFolder= */ false, null));
      bytes += facts.size() + BLOCK_BYTES;
      boolean handMade =
          software.kind() == Software.Kind.RECIPE || software.kind() == Software.Kind.PLAIN;
      note(name, name + "\0" + facts.size() + (handMade && Files.isExecutable(file)));
      if (handMade && facts.size() <= MAX_READ_BYTES) {
        note(name, Files.readAllBytes(file));
      } else {
        note(name, Long.toString(facts.lastModifiedTime().toMillis()));
      }
    }
  }

  private void addLink(Path file, String name) throws IOException {
    Path root = followed.getFirst();
    // A link may lead to a file that only the prepare script makes.
    Path link = Files.readSymbolicLink(file);
    if (software.kind() != Software.Kind.CONDA && Files.exists(file)) {
      Path target = file.toRealPath();
      if (!target.startsWith(root)) {
        follow(target, name);
        return;
      }
      link = Path.of(".").resolve(root.resolve(name).resolveSibling("").relativize(target));
    }
    members.add(new Member(name, file, /* isFolder= */ false, link.toString()));
    note(name, name + "\0" + link);
  }

  private void follow(Path target, String name) throws IOException {
    GleanerException.refuseIf(
        followed.stream().anyMatch(it -> it.startsWith(target)),
        "The link %s leads to a folder that contains it.".formatted(software.root().resolve(name)));
    followed.addLast(target);
    add(target, name);
    followed.removeLast();
  }

  private void note(String name, String text) {
    note(name, (text + "\0").getBytes(UTF_8));
  }

  private void note(String name, byte[] content) {
    withMarkers.update(content);
    if (!name.startsWith("conda-meta/") || !MARKER.matcher(name).matches()) {
      sums.update(content);
    }
  }

  /**
   * Two checksums tell versions apart, and are much faster than a hash in a JVM that is starting.
   */
  private static final class Sums {
    private final CRC32 first = new CRC32();
    private final CRC32C second = new CRC32C();

    void update(byte[] content) {
      first.update(content);
      second.update(content);
    }

    String text() {
      return HexFormat.of().toHexDigits((first.getValue() << Integer.SIZE) | second.getValue());
    }
  }
}
