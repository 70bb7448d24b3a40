package io.gleaner.worker.handler.posix;

import java.io.File;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Finds the processes of commands, each of which leads a session. */
public final class Sessions {
  private static final int OWN_SESSION = Libc.getsid(0);

  private Sessions() {}

  /**
   * Returns the processes in the sessions of these leaders. Finds none on a system without /proc.
   */
  public static Map<Integer, List<Integer>> members(Set<Integer> leaders) {
    Map<Integer, List<Integer>> members = new HashMap<>();
    String[] names = new File("/proc").list();
    for (String name : names == null ? new String[0] : names) {
      if (Character.isDigit(name.charAt(0))) {
        int pid = Integer.parseInt(name);
        int leader = leaderOf(pid);
        if (leaders.contains(leader)) {
          members.computeIfAbsent(leader, _ -> new ArrayList<>()).add(pid);
        }
      }
    }
    return members;
  }

  /** Returns whether a signal to a leader's group reaches a process. */
  public static boolean isInGroup(int pid, int leader) {
    return Libc.getpgid(pid) == leader;
  }

  /**
   * Returns the leader of a process's session. With an old C library, commands stay in the worker's
   * session and only lead a process group.
   */
  static int leaderOf(int pid) {
    int session = Libc.getsid(pid);
    return session == OWN_SESSION ? Libc.getpgid(pid) : session;
  }
}
