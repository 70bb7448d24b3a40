package io.gleaner.coordinator.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.endpoint.Authority;
import io.gleaner.endpoint.TlsFiles;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.redis.RedisOptions;
import io.gleaner.notation.JobName;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A gateway in front of a server that echoes what it receives. */
@Timeout(60)
class TlsGatewayTest {
  private static final GatewayAddress LOOPBACK = GatewayAddress.parse("127.0.0.1");

  @TempDir private Path folder;
  private final AtomicInteger connections = new AtomicInteger();
  private ServerSocket server;
  private TlsGateway gateway;

  @BeforeEach
  void open() throws IOException {
    server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
    var _ = Background.begin("echo", this::echo);
    gateway = open("a run & more", LOOPBACK);
  }

  private TlsGateway open(String name, GatewayAddress address) {
    URI redis = URI.create("redis://:secret@127.0.0.1:" + server.getLocalPort());
    return TlsGateway.open(
        redis, address, new StateFolder(new JobName("job"), folder.resolve(name)).create());
  }

  private @Nullable Void echo() throws IOException {
    while (true) {
      try (Socket client = server.accept()) {
        connections.incrementAndGet();
        client.getInputStream().transferTo(client.getOutputStream());
      }
    }
  }

  @AfterEach
  void close() throws IOException {
    gateway.close();
    server.close();
  }

  @Test
  void theUriCanListAnIpv6AddressAmongOthers() {
    List<Authority.Host> hosts =
        List.of(new Authority.Host("192.0.2.2", 7), new Authority.Host("2001:db8::2", 7));
    StateFolder secrets = new StateFolder(new JobName("job"), folder.resolve("a run & more"));

    URI uri = TlsGateway.uriOf(URI.create("redis://:secret@127.0.0.1:1"), hosts, secrets);

    assertThat(RedisOptions.of(uri, "test").nodes()).isEqualTo(hosts);
  }

  @Test
  void aClientWithTheKeyReachesTheServerWithMoreThanAnyBufferHolds() throws Exception {
    byte[] sent = new byte[8 << 20];
    new Random(1).nextBytes(sent);

    try (SSLSocket client = connect(files(gateway))) {
      Future<?> writing =
          Background.begin(
              "writer",
              () -> {
                client.getOutputStream().write(sent);
                return sent;
              });
      assertThat(client.getInputStream().readNBytes(sent.length)).isEqualTo(sent);
      writing.get();
      assertThat(client.getSession().getCipherSuite()).contains("CHACHA20");
    }
    assertThat(gateway.uri().getUserInfo()).isEqualTo(":secret");
  }

  @Test
  void aClientWithoutTheKeyOfThisRunNeverReachesTheServer() {
    Path trusted = files(gateway).authorities();
    try (TlsGateway other = open("another run", LOOPBACK)) {
      TlsFiles wrongKey = new TlsFiles(trusted, files(other).certificate(), files(other).key());

      assertRefused(new TlsFiles(trusted, null, null));
      assertRefused(wrongKey);
      assertRefused(files(other));
    }
    assertThat(connections).hasValue(0);
  }

  private void assertRefused(TlsFiles files) {
    assertThatThrownBy(
            () -> {
              try (Socket client = connect(files)) {
                client.getOutputStream().write('x');
                assertThat(client.getInputStream().read()).isEqualTo(-1);
                throw new IOException("closed");
              }
            })
        .isInstanceOf(IOException.class);
  }

  @Test
  void onlyItsOwnerCanReadTheKey() throws IOException {
    assertThat(Files.getPosixFilePermissions(files(gateway).key()))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
  }

  @Test
  void aPortThatIsTakenIsNamed() {
    int port = server.getLocalPort();

    assertThatThrownBy(() -> open("second", new GatewayAddress("127.0.0.1", port)))
        .isInstanceOf(GleanerException.class)
        .hasMessageStartingWith("Cannot listen for workers on port " + port);
  }

  @ParameterizedTest
  @CsvSource({
    "login-ib,login-ib,0",
    "10.1.2.3:7000,10.1.2.3,7000",
    ":7000,'',7000",
    "[fd00::1]:80,fd00::1,80"
  })
  void anAddressHasAHostOrAPortOrBoth(String text, String host, int port) {
    assertThat(GatewayAddress.parse(text)).isEqualTo(new GatewayAddress(host, port));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a b", "host:0", "host:65536", "fd00::1", "tcp://host"})
  void anythingElseIsRefused(String text) {
    assertThatThrownBy(() -> GatewayAddress.parse(text)).hasMessageContaining("is not an address");
  }

  private static TlsFiles files(TlsGateway of) {
    return TlsFiles.parse("The ledger", of.uri().getRawQuery(), true);
  }

  private SSLSocket connect(TlsFiles files) throws IOException {
    SSLSocket socket =
        (SSLSocket)
            files
                .context("The ledger")
                .getSocketFactory()
                .createSocket("127.0.0.1", gateway.addresses().get(0).port());
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    socket.setSSLParameters(parameters);
    return socket;
  }
}
