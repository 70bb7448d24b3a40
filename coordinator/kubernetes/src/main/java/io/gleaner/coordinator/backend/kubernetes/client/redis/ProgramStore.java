package io.gleaner.coordinator.backend.kubernetes.client.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gleaner.coordinator.backend.bundle.Bundle;
import java.io.BufferedOutputStream;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A connection to the Redis from which pods fetch the worker program.
 *
 * <p>The key {@code gleaner-program} is a list: the program's hash, followed by the pieces of its
 * archive. It is replaced atomically. A few commands suffice, so the class speaks the protocol
 * itself. Not thread-safe.
 */
final class ProgramStore implements Closeable {
  private static final String KEY = "gleaner-program";
  private static final String UPLOAD_KEY = KEY + "-upload";
  private static final int PIECE_BYTES = 1024 * 1024;
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final Socket socket;
  private final BufferedReader replies;
  private final OutputStream requests;

  private ProgramStore(Socket socket) throws IOException {
    this.socket = socket;
    this.replies = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
    this.requests = new BufferedOutputStream(socket.getOutputStream());
  }

  /** Connects to a Redis on 127.0.0.1. */
  static ProgramStore connect(int port, String password) throws IOException {
    Socket socket = new Socket(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), port);
    try {
      socket.setSoTimeout(Math.toIntExact(TIMEOUT.toMillis()));
      ProgramStore store = new ProgramStore(socket);
      store.call("AUTH", password);
      return store;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  boolean has(Bundle program) throws IOException {
    return call("LINDEX", KEY, "0").equals(program.hash());
  }

  void put(Bundle program) throws IOException {
    // An upload that was cut off may still be arriving on another connection.
    String upload = UPLOAD_KEY + "-" + UUID.randomUUID();
    call("RPUSH", upload, program.hash());
    call("EXPIRE", upload, String.valueOf(Duration.ofHours(1).toSeconds()));
    OutputStream pieces =
        new OutputStream() {
          @Override
          public void write(int value) throws IOException {
            write(new byte[] {(byte) value});
          }

          @Override
          public void write(byte[] bytes, int offset, int length) throws IOException {
            byte[] piece = Arrays.copyOfRange(bytes, offset, offset + length);
            call(List.of("RPUSHX".getBytes(UTF_8), upload.getBytes(UTF_8), piece));
          }
        };
    program.writeArchive(new BufferedOutputStream(pieces, PIECE_BYTES));
    call("PERSIST", upload);
    call("RENAME", upload, KEY);
  }

  private String call(String... words) throws IOException {
    return call(Stream.of(words).map(word -> word.getBytes(UTF_8)).toList());
  }

  /** Sends a command, and returns its reply, which must not contain a line break. */
  private String call(List<byte[]> words) throws IOException {
    requests.write("*%s\r\n".formatted(words.size()).getBytes(UTF_8));
    for (byte[] word : words) {
      requests.write("$%s\r\n".formatted(word.length).getBytes(UTF_8));
      requests.write(word);
      requests.write("\r\n".getBytes(UTF_8));
    }
    requests.flush();
    String reply = readLine();
    if (reply.startsWith("-")) {
      throw new IOException(reply.substring(1));
    }
    return reply.matches("\\$[0-9]+") ? readLine() : reply;
  }

  private String readLine() throws IOException {
    String line = replies.readLine();
    if (line == null) {
      throw new EOFException("the connection was closed");
    }
    return line;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
