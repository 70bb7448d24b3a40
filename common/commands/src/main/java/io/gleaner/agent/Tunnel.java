package io.gleaner.agent;

import io.gleaner.jvm.DaemonThreads;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Carries any number of {@link Channel}s over one pair of streams, such as the standard input and
 * output of ssh. Each side sends a heartbeat every second, and ends the tunnel when the other has
 * been silent for too long. It is thread-safe.
 *
 * <p>A frame consists of a type, a channel's id and a number. In a data frame, the number is the
 * length of the bytes that follow.
 */
public final class Tunnel implements AutoCloseable {
  /** The reason for the end of a tunnel that either side has closed. */
  public static final String CLOSED = "the connection was closed";

  static final int MAX_FRAME_BYTES = 32 * 1024;

  private static final Duration HEARTBEAT = Duration.ofSeconds(1);
  private static final byte[] NO_BYTES = {};

  // The types of frames.
  private static final int OPEN = 1;
  private static final int DATA = 2;
  private static final int CREDIT = 3;
  private static final int CLOSE = 4;
  private static final int PING = 5;

  private static final int LAST = 6;

  /** The final frame. Closing the stream is not enough, because a shell may also have it open. */
  private static final int END = 7;

  /** The end of the tunnel that this process has. Each numbers its channels differently. */
  public enum Side {
    COORDINATOR,
    AGENT
  }

  @SuppressWarnings("ArrayRecordComponent") // Frames are never compared.
  private record Frame(int type, int channel, int number, byte[] bytes) {}

  private final Map<Integer, Channel> channels = new ConcurrentHashMap<>();

  /** The frames to send. The channels' windows limit how much data waits here. */
  private final BlockingQueue<Frame> outgoing = new LinkedBlockingQueue<>();

  private final CompletableFuture<String> ended = new CompletableFuture<>();
  private final AtomicInteger nextId;
  private final AtomicBoolean last = new AtomicBoolean();
  private final CompletableFuture<Boolean> lastSent = new CompletableFuture<>();

  /**
   * Heartbeats sent since anything arrived. Counting them instead of measuring time keeps a process
   * that was suspended from blaming the other side.
   */
  private final AtomicInteger unanswered = new AtomicInteger();

  private Tunnel(Side side) {
    nextId = new AtomicInteger(side == Side.COORDINATOR ? 1 : 2);
  }

  /**
   * Starts a tunnel, which closes {@code out} when it ends.
   *
   * @param maxSilence how long the other side may be silent
   * @param acceptor receives each channel that the other side opens, and must not block
   */
  public static Tunnel start(
      Side side,
      InputStream in,
      OutputStream out,
      Duration maxSilence,
      Consumer<Channel> acceptor) {
    Tunnel tunnel = new Tunnel(side);
    DaemonThreads.start("tunnel-reader", () -> tunnel.read(new DataInputStream(in), acceptor));
    DaemonThreads.start("tunnel-writer", () -> tunnel.write(out));
    DaemonThreads.start("tunnel-heartbeat", () -> tunnel.beat(maxSilence));
    return tunnel;
  }

  /** Opens a channel without waiting for the other side. After the tunnel's end, it is broken. */
  public Channel open() {
    int id = nextId.getAndAdd(2);
    Channel channel = register(id);
    send(OPEN, id, 0, NO_BYTES);
    return channel;
  }

  /** Returns whether the tunnel has not ended. */
  public boolean isOpen() {
    return !ended.isDone();
  }

  /**
   * Tells the other side that no tunnel will follow this one. The result completes when that has
   * been written, which may be never.
   */
  public CompletableFuture<Boolean> markAsLast() {
    if (!last.getAndSet(true)) {
      send(LAST, 0, 0, NO_BYTES);
    }
    return lastSent;
  }

  /** Returns whether either side has called {@link #markAsLast}. */
  boolean isLast() {
    return last.get();
  }

  /** Returns for about how long nothing has arrived. */
  public Duration silence() {
    return HEARTBEAT.multipliedBy(unanswered.get());
  }

  /** Waits until the tunnel has ended, and returns the reason as a clause for the user. */
  public String awaitEnd() {
    return ended.join();
  }

  /** Ends the tunnel after the frames that are waiting to be sent. */
  @Override
  public void close() {
    end(CLOSED);
  }

  void sendData(int channel, byte[] bytes) {
    send(DATA, channel, bytes.length, bytes);
  }

  void sendCredit(int channel, int bytes) {
    send(CREDIT, channel, bytes, NO_BYTES);
  }

  void sendClose(int channel) {
    if (channels.remove(channel) != null) {
      send(CLOSE, channel, 0, NO_BYTES);
    }
  }

  private void send(int type, int channel, int number, byte[] bytes) {
    if (!ended.isDone()) {
      outgoing.add(new Frame(type, channel, number, bytes));
    }
  }

  private Channel register(int id) {
    Channel channel = new Channel(this, id);
    channels.put(id, channel);
    if (ended.isDone()) {
      channel.broken(ended.join());
    }
    return channel;
  }

  private void end(String reason) {
    if (ended.complete(reason)) {
      outgoing.add(new Frame(END, 0, 0, NO_BYTES));
      channels.values().forEach(channel -> channel.broken(reason));
    }
  }

  private void read(DataInputStream in, Consumer<Channel> acceptor) {
    try {
      while (true) {
        int type = in.readUnsignedByte();
        if (type < OPEN || type > END) {
          end("another program wrote to the connection");
          return;
        }
        int id = in.readInt();
        int number = in.readInt();
        unanswered.set(0);
        if (type == END || !isOpen()) {
          close();
          return;
        } else if (type == LAST) {
          last.set(true);
        } else if (type == OPEN) {
          acceptor.accept(register(id));
        } else if (type != PING) {
          deliver(type, id, number, in);
        }
      }
    } catch (IOException e) {
      close();
    }
  }

  private void deliver(int type, int id, int number, DataInputStream in) throws IOException {
    byte[] bytes = type == DATA ? in.readNBytes(Math.max(0, number)) : NO_BYTES;
    if (type == DATA && bytes.length != number) {
      throw new EOFException();
    }
    Channel channel = type == CLOSE ? channels.remove(id) : channels.get(id);
    if (channel == null) {
      // This side has closed the channel meanwhile.
      return;
    }
    switch (type) {
      case DATA -> channel.received(bytes);
      case CREDIT -> channel.credited(number);
      default -> channel.closedByPeer();
    }
  }

  private void write(OutputStream stream) {
    try (DataOutputStream out =
        new DataOutputStream(new BufferedOutputStream(stream, 2 * MAX_FRAME_BYTES))) {
      Frame frame;
      do {
        frame = outgoing.take();
        out.writeByte(frame.type());
        out.writeInt(frame.channel());
        out.writeInt(frame.number());
        out.write(frame.bytes());
        if (frame.type() == LAST) {
          out.flush();
          lastSent.complete(true);
        } else if (outgoing.isEmpty()) {
          out.flush();
        }
      } while (frame.type() != END);
    } catch (IOException | InterruptedException e) {
      close();
    }
  }

  private void beat(Duration maxSilence) {
    while (!ended.isDone()) {
      send(PING, 0, 0, NO_BYTES);
      LockSupport.parkNanos(HEARTBEAT.toNanos());
      unanswered.incrementAndGet();
      if (silence().compareTo(maxSilence) > 0) {
        end("no answer for %s s".formatted(maxSilence.toSeconds()));
      }
    }
  }
}
