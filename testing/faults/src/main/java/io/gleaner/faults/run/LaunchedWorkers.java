package io.gleaner.faults.run;

import io.gleaner.faults.evidence.EventKind;
import io.gleaner.faults.fault.Target;
import io.gleaner.faults.process.Polling;
import io.gleaner.faults.process.ProcFs;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds the workers that coordinators launch in the process list, and watches them until they exit.
 */
final class LaunchedWorkers implements AutoCloseable {
  private static final long LOOK_MILLIS = 20;
  private static final int LOOKS_A_SEARCH = 10;

  /**
   * A new process may be about to exec another program, so its command line is read several times.
   */
  private static final int MOST_LOOKS = 5;

  private final String job;
  private final Journal journal;
  private final Map<Long, Integer> looked = new HashMap<>();
  private final Map<Long, String> alive = new ConcurrentHashMap<>();
  private volatile boolean closed;

  LaunchedWorkers(String job, Journal journal) {
    this.job = job;
    this.journal = journal;
  }

  void watch() {
    Thread thread = new Thread(this::watching, "launched workers");
    thread.setDaemon(true);
    thread.start();
  }

  List<Target> targets() {
    return alive.entrySet().stream().map(e -> new Target(e.getValue(), e.getKey())).toList();
  }

  @Override
  public void close() {
    closed = true;
  }

  private void watching() {
    int looks = 0;
    while (!closed) {
      if (looks++ % LOOKS_A_SEARCH == 0) {
        search();
      }
      for (Target target : targets()) {
        if (!ProcFs.alive(target.pid())) {
          alive.remove(target.pid());
          journal.note(EventKind.GONE, target.id(), "-");
        }
      }
      if (!Polling.pause(LOOK_MILLIS)) {
        return;
      }
    }
  }

  private void search() {
    List<Long> pids = ProcFs.pids();
    looked.keySet().retainAll(pids);
    for (long pid : pids) {
      if (alive.containsKey(pid) || looked.merge(pid, 1, Integer::sum) > MOST_LOOKS) {
        continue;
      }
      List<String> words = ProcFs.commandLine(pid);
      int id = words.indexOf("--id") + 1;
      // Between fork and exec, a worker's child has the worker's command line. The parent of a
      // child that has just ended cannot be looked up, so a known id is rejected too.
      if (words.contains("--launched")
          && words.contains(job)
          && id > 0
          && !alive.containsValue(words.get(id))
          && !ProcFs.commandLine(ProcFs.parent(pid)).contains(words.get(id))) {
        alive.put(pid, words.get(id));
      }
    }
  }
}
