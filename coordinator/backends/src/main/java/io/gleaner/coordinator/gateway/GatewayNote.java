package io.gleaner.coordinator.gateway;

import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.endpoint.Authority;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.endpoint.TlsFiles;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.statefolder.EmbeddedRun;
import io.gleaner.statefolder.StateEntry;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/**
 * Tells commands on other nodes how to reach a run's gateway. It is kept in the Job's state folder,
 * and counts only while the embedded Redis has the same password, so nobody needs to remove it.
 */
public final class GatewayNote {
  private static final String FOLDER = StateEntry.GATEWAY.fileName();
  private static final String AUTHORITY = "authority";
  private static final String SERVER = "The run's gateway";
  private static final int TIMEOUT_MILLIS = 5_000;

  private final StateFolder files;
  private final URI redis;
  private final List<Authority.Host> addresses;

  private GatewayNote(StateFolder files, URI redis, List<Authority.Host> addresses) {
    this.files = files;
    this.redis = redis;
    this.addresses = addresses;
  }

  /** Copies the key, because the workers' folder is removed before the run ends. */
  static void write(StateFolder state, URI gateway, StateFolder secrets) {
    state.createFolder(FOLDER);
    for (String name : List.of(TlsGateway.KEY_FILE, TlsGateway.CERTIFICATE_FILE)) {
      secrets.note(name).ifPresent(text -> state.write(FOLDER + "/" + name, text + "\n"));
    }
    state.write(FOLDER + "/" + AUTHORITY, gateway.getRawAuthority());
  }

  /** Returns the note, unless the folder's current Redis has no gateway. */
  public static Optional<GatewayNote> read(StateFolder state) {
    StateFolder files = new StateFolder(state.job(), state.file(FOLDER));
    return EmbeddedRun.endpoints(state)
        .map(Endpoints::ledger)
        .flatMap(redis ->
            files
                .note(AUTHORITY)
                .filter(text -> text.startsWith(redis.getRawUserInfo() + "@"))
                .flatMap(text -> Authority.parse(text, /* defaultPort= */ 0))
                .map(authority -> new GatewayNote(files, redis, authority.hosts())));
  }

  /** Returns the addresses at which the gateway listens. */
  public List<Authority.Host> addresses() {
    return addresses;
  }

  /**
   * Tries all addresses at once, and returns the servers behind the first that proves to have the
   * run's key. Returns empty if none does so within a few seconds.
   */
  public Optional<Endpoints> reach() {
    ExecutorService threads = Executors.newCachedThreadPool(DaemonThreads.named("gateway-probe"));
    try {
      return Optional.of(
          threads.invokeAny(
              addresses.stream()
                  .<Callable<Endpoints>>map(address -> () -> probe(address))
                  .toList()));
    } catch (ExecutionException e) {
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StoppedException();
    } finally {
      threads.shutdown();
    }
  }

  /** Returns whether servers that {@link #reach} has returned are this note's, and still answer. */
  public boolean answersAt(Endpoints servers) {
    List<Authority.Host> same =
        addresses.stream().filter(it -> through(it).equals(servers)).toList();
    return !same.isEmpty() && new GatewayNote(files, redis, same).reach().isPresent();
  }

  private Endpoints through(Authority.Host address) {
    URI uri = TlsGateway.uriOf(redis, List.of(address), files);
    return new Endpoints(uri, uri);
  }

  private Endpoints probe(Authority.Host address) throws IOException {
    Endpoints servers = through(address);
    SSLContext tls =
        TlsFiles.parse(SERVER, servers.ledger().getRawQuery(), /* tls= */ true).context(SERVER);
    try (SSLSocket socket = (SSLSocket) tls.getSocketFactory().createSocket()) {
      socket.connect(new InetSocketAddress(address.name(), address.port()), TIMEOUT_MILLIS);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.startHandshake();
      return servers;
    }
  }
}
