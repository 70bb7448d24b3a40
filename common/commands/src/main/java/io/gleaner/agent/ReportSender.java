package io.gleaner.agent;

import io.gleaner.agent.WorkerProtocol.Report;
import io.gleaner.agent.WorkerProtocol.Watch;
import io.gleaner.item.Bytes;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Sends a worker's reports to its current channel. It keeps the latest ones, so that the next
 * channel can continue where the coordinator stopped receiving. It is thread-safe.
 */
final class ReportSender {
  private static final int MAX_KEPT_BYTES = 256 * 1024;

  private final Deque<byte[]> kept = new ArrayDeque<>();
  private int keptBytes;
  private long count;
  private long sent;
  private boolean ended;
  private @Nullable Channel channel;

  /** Sends a report. It waits for a slow channel, but not if there is none. */
  synchronized void send(byte type, Bytes content) {
    if (ended) {
      return;
    }
    ended = type == WorkerProtocol.EXIT;
    byte[] report = new Report(type, count++, content).encode();
    kept.add(report);
    keptBytes += report.length;
    trimTo(MAX_KEPT_BYTES);
    write(report, count - 1);
  }

  /** Continues on another channel, from the report that {@link Watch#from} names. */
  synchronized void continueOn(Channel next, long from) {
    channel = next;
    long wanted = from == Watch.UNSENT ? sent : from;
    // The exit is repeated, because a run may have been killed before it acted on it.
    long first = ended ? Math.min(wanted, count - 1) : wanted;
    long number = count - kept.size();
    for (byte[] report : kept) {
      if (number >= first) {
        write(report, number);
      }
      number++;
    }
  }

  /** Drops the oldest reports beyond this size, but never the latest one. */
  synchronized void trimTo(int bytes) {
    while (keptBytes > bytes && kept.size() > 1) {
      keptBytes -= kept.remove().length;
    }
  }

  private void write(byte[] report, long number) {
    try {
      if (channel != null) {
        channel.write(report);
        sent = number + 1;
      }
    } catch (IOException e) {
      channel = null;
    }
  }
}
