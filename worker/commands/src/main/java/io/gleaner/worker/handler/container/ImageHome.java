package io.gleaner.worker.handler.container;

import io.gleaner.container.Image;
import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import io.gleaner.jvm.PackagedFile;
import io.gleaner.platform.RawArguments;
import io.gleaner.prepare.Preparation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The home folder of an image's own user, which may hold models and packages. A container's private
 * home has links to its content, in folders of its own, so that programs can still add to a cache.
 *
 * @param folders the folders that the private home gets too, each before its content
 * @param linked the files and folders to which it gets links
 * @param small the content of the small files among those, which are copied instead, so that
 *     programs can rewrite their locks and indexes
 * @param isReadable whether the user may read all of them
 * @param userBase the folder with the image's packages from {@code pip install --user}, if any
 */
record ImageHome(
    Path path,
    List<Path> folders,
    List<Path> linked,
    Map<Path, Bytes> small,
    boolean isReadable,
    @Nullable Path userBase) {
  static final ImageHome NONE =
      new ImageHome(Path.of("/"), List.of(), List.of(), Map.of(), true, null);

  /** Defines the shell function {@code list_homes}, whose output {@link #parse} reads. */
  static final String SCRIPT = PackagedFile.text(ImageHome.class, "image-home.sh");

  /** Every home has these files, so they do not show that an image uses it. */
  private static final Pattern SKELETON =
      Pattern.compile(
          "\\.(\\w+shrc|(bash_)?profile|bash_logout|face(\\.icon)?|\\w+_history|wget-hsts)");

  /** Returns the arguments of {@code list_homes}: the image's HOME and its user, or empty texts. */
  static List<Bytes> declaredBy(Image image, Preparation preparation) {
    if (image.engine().usesFiles()) {
      return List.of(Bytes.EMPTY, Bytes.EMPTY);
    }
    String format = "USER={{.Config.User}}{{range .Config.Env}}{{println}}{{.}}{{end}}";
    List<String> lines =
        preparation
            .ask(
                "looking up the image's home folder",
                new ProcessBuilder(
                    image.program(), "image", "inspect", "--format=" + format, image.reference()))
            .lines()
            .toList();
    String user = value("USER=", lines).split(":", 2)[0];
    return List.of(Bytes.utf8(value("HOME=/", lines)), Bytes.utf8(user.isEmpty() ? "root" : user));
  }

  private static String value(String start, List<String> lines) {
    return lines.stream()
        .filter(line -> line.startsWith(start))
        .findFirst()
        .map(line -> line.split("=", 2)[1])
        .orElse("");
  }

  /** Returns the first listed home that has content, or else the first that cannot be read. */
  static ImageHome parse(Bytes listing, Predicate<Path> isFromHost) {
    List<List<Entry>> homes = new ArrayList<>();
    Path userBase = null;
    Map<Path, Bytes> small = new HashMap<>();
    Path previous = NONE.path();
    for (Bytes line : RawArguments.split(listing.array())) {
      String text = line.latin1();
      if (text.startsWith("c")) {
        small.put(
            previous, Bytes.wrap(HexFormat.of().parseHex(text.substring(1).replaceAll("\\s", ""))));
        continue;
      }
      Entry entry = new Entry(text.charAt(0), RawPath.of(Bytes.latin1(text.substring(1))));
      previous = entry.path();
      if (entry.type() == 'u') {
        userBase = entry.path();
      } else if (entry.type() == 'h') {
        homes.add(new ArrayList<>(List.of(entry)));
      } else if (!isFromHost.test(entry.path())) {
        homes.getLast().add(entry);
      }
    }
    Path declaredBase = userBase;
    List<ImageHome> candidates = homes.stream().map(home -> of(home, small, declaredBase)).toList();
    return Stream.concat(
            candidates.stream().filter(ImageHome::hasContent),
            candidates.stream().filter(home -> !home.isReadable()))
        .findFirst()
        .or(() -> candidates.stream().filter(home -> candidates.size() == 1).findFirst())
        .orElse(new ImageHome(NONE.path(), List.of(), List.of(), Map.of(), true, declaredBase));
  }

  /** A line of the listing. image-home.sh describes the types. */
  private record Entry(char type, Path path) {}

  private static ImageHome of(
      List<Entry> entries, Map<Path, Bytes> small, @Nullable Path declaredBase) {
    Path path = entries.get(0).path();
    List<Path> linked = ofType('l', entries);
    Path local = path.resolve(".local");
    boolean hasPackages =
        linked.stream().anyMatch(it -> it.equals(local) || it.startsWith(local.resolve("lib")));
    return new ImageHome(
        path,
        ofType('d', entries),
        linked,
        small,
        ofType('x', entries).isEmpty(),
        declaredBase == null && hasPackages ? local : declaredBase);
  }

  private static List<Path> ofType(char type, List<Entry> entries) {
    return entries.stream().filter(entry -> entry.type() == type).map(Entry::path).toList();
  }

  private boolean hasContent() {
    return linked.stream()
        .anyMatch(file -> !SKELETON.matcher(path.relativize(file).toString()).matches());
  }

  /** Fills a private home, except with what the host's folders hide in its container. */
  void linkInto(Path home, Predicate<Path> isFromHost) throws IOException {
    for (Path folder : folders) {
      Files.createDirectories(home.resolve(path.relativize(folder)));
    }
    for (Path target : linked) {
      if (!isFromHost.test(target)) {
        Path link = home.resolve(path.relativize(target));
        Files.createDirectories(link.getParent());
        Bytes content = small.get(target);
        if (content == null) {
          Files.createSymbolicLink(link, target);
        } else {
          Files.write(link, content.array());
        }
      }
    }
  }

  /** Returns the variable that lets Python find the image's user packages, and never the host's. */
  Bytes pythonVariable(Predicate<Path> isFromHost) {
    return userBase == null || isFromHost.test(userBase)
        ? Bytes.utf8("PYTHONNOUSERSITE=1")
        : Bytes.latin1("PYTHONUSERBASE=" + RawPath.name(userBase).latin1());
  }

  /**
   * Returns why a command may have missed a file of this home, if there is a reason.
   *
   * @param isHomeGiven whether the command's HOME is not the private one
   */
  Optional<String> explanation(boolean isHomeGiven, Predicate<Path> isFromHost) {
    if (!isReadable) {
      return explain(
          "which you may not read in full",
          "make it readable when you build the image (chmod -R a+rX)");
    }
    if (isFromHost.test(path) || linked.stream().anyMatch(isFromHost)) {
      return explain("which a folder of the host hides", "keep your own files in another place");
    }
    return isHomeGiven && hasContent()
        ? explain(
            "because --env sets it or the command mentions ~ or $HOME", "name it by its full path")
        : Optional.empty();
  }

  /**
   * Returns why a command may have been unable to write, if the system's error shows that it was.
   */
  Optional<String> explainWriteError(String errorOutput) {
    return hasContent()
            && Stream.of("Read-only file system", "Permission denied")
                .anyMatch(errorOutput::contains)
        ? Optional.of(
            "HOME has read-only links into the image's home folder %s. If the failed command must rewrite a file there, give it an empty home with --env HOME=/tmp."
                .formatted(path))
        : Optional.empty();
  }

  private Optional<String> explain(String reason, String advice) {
    return Optional.of(
        "HOME is not the image's home folder %s, %s. If the failed command needs a file there, %s."
            .formatted(path, reason, advice));
  }
}
