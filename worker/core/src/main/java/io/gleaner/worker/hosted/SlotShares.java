package io.gleaner.worker.hosted;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Divides a worker's slots among the Jobs that wait in line for them. It is a pure function. */
final class SlotShares {
  /**
   * This many Jobs share the slots even if each could use them all. Every Job that is being served
   * costs two connections, so further ones are served only if slots would otherwise be idle.
   */
  static final int MIN_JOBS_AT_ONCE = 4;

  private SlotShares() {}

  /**
   * What one Job asks for.
   *
   * @param demand how many slots it can use
   * @param current how many it has
   */
  record Request(int demand, int current) {}

  /**
   * Returns the number of slots for each Job of the line. The first Jobs get equal shares, up to
   * their demands. Slots that nobody asks for stay where they are, because giving one up ends the
   * Job's prefetching and splits its chunks.
   */
  static int[] divide(int slots, List<Request> line) {
    List<Integer> admitted = new ArrayList<>();
    long demanded = 0;
    for (int i = 0; i < line.size() && admitted.size() < slots; i++) {
      if (line.get(i).demand > 0 && (admitted.size() < MIN_JOBS_AT_ONCE || demanded < slots)) {
        admitted.add(i);
        demanded += line.get(i).demand;
      }
    }
    // Serving the smallest demands first leaves what they do not need to the others.
    admitted.sort(Comparator.comparingInt(i -> line.get(i).demand));
    int[] shares = new int[line.size()];
    int left = slots;
    int jobsLeft = admitted.size();
    for (int i : admitted) {
      shares[i] = Math.min(line.get(i).demand, left / jobsLeft--);
      left -= shares[i];
    }
    for (int i = 0; i < line.size(); i++) {
      int kept = Math.min(left, Math.max(0, line.get(i).current - shares[i]));
      shares[i] += kept;
      left -= kept;
    }
    return shares;
  }
}
