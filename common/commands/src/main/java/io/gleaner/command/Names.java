package io.gleaner.command;

import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;

/** Works on the names of files, which may have parts that are not known yet. */
final class Names {
  /** Stands for a part that only running the command would tell. */
  static final char UNKNOWN = '\uE001';

  /** No system takes a longer path. */
  static final int MAX_LENGTH = 4096;

  private Names() {}

  /** Returns a text with one character for each of its bytes. */
  static String encode(String text) {
    return Bytes.utf8(text).latin1();
  }

  /** Reverses {@link #encode}. */
  static String decode(String name) {
    return Bytes.latin1(name).text();
  }

  /** Returns whether a name has neither a placeholder nor an unknown part, and can be looked up. */
  static boolean isFixed(String name) {
    for (int at = 0; at < name.length(); at++) {
      if (name.charAt(at) == 0 || name.charAt(at) > 0xff) {
        return false;
      }
    }
    return true;
  }

  /** Returns the last step of a path. */
  static String of(Path entry) {
    String name = String.valueOf(entry.getFileName());
    return name.chars().allMatch(c -> c < 0x80 && c != '?')
        ? name
        : base(RawPath.name(entry).latin1());
  }

  /** Returns what follows the last slash. */
  static String base(String name) {
    return name.substring(name.lastIndexOf('/') + 1);
  }

  /** Returns what {@code dirname} would. */
  static String folder(String name) {
    int slash = name.lastIndexOf('/');
    return slash < 0 ? "." : name.substring(0, Math.max(slash, 1));
  }

  /** Resolves a name against a folder, which is empty for the run's own. */
  static String join(String folder, String name) {
    return folder.isEmpty() || name.startsWith("/") ? name : normalize(folder + "/" + name);
  }

  /** Removes the steps {@code .} and {@code ..} where it can. The run's folder becomes empty. */
  static String normalize(String name) {
    Deque<String> steps = new ArrayDeque<>();
    for (String step : name.split("/", -1)) {
      if (step.equals("..") && !steps.isEmpty() && !steps.getLast().equals("..")) {
        steps.removeLast();
      } else if (!step.isEmpty() && !step.equals(".")) {
        steps.add(step);
      }
    }
    return (name.startsWith("/") ? "/" : "") + String.join("/", steps);
  }
}
