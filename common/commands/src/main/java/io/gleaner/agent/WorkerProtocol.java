package io.gleaner.agent;

import io.gleaner.failure.ExitCode;
import io.gleaner.item.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The messages on the channel of one worker. The coordinator opens the channel and sends a {@link
 * Watch}, then a {@link Launch} if the worker is new, and later {@link #STOP} or {@link #KILL}. The
 * agent sends {@link Report}s, of which {@link #EXIT} is the last. The coordinator confirms that
 * one by closing the channel.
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

  /**
   * Reports the exit code in decimal digits, when the worker's commands are gone too. The report is
   * empty if some of them could not be killed.
   */
  public static final byte EXIT = 5;

  private WorkerProtocol() {}

  /** Returns whether this is the exit code of a worker that has done nothing wrong. */
  public static boolean isOrderly(int exitCode) {
    return Stream.of(ExitCode.COMPLETE, ExitCode.JOB_FAILED, ExitCode.STOPPED)
        .anyMatch(it -> it.code() == exitCode);
  }

  /**
   * Names the worker that a channel is for.
   *
   * @param from the number of the first report to send, {@link #NEW_WORKER} or {@link #UNSENT}
   * @param redis the current URI of the run's private Redis, or empty if it has none
   */
  public record Watch(String id, long from, String redis) {
    /** Says that a {@link Launch} follows. */
    public static final long NEW_WORKER = -1;

    /** Asks for the reports that the agent could not send to an earlier run. */
    public static final long UNSENT = -2;

    /** Returns the message. */
    public byte[] encode() {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      writeBytes(out, Bytes.utf8(id));
      writeLong(out, from);
      writeBytes(out, Bytes.utf8(redis));
      return out.toByteArray();
    }

    static Watch read(DataInputStream in) throws IOException {
      return new Watch(readBytes(in).text(), in.readLong(), readBytes(in).text());
    }

    @Override
    public String toString() {
      return "a request for worker " + id;
    }
  }

  /**
   * How to start a worker. The agent supplies the Java and the class path.
   *
   * @param subfolder the worker's working folder, relative to the agent's; it is created
   * @param arguments options for the JVM, the main class, and its arguments
   * @param variables additions to the environment as NAME=value; they may contain passwords
   * @param command the words of the command for each item, or none for a Java handler
   */
  public record Launch(
      String subfolder, List<String> arguments, List<String> variables, List<Bytes> command) {
    /** Returns the message. */
    public byte[] encode() {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      writeBytes(out, Bytes.utf8(subfolder));
      writeList(out, arguments.stream().map(Bytes::utf8).toList());
      writeList(out, variables.stream().map(Bytes::utf8).toList());
      writeList(out, command);
      return out.toByteArray();
    }

    static Launch read(DataInputStream in) throws IOException {
      return new Launch(
          readBytes(in).text(),
          readList(in).stream().map(Bytes::text).toList(),
          readList(in).stream().map(Bytes::text).toList(),
          readList(in));
    }

    @Override
    public String toString() {
      return "a launch, whose variables may be secret";
    }
  }

  /**
   * A message from the agent, whose type is {@link #OUTPUT}, {@link #ERROR} or {@link #EXIT}. A
   * worker's reports are numbered from 0.
   */
  public record Report(byte type, long number, Bytes content) {
    byte[] encode() {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      out.write(type);
      writeLong(out, number);
      writeBytes(out, content);
      return out.toByteArray();
    }

    /** Waits for the next report. */
    public static Report read(DataInputStream in) throws IOException {
      return new Report(in.readByte(), in.readLong(), readBytes(in));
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

  private static void writeLong(ByteArrayOutputStream out, long number) {
    out.writeBytes(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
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
