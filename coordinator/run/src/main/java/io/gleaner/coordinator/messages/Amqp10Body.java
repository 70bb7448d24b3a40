package io.gleaner.coordinator.messages;

import io.gleaner.item.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/** Unwraps the text or the bytes of a message that an AMQP 1.0 producer has sent. */
final class Amqp10Body {
  private static final int DATA = 0x75;
  private static final int VALUE = 0x77;

  private Amqp10Body() {}

  /**
   * Returns the content of a body that is one string, one binary value, or data sections. Any other
   * body is returned as it is.
   */
  static Bytes unwrap(Bytes body) {
    ByteBuffer sections = ByteBuffer.wrap(body.array());
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    try {
      while (sections.hasRemaining()) {
        long kind = kindOfSection(sections);
        int length = kind == DATA || kind == VALUE ? lengthOfContent(sections) : -1;
        if (length < 0 || length > sections.remaining()) {
          return body;
        }
        content.write(body.array(), sections.position(), length);
        sections.position(sections.position() + length);
      }
      return Bytes.wrap(content.toByteArray());
    } catch (BufferUnderflowException e) {
      return body;
    }
  }

  /** Reads a section's descriptor, which is a zero and an unsigned number of one or eight bytes. */
  private static long kindOfSection(ByteBuffer sections) {
    return switch (sections.getShort()) {
      case 0x0053 -> Byte.toUnsignedLong(sections.get());
      case 0x0080 -> sections.getLong();
      default -> -1;
    };
  }

  /** Reads the type and the length of a binary value or a string. Returns -1 for another type. */
  private static int lengthOfContent(ByteBuffer sections) {
    return switch (Byte.toUnsignedInt(sections.get())) {
      case 0xa0, 0xa1 -> Byte.toUnsignedInt(sections.get());
      case 0xb0, 0xb1 -> sections.getInt();
      default -> -1;
    };
  }
}
