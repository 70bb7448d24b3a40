package io.gleaner.faults.servers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Provides loopback ports for servers that start later, or that are stopped and started again. */
public final class Ports {
  /** Keeps the sockets from being closed by the garbage collector. */
  private static final Queue<Socket> RESERVATIONS = new ConcurrentLinkedQueue<>();

  private Ports() {}

  /**
   * Returns a port that is reserved until this JVM exits, by a socket that is bound but does not
   * listen. Linux gives such a port to no other program, but lets a server bind it by its number.
   */
  public static int reserve() {
    Socket reservation = new Socket();
    RESERVATIONS.add(reservation);
    try {
      reservation.setReuseAddress(true);
      reservation.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      return reservation.getLocalPort();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot reserve a port", e);
    }
  }
}
