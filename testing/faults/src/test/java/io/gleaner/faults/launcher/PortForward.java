package io.gleaner.faults.launcher;

import io.gleaner.faults.servers.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;

/** A local port that is forwarded to a Service. kubectl is restarted whenever it exits. */
record PortForward(int port, Process loop) implements AutoCloseable {
  static PortForward to(String namespace, String service, int remotePort) {
    int port = Ports.reserve();
    String script =
        "while :; do kubectl -n %s port-forward service/%s %d:%d; sleep 1; done"
            .formatted(namespace, service, port, remotePort);
    try {
      ProcessBuilder shell = new ProcessBuilder("sh", "-c", script).redirectErrorStream(true);
      return new PortForward(port, shell.redirectOutput(Redirect.DISCARD).start());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Waits until the port accepts connections, and returns it as HOST:PORT. */
  String address() {
    Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .ignoreExceptions()
        .untilAsserted(() -> new Socket(InetAddress.getLoopbackAddress(), port).close());
    return "127.0.0.1:" + port;
  }

  @Override
  public void close() {
    List<ProcessHandle> children = loop.descendants().toList();
    loop.destroy();
    children.forEach(ProcessHandle::destroy);
  }
}
