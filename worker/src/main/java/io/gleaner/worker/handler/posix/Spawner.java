package io.gleaner.worker.handler.posix;

import com.sun.jna.Memory;
import com.sun.jna.Pointer;
import io.gleaner.item.Bytes;
import java.io.File;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * Starts programs by posix_spawn(3), each in a process group of its own, with nothing inherited but
 * the three standard descriptors and an environment. Safe for use by several threads.
 */
public final class Spawner {
  /** Instead of a descriptor: /dev/null. */
  public static final int DEV_NULL = -1;

  private static final Bytes SHELL = Bytes.utf8("/bin/sh");
  private static final int O_RDONLY = 0;
  private static final int O_WRONLY = 1;
  private static final int FIRST_AFTER_STANDARD = 3;
  // Several times what actions, attributes or a set of signals need in any C library.
  private static final int ROOM = 1024;
  private static final int SET_SIGNAL_DEFAULTS = 0x04;
  private static final int SET_SIGNAL_MASK = 0x08;
  // Descriptors that other threads may open between listing and starting, where none closes all.
  private static final int SPARE_DESCRIPTORS = 64;

  private final Memory devNull = new Memory(16);
  private final boolean onlyOldCalls;
  private final Memory attributes;
  private final List<Bytes> inherited;

  /**
   * A spawner of children that inherit {@code environment}.
   *
   * @param onlyOldCalls to do without what came with Linux 5.3 and glibc 2.34
   */
  public Spawner(Environment environment, boolean onlyOldCalls) {
    this.onlyOldCalls = onlyOldCalls;
    devNull.setString(0, "/dev/null");
    attributes = attributes();
    inherited = environment.entries();
  }

  /**
   * Starts a program's file with all its arguments, from its name on. One that may be executed but
   * is in no format that the system knows (a script without its first line) is run by /bin/sh, as
   * execvp(3) does.
   *
   * @param variables added to the environment, each {@code NAME=value}
   * @param stdin descriptor to become standard input, or {@link #DEV_NULL}; so the others
   */
  public Child spawn(
      Bytes path, List<Bytes> arguments, List<Bytes> variables, int stdin, int stdout, int stderr)
      throws SpawnException {
    try (Memory actions = new Memory(ROOM)) {
      Libc.posix_spawn_file_actions_init(actions);
      try {
        connect(actions, 0, stdin);
        connect(actions, 1, stdout);
        connect(actions, 2, stderr);
        closeOthers(actions);
        return start(path, arguments, variables, actions);
      } catch (SpawnException e) {
        if (!e.isOfUnknownFormat() || path.equals(SHELL)) {
          throw e;
        }
        List<Bytes> script = new ArrayList<>(arguments);
        script.set(0, SHELL);
        script.add(1, path);
        return spawn(SHELL, script, variables, stdin, stdout, stderr);
      } finally {
        Libc.posix_spawn_file_actions_destroy(actions);
      }
    }
  }

  private Child start(Bytes path, List<Bytes> arguments, List<Bytes> variables, Pointer actions)
      throws SpawnException {
    List<Bytes> environment = new ArrayList<>(inherited);
    environment.addAll(variables);
    try (Memory pid = new Memory(Integer.BYTES);
        Memory file = strings(List.of(path));
        Memory argv = strings(arguments);
        Memory envp = strings(environment)) {
      int error = Libc.posix_spawn(pid, file.getPointer(0), actions, attributes, argv, envp);
      if (error != 0) {
        throw new SpawnException(error);
      }
      return new Child(pid.getInt(0), !onlyOldCalls && !Libc.MACOS);
    }
  }

  /** As C wants them: pointers with a null at their end, then the strings that they point to. */
  private static Memory strings(List<Bytes> all) {
    int pointers = (all.size() + 1) * Long.BYTES;
    int size = pointers;
    for (Bytes string : all) {
      size += string.size() + 1;
    }
    Memory memory = new Memory(size);
    ByteBuffer image = ByteBuffer.allocate(size).order(ByteOrder.nativeOrder()).position(pointers);
    for (int i = 0; i < all.size(); i++) {
      image.putLong(i * Long.BYTES, Pointer.nativeValue(memory) + image.position());
      image.put(all.get(i).array()).put((byte) 0);
    }
    memory.write(0, image.array(), 0, size);
    return memory;
  }

  private void connect(Pointer actions, int standard, int fd) {
    if (fd == DEV_NULL) {
      int flags = standard == 0 ? O_RDONLY : O_WRONLY;
      Libc.posix_spawn_file_actions_addopen(actions, standard, devNull, flags, 0);
    } else {
      Libc.posix_spawn_file_actions_adddup2(actions, fd, standard);
    }
  }

  private void closeOthers(Pointer actions) {
    if (Libc.SPAWN_CLOSE_BY_DEFAULT != 0) {
      return;
    }
    if (!onlyOldCalls && Libc.CloseFrom.AVAILABLE) {
      Libc.CloseFrom.posix_spawn_file_actions_addclosefrom_np(actions, FIRST_AFTER_STANDARD);
      return;
    }
    // Sockets of the JVM are not close-on-exec, so each is closed by its number, open or not.
    int last = FIRST_AFTER_STANDARD + SPARE_DESCRIPTORS;
    String[] open = new File("/proc/self/fd").list();
    for (String fd : open == null ? new String[0] : open) {
      last = Math.max(last, Integer.parseInt(fd) + SPARE_DESCRIPTORS);
    }
    for (int fd = FIRST_AFTER_STANDARD; fd <= last; fd++) {
      Libc.posix_spawn_file_actions_addclose(actions, fd);
    }
  }

  /**
   * What every child starts with: no signal blocked or ignored, as the JVM has some, and a session
   * of its own, which a terminal's Ctrl-C does not reach. Made once and never freed.
   */
  private static Memory attributes() {
    Memory attributes = new Memory(ROOM);
    attributes.clear();
    Libc.posix_spawnattr_init(attributes);
    int flags =
        Libc.SPAWN_SETSID | SET_SIGNAL_DEFAULTS | SET_SIGNAL_MASK | Libc.SPAWN_CLOSE_BY_DEFAULT;
    Libc.posix_spawnattr_setflags(attributes, (short) flags);
    try (Memory set = new Memory(ROOM)) {
      set.clear();
      Libc.posix_spawnattr_setsigmask(attributes, set);
      Libc.sigfillset(set);
      Libc.sigdelset(set, Child.KILL);
      Libc.sigdelset(set, Libc.SIGSTOP);
      Libc.posix_spawnattr_setsigdefault(attributes, set);
    }
    // Inherited as ignored it would make the system reap our children itself: no exit codes.
    Libc.signal(Libc.SIGCHLD, null);
    return attributes;
  }
}
