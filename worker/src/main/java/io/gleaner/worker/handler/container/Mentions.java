package io.gleaner.worker.handler.container;

import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import io.gleaner.process.Scripts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds what may be the names of files, in a command's words and in the scripts that they name. */
final class Mentions {
  private static final Pattern SEPARATORS = Pattern.compile("[\\s;|&()<>'\"`=,]+");
  private static final Pattern HOME = Pattern.compile("(?<![\\w$])~/|\\bcd ~|\\$\\{?HOME\\b");
  private static final Pattern TMPDIR = Pattern.compile("\\$\\{?TMPDIR\\b");

  private static final Pattern COMMENT = Pattern.compile("(?m)^[ \\t]*#.*");
  private static final int MAX_PATH_BYTES = 4096;
  private static final int MAX_SCRIPT_BYTES = 256 << 10;

  private Mentions() {}

  /** Returns a word and its parts. */
  static Stream<Bytes> inWord(Bytes word) {
    return Stream.concat(Stream.of(word.latin1()), SEPARATORS.splitAsStream(word.latin1()))
        .filter(it -> !it.isEmpty() && it.length() < MAX_PATH_BYTES && it.indexOf('\0') < 0)
        // A name such as /tmp/sorted.$$ is temporary, and safest in the container's own /tmp.
        .filter(it -> !it.contains("$$"))
        .distinct()
        .map(Bytes::latin1);
  }

  /** Returns the paths in the scripts that a word names. Looking up every word would be slow. */
  static Stream<Bytes> inScripts(Bytes word, Path workingFolder) {
    return scripts(word, workingFolder)
        .flatMap(SEPARATORS::splitAsStream)
        .filter(part -> part.contains("/"))
        .distinct()
        .map(Bytes::latin1)
        .flatMap(Mentions::inWord);
  }

  /** Returns whether a command or one of its scripts refers to the home folder. */
  static boolean ofHome(List<Bytes> command, Path workingFolder) {
    return mentions(HOME, command, workingFolder);
  }

  /** Returns whether a command or one of its scripts expands TMPDIR. */
  static boolean ofTmpdir(List<Bytes> command, Path workingFolder) {
    return mentions(TMPDIR, command, workingFolder);
  }

  private static boolean mentions(Pattern pattern, List<Bytes> command, Path workingFolder) {
    return command.stream()
        .flatMap(word -> Stream.concat(Stream.of(word.latin1()), scripts(word, workingFolder)))
        .anyMatch(text -> pattern.matcher(text).find());
  }

  private static Stream<String> scripts(Bytes word, Path workingFolder) {
    return inWord(word)
        .map(name -> RawPath.of(workingFolder, name))
        .filter(file -> !Mounts.belongsToImage(file) || file.startsWith(workingFolder))
        .filter(Scripts::isScript)
        .map(Mentions::code);
  }

  /** Returns a script without its comment lines, or nothing if the file is not text. */
  private static String code(Path script) {
    try (InputStream in = Files.newInputStream(script)) {
      String text = Bytes.wrap(in.readNBytes(MAX_SCRIPT_BYTES)).latin1();
      return text.indexOf('\0') < 0 ? COMMENT.matcher(text).replaceAll("") : "";
    } catch (IOException e) {
      // The command reports a script that it cannot read.
      return "";
    }
  }
}
