package io.gleaner.coordinator.backend.kubernetes.client.spec;

import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * What {@code ImageProbe} has found out about an image. The names are those that probe.sh prints.
 */
public record ImageFacts(SortedMap<String, String> values) {
  /** The user and group for images that name none other than root, as in Gleaner's own image. */
  public static final long DEFAULT_USER = 65_532;

  /** An image that starts a worker by its own entry point, as a user other than root. */
  public static final ImageFacts OWN_WORKER = parse("worker=yes");

  /** An image without /bin/sh, about which nothing else can be found out. */
  public static final ImageFacts NO_SHELL = parse("shell=no");

  /** Reads NAME=VALUE lines, and ignores all other lines. */
  public static ImageFacts parse(String text) {
    SortedMap<String, String> values = new TreeMap<>();
    text.lines()
        .map(line -> line.split("=", 2))
        .filter(parts -> parts.length == 2 && parts[0].matches("[a-z]+"))
        .forEach(parts -> values.put(parts[0], parts[1].strip()));
    return new ImageFacts(values);
  }

  /** Returns the text that {@link #parse} reads. */
  public String text() {
    return values.entrySet().stream()
        .map(entry -> entry.getKey() + "=" + entry.getValue())
        .collect(Collectors.joining("\n"));
  }

  /** Returns a copy for an image whose own user Kubernetes does not accept as a non-root user. */
  public ImageFacts needingUser() {
    SortedMap<String, String> more = new TreeMap<>(values);
    if (number("user") == 0) {
      more.put("user", String.valueOf(DEFAULT_USER));
      more.put("group", String.valueOf(DEFAULT_USER));
    }
    return new ImageFacts(more);
  }

  /** Returns the numeric user that pods must be given, or 0 if the image's own will do. */
  public long user() {
    return number("user");
  }

  long group() {
    return number("group");
  }

  /** Returns true if the image already contains Gleaner's worker. */
  public boolean hasWorker() {
    return values.containsKey("worker");
  }

  /** Returns what {@code --version} prints in the image, or an empty text if that is unknown. */
  public String version() {
    return values.getOrDefault("version", "");
  }

  boolean hasShell() {
    return !values.containsKey("shell");
  }

  boolean hasGlibc() {
    return values.containsKey("glibc");
  }

  /** Returns the name and version of the C library, or an empty text if they are unknown. */
  String libc() {
    return values.getOrDefault("libc", "");
  }

  /** Returns the names of the standard programs that the image lacks, separated by spaces. */
  public String missingPrograms() {
    return values.getOrDefault("missing", "");
  }

  /** Returns the feature release of the Java on the image's PATH, or 0 if there is none. */
  public long java() {
    return number("java");
  }

  /** Returns the processor's architecture as uname names it. */
  public String machine() {
    return values.getOrDefault("machine", "");
  }

  private long number(String name) {
    String value = values.getOrDefault(name, "");
    return value.matches("[0-9]{1,10}") ? Long.parseLong(value) : 0;
  }
}
