package io.gleaner.worker.handler.posix;

import com.sun.jna.Memory;
import com.sun.jna.Pointer;
import io.gleaner.process.CallerEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * The file descriptors above 2 that Gleaner inherited from its caller, for example through {@code
 * <(...)} or {@code 3>log}. Commands get them under the same numbers, as they would from a shell.
 *
 * <p>A worker that runs inside the original process has them open. A worker in a separate process
 * does not, because Java closes them in every child, so its commands reopen them through /proc.
 */
final class InheritedDescriptors {
  static final InheritedDescriptors NONE = new InheritedDescriptors();

  // Linux's open(2) flags and file type bits.
  private static final int ACCESS_MODE = 3;
  private static final int READ_ONLY = 0;
  private static final int READ_WRITE = 2;
  private static final int APPEND = 0x400;
  private static final int NO_CONTROLLING_TERMINAL = 0x100;
  private static final int FILE_TYPE = 0xF000;
  private static final int FIFO = 0x1000;
  private static final int SOCKET = 0xC000;

  private final TreeSet<Integer> open = new TreeSet<>();
  private final List<Reopened> reopened = new ArrayList<>();

  private record Reopened(int number, Memory path, int flags) {}

  private InheritedDescriptors() {}

  /** Returns the inherited descriptors that the launcher script has recorded in the environment. */
  static InheritedDescriptors of(Map<String, String> env) {
    String recorded = env.getOrDefault(CallerEnvironment.DESCRIPTORS, "");
    if (recorded.indexOf(' ') < 0 || !recorded.matches("[0-9]{1,9}( [0-9]{1,9})++")) {
      return NONE;
    }
    String[] words = recorded.split(" ", -1);
    long owner = Long.parseLong(words[0]);
    InheritedDescriptors all = new InheritedDescriptors();
    for (int i = 1; i < words.length; i++) {
      int number = Integer.parseInt(words[i]);
      if (owner == ProcessHandle.current().pid()) {
        all.open.add(number);
      } else {
        all.prepareReopening(owner, number);
      }
    }
    return all;
  }

  /** Returns those that are open in this process, in ascending order. */
  List<Integer> open() {
    return List.copyOf(open);
  }

  /**
   * Adds the posix_spawn file actions that give a child the inherited descriptors. Call this after
   * adding the actions that close descriptors.
   */
  void addTo(Pointer actions) {
    for (Reopened each : reopened) {
      Libc.posix_spawn_file_actions_addopen(actions, each.number, each.path, each.flags, 0);
    }
    if (Libc.MACOS) {
      // On macOS, posix_spawn closes every descriptor that no action names.
      open.forEach(number -> Libc.posix_spawn_file_actions_adddup2(actions, number, number));
    }
  }

  /**
   * Prepares to reopen a descriptor of process {@code owner} through /proc, unless it cannot be
   * reopened or opening it could block.
   */
  private void prepareReopening(long owner, int number) {
    Path link = Path.of("/proc/" + owner + "/fd/" + number);
    try {
      int mode = accessMode(Path.of("/proc/" + owner + "/fdinfo/" + number));
      int type = (Integer) Files.getAttribute(link, "unix:mode") & FILE_TYPE;
      boolean namedPipe = type == FIFO && Files.readSymbolicLink(link).isAbsolute();
      boolean permitted =
          (mode == READ_ONLY || Files.isWritable(link))
              && ((mode != READ_ONLY && mode != READ_WRITE) || Files.isReadable(link));
      if (type == 0 || type == SOCKET || (namedPipe && mode != READ_WRITE) || !permitted) {
        return;
      }
      Memory path = new Memory(link.toString().length() + 1L);
      path.setString(0, link.toString(), "US-ASCII");
      // Each command gets its own file offset, so writers must append.
      int flags = mode | NO_CONTROLLING_TERMINAL | (mode == READ_ONLY ? 0 : APPEND);
      reopened.add(new Reopened(number, path, flags));
    } catch (IOException e) {
      // The owner has closed the descriptor, or /proc hides it. Commands go without it.
    }
  }

  private static int accessMode(Path info) throws IOException {
    for (String line : Files.readAllLines(info)) {
      if (line.startsWith("flags:")) {
        return Integer.parseInt(line.substring("flags:".length()).strip(), 8) & ACCESS_MODE;
      }
    }
    throw new IOException(info + " has no flags");
  }
}
