package io.gleaner.agent;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;

/**
 * The dialogue on a channel that brings software or an image to a host. Each message is a list of
 * texts.
 *
 * <ol>
 *   <li>The coordinator names the folder that has the files. The agent answers with the identity of
 *       its own folder of that name (empty if it has none), and with its platform.
 *   <li>The coordinator names a file that exists only if the folder is shared (or nothing), and
 *       makes an {@link Offer}.
 *   <li>The agent sends {@link Reply}s, up to a final one.
 * </ol>
 */
public final class ShipmentProtocol {
  /** The first byte on such a channel. That of a worker's channel is 0, as part of a length. */
  public static final byte MARK = 1;

  private ShipmentProtocol() {}

  /** The first text of the agent's messages about an offer. */
  public enum Reply {
    /** The host sees the original files. This is final. */
    SHARED,
    /** A sentence for the user follows. */
    PROGRESS,
    /**
     * Asks for a tar archive, compressed with gzip, in pieces that follow their length and end with
     * an empty one. The folder of the copy and the output of the check follow.
     */
    SEND,
    /** The folder of the complete copy follows. This is final. */
    DONE,
    /** The reason follows. This is final. */
    FAILED
  }

  /**
   * What the coordinator can send.
   *
   * @param digest identifies the content
   * @param bytes the space that a copy needs
   * @param check a shell script that prints what else on the host a copy depends on
   * @param finish a shell script that runs in the unpacked copy, with the check's output as $1
   * @param flaw what is wrong with a copy that is sent now, or an empty text. A host uses such a
   *     copy only as long as it has no sound one and cannot get one.
   */
  public record Offer(String digest, long bytes, String check, String finish, String flaw) {
    /** Describes files of which a sound copy can be sent. */
    public Offer(String digest, long bytes, String check, String finish) {
      this(digest, bytes, check, finish, "");
    }

    /** Returns the message. */
    public byte[] encode() throws IOException {
      return message(digest, Long.toString(bytes), check, finish, flaw);
    }

    static Offer read(DataInputStream in) throws IOException {
      List<String> texts = readMessage(in);
      return new Offer(
          texts.get(0), Long.parseLong(texts.get(1)), texts.get(2), texts.get(3), texts.get(4));
    }
  }

  /** Encodes a message. */
  public static byte[] message(String... texts) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    out.writeByte(texts.length);
    for (String text : texts) {
      out.writeUTF(text);
    }
    return bytes.toByteArray();
  }

  /** Waits for the next message. */
  public static List<String> readMessage(DataInputStream in) throws IOException {
    List<String> texts = new ArrayList<>();
    for (int left = in.readByte(); left > 0; left--) {
      texts.add(in.readUTF());
    }
    return texts;
  }

  /** Returns a folder's inode number and change time, or an empty text if it does not exist. */
  public static String identity(Path folder) {
    try {
      FileTime changed = (FileTime) Files.getAttribute(folder, "unix:ctime");
      return Files.getAttribute(folder, "unix:ino") + " " + changed.toInstant().getEpochSecond();
    } catch (IOException e) {
      return "";
    }
  }
}
