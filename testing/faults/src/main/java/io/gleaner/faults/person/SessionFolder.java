package io.gleaner.faults.person;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gleaner.faults.process.Command;
import io.gleaner.faults.session.Act.ResultLine;
import io.gleaner.faults.session.Output;
import io.gleaner.faults.session.Plan;
import io.gleaner.faults.session.Trouble;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The working folder of one session. It holds the items, the command that runs for them, that
 * command's journal, the output and Gleaner's state folder.
 *
 * @param small whether the state folder is a small file system of its own, which can be filled
 */
record SessionFolder(Path path, boolean small) {
  private static final Pattern RESULT = Pattern.compile("result (\\d{4})");
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String DISK = "size=64m";

  static SessionFolder create(Path path, Plan plan, Path gleaner) {
    try {
      Files.createDirectories(path.resolve("bin"));
      Files.createDirectories(path.resolve("state"));
      Files.createSymbolicLink(path.resolve("bin/gleaner"), gleaner);
      for (String program : List.of("work", "producer")) {
        try (InputStream script =
            Objects.requireNonNull(SessionFolder.class.getResourceAsStream(program), program)) {
          Files.write(path.resolve(program), script.readAllBytes());
        }
        Files.setPosixFilePermissions(
            path.resolve(program), PosixFilePermissions.fromString("rwxr-xr-x"));
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot make the session's folder " + path, e);
    }
    boolean wanted = plan.troubles().stream().anyMatch(one -> one.kind() == Trouble.Kind.FULL_DISK);
    String state = path.resolve("state").toString();
    return new SessionFolder(
        path,
        wanted
            && Command.quietly(
                List.of("mount", "-t", "tmpfs", "-o", DISK, "gleaner-session", state)));
  }

  /** Writes the list of items for the typed line with this number, counted from 0. */
  void list(Plan plan, int line) {
    write("items", String.join("\n", plan.lines().subList(0, plan.listed(line))) + "\n");
  }

  Path state() {
    return path.resolve("state");
  }

  /** Fills the state folder's file system. Returns false if it has none of its own. */
  boolean fill() {
    if (small) {
      Command.quietly(List.of("dd", "if=/dev/zero", "of=" + state().resolve("ballast"), "bs=64k"));
    }
    return small;
  }

  /** Frees the space that {@link #fill} has used. */
  void free() {
    Command.quietly(List.of("rm", "-f", state().resolve("ballast").toString()));
  }

  /** Removes the cause that makes the bad items fail. */
  void mend() {
    write("mended", "");
  }

  /** Returns the numbers of the items that have succeeded since the given uptime. */
  Set<String> doneSince(long millis) {
    Set<String> done = new TreeSet<>();
    for (String line : text("journal").lines().toList()) {
      String[] words = line.split(" ", -1);
      if (words.length == 4
          && words[1].equals("done")
          && Double.parseDouble(words[0]) * 1000 >= millis) {
        done.add(words[2]);
      }
    }
    return done;
  }

  /** Returns the results that are in the output file now. */
  List<ResultLine> written(Output output) {
    List<ResultLine> lines = new ArrayList<>();
    for (String line : text("out").lines().toList()) {
      if (output == Output.RESULTS) {
        lines.add(parsed(line));
      } else {
        results(line).forEach(number -> lines.add(new ResultLine(number, "done")));
      }
    }
    return lines;
  }

  private static ResultLine parsed(String line) {
    try {
      JsonNode outcome = JSON.readTree(line);
      return new ResultLine(
          outcome.path("item").asText().substring(0, 4), outcome.path("status").asText());
    } catch (IOException e) {
      throw new IllegalStateException("not a line of results: " + line, e);
    }
  }

  /** Returns the item number of each result in a text, including duplicates. */
  static List<String> results(String text) {
    return RESULT.matcher(text).results().map(found -> found.group(1)).toList();
  }

  /** Returns the names of the Jobs that have a state folder. */
  List<String> jobs() {
    Path jobs = state().resolve("gleaner/jobs");
    if (!Files.isDirectory(jobs)) {
      return List.of();
    }
    try (Stream<Path> folders = Files.list(jobs)) {
      return folders.map(folder -> String.valueOf(folder.getFileName())).sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot list " + jobs, e);
    }
  }

  void write(String file, String text) {
    try {
      Files.writeString(path.resolve(file), text);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write " + file, e);
    }
  }

  private String text(String file) {
    try {
      return Files.exists(path.resolve(file))
          ? new String(Files.readAllBytes(path.resolve(file)), StandardCharsets.UTF_8)
          : "";
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + file, e);
    }
  }

  /** Unmounts the state folder, and deletes the session's files unless {@code keep} is true. */
  void close(boolean keep) {
    if (small) {
      if (keep) {
        Command.quietly(List.of("cp", "-a", state().toString(), path.resolve("kept").toString()));
      }
      Command.output(List.of("umount", "-l", state().toString()));
    }
    if (keep) {
      return;
    }
    try (Stream<Path> files = Files.walk(path)) {
      files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(file -> file.delete());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete the session's folder " + path, e);
    }
  }
}
