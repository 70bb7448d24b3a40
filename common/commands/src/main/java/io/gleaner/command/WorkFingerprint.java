package io.gleaner.command;

import io.gleaner.item.Bytes;
import io.gleaner.settings.HandlerDigest;
import io.gleaner.settings.HandlerSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Computes a digest of what a worker does with an item, on which equal workers on different
 * machines agree. It leaves out folders, slots, time limits, data files and installed programs.
 * Jobs store the digest, so the same work must keep giving the same one.
 *
 * @param image the name of the image in which the worker itself runs, or empty if it is unknown
 */
public record WorkFingerprint(
    HandlerSettings handler, List<Bytes> command, CommandReading reading, String image) {

  /** Returns the digest for the files as they are now. */
  public String compute() {
    List<NamedFile> code = ownCode();
    List<String> terms = new ArrayList<>();
    code.forEach(file ->
        terms.add(HandlerDigest.contentOf(file.path(), file.kind() == NamedFile.Kind.PACKAGE)));
    reading.functions().forEach((name, body) -> terms.add(name + body.replaceAll("\\s+", " ")));
    return new HandlerDigest(handler, image)
        .compute(command, terms, call -> withoutFolders(call, code));
  }

  private List<NamedFile> ownCode() {
    Project project = new Project(Path.of("").toAbsolutePath(), "");
    return reading.files().stream()
        .filter(file ->
            switch (file.kind()) {
              case PROGRAM, PACKAGE -> true;
              case SOURCE -> !file.mayBeWritten();
              case SYSTEM_PROGRAM, DATA, MISSING -> false;
            })
        .filter(file -> !project.isInstalled(file.path().normalize().resolveSibling("")))
        .toList();
  }

  /** The content of a script says which one it is, so its folder may differ between machines. */
  private static String withoutFolders(String line, List<NamedFile> code) {
    String shortened = line;
    for (NamedFile file : code) {
      String name = Names.encode(file.name());
      shortened = file.isInCommand() ? shortened.replace(name, Names.base(name)) : shortened;
    }
    return shortened;
  }
}
