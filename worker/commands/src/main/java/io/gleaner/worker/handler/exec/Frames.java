package io.gleaner.worker.handler.exec;

import java.nio.ByteBuffer;

/**
 * Splits the output of a shared Python process into frames. Each has a kind (1 byte), a slot (4)
 * and the length of its data (4). Not thread-safe.
 */
final class Frames {
  /** Something that a call has printed. */
  static final byte LOG = 'L';

  /** A part of a long reply. */
  static final byte PIECE = 'P';

  /** A reply, or the last part of a long one. */
  static final byte REPLY = 'R';

  /** Shows that the event loop has come round. */
  static final byte BEAT = 'B';

  private static final int HEADER_BYTES = 1 + 2 * Integer.BYTES;

  /** See FRAME_BYTES in sharing.py. */
  private static final int MAX_DATA_BYTES = 1 << 16;

  private final ByteBuffer buffer = ByteBuffer.allocate(HEADER_BYTES + MAX_DATA_BYTES);
  private final Receiver receiver;

  /** Receives each complete frame. */
  @FunctionalInterface
  interface Receiver {
    void accept(byte kind, int slot, byte[] data);
  }

  Frames(Receiver receiver) {
    this.receiver = receiver;
  }

  /** Processes the first {@code count} bytes of the array. */
  void add(byte[] bytes, int count) {
    int at = 0;
    while (at < count) {
      int length = Math.min(count - at, buffer.remaining());
      buffer.put(bytes, at, length).flip();
      at += length;
      while (hasWholeFrame()) {
        byte kind = buffer.get();
        int slot = buffer.getInt();
        byte[] data = new byte[buffer.getInt()];
        buffer.get(data);
        receiver.accept(kind, slot, data);
      }
      buffer.compact();
    }
  }

  private boolean hasWholeFrame() {
    if (buffer.remaining() < HEADER_BYTES) {
      return false;
    }
    int length = buffer.getInt(buffer.position() + 1 + Integer.BYTES);
    if (length < 0 || length > MAX_DATA_BYTES) {
      throw new IllegalStateException(
          "Something in the Python process has written to Gleaner's own pipe.");
    }
    return buffer.remaining() >= HEADER_BYTES + length;
  }
}
