package io.gleaner.worker.handler.posix;

import com.sun.jna.Memory;
import com.sun.jna.Pointer;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import java.io.File;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * Starts programs with posix_spawn(3). Each gets its own process group and none of the JVM's own
 * file descriptors. This class is thread-safe.
 */
public final class Spawner {
  /** Pass this instead of a descriptor to connect a stream to /dev/null. */
  public static final int DEV_NULL = -1;

  private static final Bytes SHELL = Bytes.utf8("/bin/sh");
  private static final int O_RDONLY = 0;
  private static final int O_WRONLY = 1;
  // The bytes to allocate for file actions, attributes or a signal set. This is several times what
  // any C library needs.
  private static final int STRUCT_BYTES = 1024;
  private static final int SET_PROCESS_GROUP = 0x02;
  private static final int SET_SIGNAL_DEFAULTS = 0x04;
  private static final int SET_SIGNAL_MASK = 0x08;
  // When descriptors must be closed one by one, close this many beyond the highest open one,
  // because other threads may open more before the child starts.
  private static final int SPARE_DESCRIPTORS = 64;

  private final Memory devNull = new Memory(16);
  private final boolean onlyOldCalls;
  private final Memory attributes;
  private final List<Bytes> inherited;
  private final InheritedDescriptors descriptors;
  private final List<Integer> kept;
  private final List<Bytes> launcher;

  /** The actions that close the JVM's descriptors, or none if they must be closed one by one. */
  private final List<FileAction> closing;

  private Spawner(
      Environment environment,
      boolean onlyOldCalls,
      InheritedDescriptors descriptors,
      List<Integer> kept,
      List<Bytes> launcher) {
    this.onlyOldCalls = onlyOldCalls;
    this.descriptors = descriptors;
    this.kept = kept;
    this.launcher = launcher;
    // A descriptor above the limit on open files can stay open, but cannot be moved.
    boolean canCloseAtOnce =
        !onlyOldCalls
            && Libc.CloseFrom.AVAILABLE
            && kept.stream().allMatch(fd -> fd < OpenFileLimit.soft());
    this.closing = canCloseAtOnce ? FileAction.keepingOnly(kept) : List.of();
    devNull.setString(0, "/dev/null");
    attributes = attributes(onlyOldCalls);
    inherited = environment.entries();
  }

  /**
   * Returns a spawner for the user's programs, which get the descriptors and the limit on open
   * files that Gleaner was called with.
   *
   * @param onlyOldCalls true to avoid the features added in Linux 5.3 and in glibc 2.26 or later,
   *     as on an older system
   */
  public static Spawner forCommands(Environment environment, boolean onlyOldCalls) {
    InheritedDescriptors descriptors = InheritedDescriptors.of(System.getenv());
    return new Spawner(
        environment, onlyOldCalls, descriptors, descriptors.open(), OpenFileLimit.launcher());
  }

  /** Returns a spawner for a process of the worker's own, which gets these descriptors beyond 2. */
  static Spawner forHelper(Environment environment, List<Integer> descriptors) {
    return new Spawner(
        environment, /* onlyOldCalls= */ false, InheritedDescriptors.NONE, descriptors, List.of());
  }

  /**
   * Starts a program. An executable file in an unknown format, such as a script without a #! line,
   * is run by /bin/sh, as execvp(3) does.
   *
   * @param arguments all arguments, beginning with the program's name
   * @param variables the {@code NAME=value} entries to add to the environment
   * @param streams the descriptors that become the program's 0, 1, 2 and so on; each may be {@link
   *     #DEV_NULL}
   */
  public Child spawn(Bytes path, List<Bytes> arguments, List<Bytes> variables, int... streams)
      throws SpawnException {
    try (Memory actions = new Memory(STRUCT_BYTES)) {
      check(Libc.posix_spawn_file_actions_init(actions));
      try {
        for (int number = 0; number < streams.length; number++) {
          connect(actions, number, streams[number]);
        }
        closeOthers(actions);
        descriptors.addTo(actions);
        if (launcher.isEmpty()) {
          return start(path, arguments, variables, actions);
        }
        List<Bytes> launched = new ArrayList<>(launcher);
        launched.addAll(arguments);
        return start(launcher.get(0), launched, variables, actions);
      } catch (SpawnException e) {
        if (!e.isUnknownFormat() || path.equals(SHELL)) {
          throw e;
        }
        List<Bytes> script = new ArrayList<>(arguments);
        script.set(0, SHELL);
        script.add(1, path);
        return spawn(SHELL, script, variables, streams);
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
      return OrphanReaper.exempt(() -> {
        check(Libc.posix_spawn(pid, file.getPointer(0), actions, attributes, argv, envp));
        return new Child(pid.getInt(0), !onlyOldCalls && !Libc.MACOS);
      });
    }
  }

  /**
   * Builds a C string array in one allocation: a null-terminated list of pointers, followed by the
   * strings.
   */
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

  private void connect(Pointer actions, int number, int fd) throws SpawnException {
    if (fd == DEV_NULL) {
      int flags = number == 0 ? O_RDONLY : O_WRONLY;
      check(Libc.posix_spawn_file_actions_addopen(actions, number, devNull, flags, 0));
    } else {
      check(Libc.posix_spawn_file_actions_adddup2(actions, fd, number));
    }
  }

  private static void check(int error) throws SpawnException {
    if (error != 0) {
      throw new SpawnException(error);
    }
  }

  private void closeOthers(Pointer actions) {
    if (Libc.SPAWN_CLOSE_BY_DEFAULT != 0) {
      return;
    }
    if (closing.isEmpty()) {
      closeOneByOne(actions);
    }
    for (FileAction action : closing) {
      if (action instanceof FileAction.Duplicate copy) {
        Libc.posix_spawn_file_actions_adddup2(actions, copy.from(), copy.to());
      } else if (action instanceof FileAction.Close close) {
        Libc.posix_spawn_file_actions_addclose(actions, close.descriptor());
      } else if (action instanceof FileAction.CloseFrom rest) {
        Libc.CloseFrom.posix_spawn_file_actions_addclosefrom_np(actions, rest.descriptor());
      }
    }
  }

  /**
   * The JVM's sockets are not close-on-exec, so this closes every number that it may have used,
   * whether it is open or not. Errors are ignored: they mean that the number is above the limit on
   * open files, and so is not open.
   */
  private void closeOneByOne(Pointer actions) {
    int highest = FileAction.FIRST_AFTER_STANDARD;
    String[] open = new File("/proc/self/fd").list();
    for (String name : open == null ? new String[0] : open) {
      int fd = Integer.parseInt(name);
      if (!kept.contains(fd)) {
        highest = Math.max(highest, fd);
      }
    }
    for (int fd = FileAction.FIRST_AFTER_STANDARD; fd <= highest + SPARE_DESCRIPTORS; fd++) {
      if (!kept.contains(fd)) {
        Libc.posix_spawn_file_actions_addclose(actions, fd);
      }
    }
  }

  /**
   * Builds the spawn attributes shared by all children. They reset the signals that the JVM blocks
   * or ignores, and start a new session, which a terminal's Ctrl-C does not reach. glibc before
   * 2.26 cannot start a session, so there the child only gets its own process group.
   */
  private static Memory attributes(boolean onlyOldCalls) {
    Memory attributes = new Memory(STRUCT_BYTES);
    attributes.clear();
    Libc.posix_spawnattr_init(attributes);
    if ((onlyOldCalls || !setFlags(attributes, Libc.SPAWN_SETSID))
        && !setFlags(attributes, SET_PROCESS_GROUP | Libc.SPAWN_USEVFORK)) {
      // A child in the worker's own process group could not be killed together with its
      // descendants.
      throw GleanerException.configuration(
          "This system's C library cannot start a command in a process group of its own.");
    }
    try (Memory set = new Memory(STRUCT_BYTES)) {
      set.clear();
      Libc.posix_spawnattr_setsigmask(attributes, set);
      Libc.sigfillset(set);
      Libc.sigdelset(set, Child.KILL);
      Libc.sigdelset(set, Libc.SIGSTOP);
      Libc.posix_spawnattr_setsigdefault(attributes, set);
    }
    // Reset SIGCHLD. If it was inherited as ignored, the system would reap children automatically
    // and their exit codes would be lost.
    Libc.signal(Libc.SIGCHLD, null);
    return attributes;
  }

  private static boolean setFlags(Memory attributes, int grouping) {
    int flags = grouping | SET_SIGNAL_DEFAULTS | SET_SIGNAL_MASK | Libc.SPAWN_CLOSE_BY_DEFAULT;
    return Libc.posix_spawnattr_setflags(attributes, (short) flags) == 0;
  }
}
