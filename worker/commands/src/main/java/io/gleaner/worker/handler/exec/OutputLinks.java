package io.gleaner.worker.handler.exec;

import io.gleaner.disk.PrivateFile;
import io.gleaner.settings.ItemInputs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Makes the symbolic links that an attempt has written work in their final place. */
final class OutputLinks {
  private OutputLinks() {}

  /** Returns one of the attempt's links that leads to nothing, if there is one. */
  static Optional<Path> broken(PrivateFile output) throws IOException {
    return linksIn(output.attemptFolder()).stream()
        .filter(link -> !Files.exists(link))
        .map(output.attemptFolder()::relativize)
        .findFirst();
  }

  /** Returns whether the output is a link to the place that it is going to take. */
  static boolean wouldLeadToItself(PrivateFile output) throws IOException {
    Path place = ItemInputs.placeOf(output.target());
    Path link = output.path();
    // A chain that ends at an existing file has no loop.
    while (Files.isSymbolicLink(link) && Files.exists(link)) {
      link = ItemInputs.placeOf(link.resolveSibling(Files.readSymbolicLink(link)));
      if (link.equals(place)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Rewrites the links that the move would break. A link that leads nowhere now is left alone,
   * because it may have been written for the final place.
   *
   * @return false if the output itself is a link that leads nowhere in either place
   */
  static boolean adjust(PrivateFile output) throws IOException {
    Path written = output.path();
    boolean works =
        Files.exists(written)
            || Files.exists(output.target().resolveSibling(Files.readSymbolicLink(written)));
    for (Path link : linksIn(output.attemptFolder())) {
      Path text = Files.readSymbolicLink(link);
      Path adjusted = Files.exists(link) ? adjusted(link, text, output) : text;
      if (!adjusted.equals(text)) {
        output.written(link).deleteFile();
        Files.createSymbolicLink(link, adjusted);
      }
    }
    return works;
  }

  private static Path adjusted(Path link, Path text, PrivateFile output) throws IOException {
    Path attempt = output.attemptFolder().toRealPath();
    Path destination = parent(output.target()).toRealPath();
    Path from = parent(link).toRealPath();
    Path finalFolder = destination.resolve(attempt.relativize(from));
    Path to = from.resolve(text).normalize();
    for (Path temporary : List.of(attempt, output.attemptFolder().normalize())) {
      if (to.startsWith(temporary)) {
        to = destination.resolve(temporary.relativize(to));
        return text.isAbsolute() ? to : relative(finalFolder, to);
      }
    }
    return text.isAbsolute() || to.startsWith(parent(attempt)) ? text : relative(finalFolder, to);
  }

  private static Path relative(Path folder, Path to) {
    return folder.equals(to) ? Path.of(".") : folder.relativize(to);
  }

  private static Path parent(Path path) {
    return Objects.requireNonNull(path.getParent());
  }

  private static List<Path> linksIn(Path folder) throws IOException {
    try (Stream<Path> links = Files.find(folder, Integer.MAX_VALUE, (p, a) -> a.isSymbolicLink())) {
      return links.toList();
    } catch (UncheckedIOException e) {
      throw new IOException(e.getMessage(), e);
    }
  }
}
