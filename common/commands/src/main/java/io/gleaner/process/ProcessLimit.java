package io.gleaner.process;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds out how many more processes and threads Linux lets this process start. */
public final class ProcessLimit {
  /** The room that one command needs: a thread of its worker, the command, and two children. */
  public static final int PER_COMMAND = 4;

  /** A command's pipes, the descriptor that reports its exit, and the file of a large output. */
  private static final int FILES_PER_COMMAND = 7;

  private static final int RESERVED_FILES = 256;

  /** Under a very low limit, workers run fewer commands rather than becoming many. */
  private static final int MIN_COMMANDS_PER_WORKER = 64;

  private static final String LIMIT_LABEL = "\nMax processes";
  private static final Path CGROUPS = Path.of("/sys/fs/cgroup");

  private ProcessLimit() {}

  /** Returns the room under {@code ulimit -u}, exactly only if it is less than {@code wanted}. */
  public static long roomOfUser(long wanted) {
    long user = field(read(Path.of("/proc/self/status")), "Uid");
    OptionalLong soft = softLimit(read(Path.of("/proc/self/limits")));
    // The limit does not apply to root.
    if (user == 0 || soft.isEmpty()) {
      return Long.MAX_VALUE;
    }
    long limit = soft.getAsLong();
    // The threads of all users are quick to count: "0.20 0.18 0.12 1/80 11206".
    String load = read(Path.of("/proc/loadavg"));
    long room = limit - number(load.substring(load.indexOf('/') + 1)).orElse(0);
    return room >= wanted ? room : limit - threadsOf(user);
  }

  /** Returns the room under {@code pids.max} of this process's control group and its ancestors. */
  public static long roomOfControlGroup() {
    return roomOfControlGroup(read(Path.of("/proc/self/cgroup")), CGROUPS);
  }

  static long roomOfControlGroup(String memberships, Path mount) {
    long room = Long.MAX_VALUE;
    for (String line : memberships.split("\n", -1)) {
      // A line is "0::/path" in cgroup v2, and "5:pids:/path" in cgroup v1.
      String[] fields = line.split(":", 3);
      if (fields.length < 3 || !(fields[1].isEmpty() || fields[1].equals("pids"))) {
        continue;
      }
      Path top = mount.resolve(fields[1]);
      for (Path group = Path.of(top + fields[2]).normalize();
          group != null && group.startsWith(top);
          group = group.getParent()) {
        OptionalLong max = number(read(group.resolve("pids.max")));
        if (max.isPresent()) {
          long used = number(read(group.resolve("pids.current"))).orElse(0);
          room = Math.min(room, max.getAsLong() - used);
        }
      }
    }
    return room;
  }

  /**
   * Returns how many commands one worker process can run under the limit on open files. That limit
   * applies to each process, so more commands need more workers.
   */
  public static long commandsPerWorker() {
    return commandsPerWorker(read(Path.of("/proc/self/limits")));
  }

  static long commandsPerWorker(String limits) {
    Matcher hard = Pattern.compile("\nMax open files +\\S+ +([0-9]{1,18})").matcher(limits);
    long files = hard.find() ? Long.parseLong(hard.group(1)) : Long.MAX_VALUE;
    return Math.max(MIN_COMMANDS_PER_WORKER, (files - RESERVED_FILES) / FILES_PER_COMMAND);
  }

  /** Returns the soft limit in the text of {@code /proc/PID/limits}; empty if it is unlimited. */
  static OptionalLong softLimit(String limits) {
    int at = limits.indexOf(LIMIT_LABEL);
    return at < 0
        ? OptionalLong.empty()
        : number(limits.substring(at + LIMIT_LABEL.length()).stripLeading());
  }

  private static long threadsOf(long user) {
    long threads = 0;
    String[] names = new File("/proc").list();
    for (String name : names == null ? new String[0] : names) {
      if (Character.isDigit(name.charAt(0))) {
        String status = read(Path.of("/proc", name, "status"));
        if (field(status, "Uid") == user) {
          threads += Math.max(1, field(status, "Threads"));
        }
      }
    }
    return threads;
  }

  private static long field(String status, String name) {
    String label = "\n" + name + ":\t";
    int at = status.indexOf(label);
    return at < 0 ? -1 : number(status.substring(at + label.length())).orElse(-1);
  }

  /** Returns the number that a text begins with. */
  private static OptionalLong number(String text) {
    int end = 0;
    while (end < text.length() && Character.isDigit(text.charAt(end))) {
      end++;
    }
    return end == 0 ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(text, 0, end, 10));
  }

  private static String read(Path file) {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      // The process has ended, or this system has no such limit.
      return "";
    }
  }
}
