package io.gleaner.settings;

import io.gleaner.disk.FileDigests;
import io.gleaner.disk.TextDigest;
import io.gleaner.item.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Computes the digest of a worker's work from its settings and its class path. Jobs store the
 * digest, so the same work must keep giving the same one.
 *
 * <p>A worker's work includes the command's words, {@code --stdin}, {@code --replace}, {@code
 * --output}, {@code --container}, the values of {@code --env NAME=VALUE}, and the content of the
 * user's programs, scripts and Java handler. It leaves out what may differ between the machines of
 * one Job: folders, data files, programs of the system, inherited variables, values that describe a
 * machine or are named like a secret, and the content of the image.
 *
 * @param image the name of the image in which the worker itself runs, or empty if it is unknown
 */
public record HandlerDigest(HandlerSettings handler, String image) {
  /** Returns the digest of a Java handler, for its files as they are now. */
  public String compute() {
    return compute(List.of(), List.of(), UnaryOperator.identity());
  }

  /**
   * Returns the digest of a handler that may have a command.
   *
   * @param code one term for each script or function that the command runs
   * @param shortening removes from the command's text what may differ between machines
   */
  public String compute(List<Bytes> command, List<String> code, UnaryOperator<String> shortening) {
    SortedSet<String> terms = new TreeSet<>(options());
    terms.addAll(code);
    handler
        .classpathEntries()
        .forEach(entry -> terms.add(contentOf(Path.of(entry), /* isPackage= */ false)));
    String name = Bytes.utf8(Objects.toString(handler.handler(), "")).latin1();
    String line = command.stream().map(Bytes::latin1).collect(Collectors.joining("\0"));
    return TextDigest.of(shortening.apply(name + " " + line) + "\0" + String.join("\0", terms));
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

  /** Returns the term for a file of code, or for a Python package. */
  public static String contentOf(Path path, boolean isPackage) {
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
