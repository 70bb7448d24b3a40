package io.gleaner.command;

import io.gleaner.disk.FileDigests;
import io.gleaner.item.Bytes;
import io.gleaner.prepare.Preparation;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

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
    SortedSet<String> terms = new TreeSet<>(options());
    code.forEach(file -> terms.add(contentOf(file.path(), file.kind() == NamedFile.Kind.PACKAGE)));
    reading.functions().forEach((name, body) -> terms.add(name + body.replaceAll("\\s+", " ")));
    handler
        .classpathEntries()
        .forEach(entry -> terms.add(contentOf(Path.of(entry), /* isPackage= */ false)));
    String line = command.stream().map(Bytes::latin1).collect(Collectors.joining("\0"));
    String call =
        withoutFolders(Names.encode(Objects.toString(handler.handler(), "")) + " " + line, code);
    return Preparation.digest(call + "\0" + String.join("\0", terms));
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

  private List<String> options() {
    List<String> terms = new ArrayList<>(List.of("image=" + image, "stdin=" + handler.stdin()));
    for (Setting<String> setting :
        List.of(JobSettings.OUTPUT, JobSettings.REPLACE, JobSettings.CONTAINER)) {
      terms.add(setting.flag() + "=" + handler.values().getOrNull(setting));
    }
    handler.setup().variables().stream()
        .filter(it -> !IncidentalVariables.differsBetweenMachines(it.split("=", 2)[0]))
        .filter(it -> !IncidentalVariables.isSecret(it.split("=", 2)[0]))
        .forEach(it -> terms.add("--env " + it));
    return terms;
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

  private static String contentOf(Path path, boolean isPackage) {
    try {
      if (isPackage) {
        return FileDigests.ofModules(path);
      }
      return path.toString().endsWith(".jar") ? FileDigests.ofJar(path) : FileDigests.ofCode(path);
    } catch (IOException e) {
      return "unreadable";
    }
  }
}
