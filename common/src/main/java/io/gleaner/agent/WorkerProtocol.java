package io.gleaner.agent;

import io.gleaner.item.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The messages on the channel of one worker. The coordinator opens the channel and sends a {@link
 * Launch}, and later {@link #STOP} or {@link #KILL}. The agent sends {@link Report}s, of which
 * {@link #EXIT} is the last.
 */
public final class WorkerProtocol {
  /** Asks for SIGTERM. */
  public static final byte STOP = 1;

  /** Asks for SIGKILL. */
  public static final byte KILL = 2;

  /** Reports a piece of the worker's standard output. */
  public static final byte OUTPUT = 3;

  /** Reports a piece of the worker's standard error. */
  public static final byte ERROR = 4;

  /** Reports the exit code in decimal digits. The worker's commands are gone too. */
  public static final byte EXIT = 5;

  private WorkerProtocol() {}

  /**
   * How to start a worker. The agent supplies the Java and the class path.
   *
   * @param subfolder the worker's working folder, relative to the agent's; it is created
   * @param arguments options for the JVM, the main class, and its arguments
   * @param variables additions to the environment as NAME=value; they may contain passwords
   * @param command the words of the command for each item, or none for a Java handler
   */
  public record Launch(
      String id,
      String subfolder,
      List<String> arguments,
      List<String> variables,
      List<Bytes> command) {
    /** Returns the message. */
    public byte[] encode() {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      writeBytes(out, Bytes.utf8(id));
      writeBytes(out, Bytes.utf8(subfolder));
      writeList(out, arguments.stream().map(Bytes::utf8).toList());
      writeList(out, variables.stream().map(Bytes::utf8).toList());
      writeList(out, command);
      return out.toByteArray();
    }

    static Launch read(DataInputStream in) throws IOException {
      return new Launch(
          readBytes(in).text(),
          readBytes(in).text(),
          readList(in).stream().map(Bytes::text).toList(),
          readList(in).stream().map(Bytes::text).toList(),
          readList(in));
    }

    @Override
    public String toString() {
      return "the launch of worker " + id;
    }
  }

  /** A message from the agent, whose type is {@link #OUTPUT}, {@link #ERROR} or {@link #EXIT}. */
  public record Report(byte type, Bytes content) {
    byte[] encode() {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      out.write(type);
      writeBytes(out, content);
      return out.toByteArray();
    }

    /** Waits for the next report. */
    public static Report read(DataInputStream in) throws IOException {
      return new Report(in.readByte(), readBytes(in));
    }
  }

  private static void writeList(ByteArrayOutputStream out, List<Bytes> list) {
    writeInt(out, list.size());
    list.forEach(bytes -> writeBytes(out, bytes));
  }

  private static void writeBytes(ByteArrayOutputStream out, Bytes bytes) {
    writeInt(out, bytes.size());
    out.writeBytes(bytes.array());
  }

  private static void writeInt(ByteArrayOutputStream out, int number) {
    out.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
  }

  private static List<Bytes> readList(DataInputStream in) throws IOException {
    List<Bytes> list = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      list.add(readBytes(in));
    }
    return list;
  }

  private static Bytes readBytes(DataInputStream in) throws IOException {
    byte[] bytes = new byte[in.readInt()];
    in.readFully(bytes);
    return Bytes.wrap(bytes);
  }
}
