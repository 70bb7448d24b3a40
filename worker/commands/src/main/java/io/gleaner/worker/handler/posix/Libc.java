package io.gleaner.worker.handler.posix;

import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import com.sun.jna.Platform;
import com.sun.jna.Pointer;
import org.jspecify.annotations.Nullable;

/**
 * Direct JNA bindings to the C library that this process is linked with. The top-level class has
 * only functions that exist on every supported system, and assumes 64-bit types. Variadic functions
 * are omitted because their calling convention differs on some systems.
 */
final class Libc {
  // Error numbers: no such process, and interrupted by a signal.
  static final int ESRCH = 3;
  static final int EINTR = 4;

  // The following constants differ between macOS and Linux. On Linux they are the same for x86_64
  // and aarch64, and for glibc and musl. Constants defined elsewhere are the same on all systems.
  static final boolean MACOS = Platform.isMac();
  static final int EAGAIN = MACOS ? 35 : 11;
  static final int SIGCHLD = MACOS ? 20 : 17;
  static final int SIGSTOP = MACOS ? 17 : 19;
  static final int WNOWAIT = MACOS ? 0x20 : 0x0100_0000;
  static final int SPAWN_SETSID = MACOS ? 0x0400 : 0x80;

  /**
   * The POSIX_SPAWN_USEVFORK flag. Without it, glibc before 2.24 returns from posix_spawn before
   * the child has its own process group.
   */
  static final int SPAWN_USEVFORK = MACOS ? 0 : 0x40;

  /**
   * The flag that makes posix_spawn close every descriptor that the file actions do not mention, or
   * 0 if the system has no such flag.
   */
  static final int SPAWN_CLOSE_BY_DEFAULT = MACOS ? 0x4000 : 0;

  /**
   * The number of bytes that can be written without blocking to a pipe that poll(2) reported as
   * writable.
   */
  static final int PIPE_BUF = MACOS ? 512 : 4096;

  static {
    NativeLibraryFolder.choose();
    Native.register(Libc.class, NativeLibrary.getProcess());
  }

  static native int getrlimit(int resource, Pointer limits);

  static native int setrlimit(int resource, Pointer limits);

  /** Returns the soft limit on a resource, or {@link Long#MAX_VALUE} if there is none. */
  static long softLimit(int resource) {
    try (Memory limits = new Memory(2 * Long.BYTES)) {
      return getrlimit(resource, limits) != 0 || limits.getLong(0) < 0
          ? Long.MAX_VALUE
          : limits.getLong(0);
    }
  }

  static native int pipe(Pointer fds);

  static native int close(int fd);

  static native long read(int fd, Pointer buffer, long count);

  static native long write(int fd, Pointer buffer, long count);

  static native int poll(Pointer fds, long count, int timeoutMillis);

  static native Pointer signal(int signal, @Nullable Pointer action);

  static native int access(Pointer path, int mode);

  static native int kill(int pid, int signal);

  static native int getpgid(int pid);

  static native int getsid(int pid);

  static native int waitpid(int pid, Pointer status, int options);

  static native int wait4(int pid, Pointer status, int options, Pointer usage);

  static native int getrusage(int who, Pointer usage);

  static native int waitid(int idType, int id, Pointer info, int options);

  static native String strerror(int errno);

  static native int sigfillset(Pointer set);

  static native int sigdelset(Pointer set, int signal);

  static native int posix_spawn(
      Pointer pid, Pointer path, Pointer actions, Pointer attributes, Pointer argv, Pointer envp);

  static native int posix_spawn_file_actions_init(Pointer actions);

  static native int posix_spawn_file_actions_destroy(Pointer actions);

  static native int posix_spawn_file_actions_adddup2(Pointer actions, int fd, int newFd);

  static native int posix_spawn_file_actions_addclose(Pointer actions, int fd);

  static native int posix_spawn_file_actions_addopen(
      Pointer actions, int fd, Pointer path, int flags, int mode);

  static native int posix_spawnattr_init(Pointer attributes);

  static native int posix_spawnattr_setflags(Pointer attributes, short flags);

  static native int posix_spawnattr_setsigmask(Pointer attributes, Pointer set);

  static native int posix_spawnattr_setsigdefault(Pointer attributes, Pointer set);

  /**
   * Functions that exist only on Linux, in every C library. This class is not loaded on other
   * systems.
   */
  static final class Linux {
    static {
      Native.register(Linux.class, NativeLibrary.getProcess());
    }

    static native int fcntl(int fd, int command, int argument);

    static native int open(Pointer path, int flags);

    static native int mkfifo(Pointer path, int mode);

    static native int execv(Pointer path, Pointer argv);

    static native int pipe2(Pointer fds, int flags);

    /** Used to call pidfd_open(2), for which older C libraries have no wrapper. */
    static native long syscall(long number, int first, int second);
  }

  /**
   * The file action that closes all of a child's descriptors from a given number upwards. It exists
   * in glibc 2.34 and later, but not in musl.
   */
  static final class CloseFrom {
    static final boolean AVAILABLE = register();

    static native int posix_spawn_file_actions_addclosefrom_np(Pointer actions, int fd);

    private static boolean register() {
      try {
        Native.register(CloseFrom.class, NativeLibrary.getProcess());
        return true;
      } catch (UnsatisfiedLinkError absent) {
        return false;
      }
    }
  }
}
