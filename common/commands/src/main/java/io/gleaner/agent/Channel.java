package io.gleaner.agent;

import io.gleaner.jvm.DaemonThreads;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * A stream of bytes in each direction through a {@link Tunnel}. A writer waits while the other side
 * has a window's worth of bytes unread, so a slow reader holds up its own channel and no other.
 *
 * <p>Closing a channel ends both directions. The other side still reads what was written before.
 */
public final class Channel extends InputStream {
  static final int WINDOW_BYTES = 1024 * 1024;

  /**
   * The window of a relayed connection, which carries files and must fill a long line. Transfers
   * keep less in flight on a slow line by themselves.
   */
  private static final int RELAY_WINDOW_BYTES = 4 * WINDOW_BYTES;

  private final Tunnel tunnel;
  private final int id;
  private final Queue<ByteBuffer> incoming = new ArrayDeque<>();

  /** How many more bytes may be sent. */
  private long credit = WINDOW_BYTES;

  /** How many bytes were read since the other side last got credit. */
  private int consumed;

  private boolean closed;

  /** Why the tunnel ended while this channel was open, or null. */
  private @Nullable String failure;

  Channel(Tunnel tunnel, int id) {
    this.tunnel = tunnel;
    this.id = id;
  }

  /** Sends bytes, after waiting for room in the window. Throws if the channel has ended. */
  public synchronized void write(byte[] bytes) throws IOException {
    while (credit <= 0 && !closed) {
      await();
    }
    if (closed) {
      throw new IOException(failure == null ? "the channel is closed" : failure);
    }
    writeNow(bytes);
  }

  /** Sends a request without waiting for room in the window. Does nothing after the end. */
  public synchronized void writeNow(byte[] bytes) {
    credit -= bytes.length;
    for (int from = 0; from < bytes.length && !closed; from += Tunnel.MAX_FRAME_BYTES) {
      int to = Math.min(bytes.length, from + Tunnel.MAX_FRAME_BYTES);
      tunnel.sendData(id, Arrays.copyOfRange(bytes, from, to));
    }
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  /** Reads as any stream does. If the tunnel has ended, throws with the reason as the message. */
  @Override
  public synchronized int read(byte[] buffer, int offset, int length) throws IOException {
    while (length > 0 && incoming.isEmpty() && !closed) {
      await();
    }
    ByteBuffer next = incoming.peek();
    if (next == null) {
      if (failure != null) {
        throw new IOException(failure);
      }
      return length == 0 ? 0 : -1;
    }
    int count = Math.min(length, next.remaining());
    next.get(buffer, offset, count);
    if (!next.hasRemaining()) {
      incoming.remove();
    }
    consumed += count;
    if (consumed >= WINDOW_BYTES / 4) {
      tunnel.sendCredit(id, consumed);
      consumed = 0;
    }
    return count;
  }

  /**
   * Copies bytes between this channel and a socket until either ends, and then closes both. It
   * blocks meanwhile.
   */
  public void relay(SocketChannel socket) {
    widen();
    DaemonThreads.start("relay-from-socket", () -> copyFrom(socket));
    byte[] buffer = new byte[Tunnel.MAX_FRAME_BYTES];
    try (socket) {
      for (int count = read(buffer); count >= 0; count = read(buffer)) {
        // A blocking socket takes all bytes.
        socket.write(ByteBuffer.wrap(buffer, 0, count));
      }
    } catch (IOException e) {
      // The programs at both ends see their connection close, and deal with it.
    }
    close();
  }

  /** Gives this side the larger window that files need. Call it at most once. */
  public void widen() {
    credited(RELAY_WINDOW_BYTES - WINDOW_BYTES);
  }

  private void copyFrom(SocketChannel socket) {
    ByteBuffer buffer = ByteBuffer.allocate(Tunnel.MAX_FRAME_BYTES);
    try {
      while (socket.read(buffer.clear()) >= 0) {
        byte[] bytes = new byte[buffer.flip().remaining()];
        buffer.get(bytes);
        write(bytes);
      }
    } catch (IOException e) {
      // Closing the channel also ends the other direction, which closes the socket.
    }
    close();
  }

  @Override
  public synchronized void close() {
    tunnel.sendClose(id);
    closedByPeer();
  }

  synchronized void received(byte[] bytes) {
    incoming.add(ByteBuffer.wrap(bytes));
    notifyAll();
  }

  synchronized void credited(int bytes) {
    credit += bytes;
    notifyAll();
  }

  synchronized void closedByPeer() {
    closed = true;
    notifyAll();
  }

  synchronized void broken(String reason) {
    if (!closed) {
      failure = reason;
      closedByPeer();
    }
  }

  @SuppressWarnings("WaitNotInLoop") // The callers loop.
  private void await() throws InterruptedIOException {
    try {
      wait();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
  }
}
