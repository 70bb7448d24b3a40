package io.gleaner.coordinator.backend.kubernetes.client.connection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.gleaner.coordinator.backend.kubernetes.Cluster;
import io.gleaner.coordinator.backend.kubernetes.client.FakeApiServer;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Reaching an API server on 127.0.0.1 whose certificate names only {@code api.example}. */
@Timeout(120)
class ClusterTlsTest {
  private static final String PASSWORD = "changeit";
  private static final String RIGHT_NAME = "tls-server-name: api.example";

  @TempDir private static Path folder;
  private final FakeApiServer server;

  ClusterTlsTest() throws Exception {
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(keyStore(), PASSWORD.toCharArray());
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), null, null);
    HttpsServer https = HttpsServer.create();
    https.setHttpsConfigurator(new HttpsConfigurator(context));
    server = new FakeApiServer(null, true, https);
  }

  @BeforeAll
  static void createCertificate() throws Exception {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(List.of("-genkeypair", "-alias", "api", "-keyalg", "EC", "-dname", "CN=api"));
    command.addAll(List.of("-ext", "san=dns:api.example", "-storepass", PASSWORD));
    command.addAll(List.of("-keystore", folder.resolve("api.p12").toString()));
    Process keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(keytool.getInputStream().readAllBytes(), UTF_8);
    assertThat(keytool.waitFor()).as(output).isZero();
    byte[] certificate = keyStore().getCertificate("api").getEncoded();
    Files.writeString(
        folder.resolve("ca.pem"),
        "-----BEGIN CERTIFICATE-----\n%s\n-----END CERTIFICATE-----\n"
            .formatted(Base64.getMimeEncoder().encodeToString(certificate)));
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void theCertificateIsCheckedAgainstTheTlsServerName() throws IOException {
    listWorkers(RIGHT_NAME);
    assertThat(server.asked("GET pods")).isEqualTo(1);
  }

  @Test
  void aCertificateForAnotherNameIsRefused() {
    for (String name : List.of("other.example", "\"\"")) {
      assertThatThrownBy(() -> listWorkers("tls-server-name: " + name))
          .isInstanceOf(GleanerException.class)
          .hasMessageContaining("No subject alternative");
    }
    assertThat(server.asked("GET pods")).isZero();
  }

  @Test
  void anHttpProxyGetsItsPasswordButNotTheClustersToken() throws IOException {
    try (TunnelProxy proxy = new TunnelProxy(server.port())) {
      listWorkers(RIGHT_NAME + ", proxy-url: \"http://anna:p%40ss@" + proxy.address() + "\"");
      assertThat(proxy.requests().get(0))
          .startsWith("CONNECT 127.0.0.1:" + server.port())
          .contains("Basic " + Base64.getEncoder().encodeToString("anna:p@ss".getBytes(UTF_8)))
          .doesNotContain("Bearer");
      assertThat(server.header("Authorization")).containsExactly("Bearer t");
      assertThat(server.header("Proxy-Authorization")).isEmpty();
    }
  }

  @Test
  void aSocksProxyIsUsed() throws IOException {
    try (TunnelProxy proxy = new TunnelProxy(server.port())) {
      listWorkers(RIGHT_NAME + ", proxy-url: \"socks5://" + proxy.address() + "\"");
      assertThat(proxy.requests()).containsOnly("SOCKS 127.0.0.1:" + server.port());
    }
  }

  private void listWorkers(String moreFields) throws IOException {
    String fields =
        "server: \"%s\", certificate-authority: ca.pem, %s".formatted(server.url(), moreFields);
    try (Cluster cluster = server.connect(folder, fields, "token: t", Notices.NONE)) {
      assertThat(cluster.workers()).isEmpty();
    }
  }

  private static KeyStore keyStore() throws Exception {
    return KeyStore.getInstance(folder.resolve("api.p12").toFile(), PASSWORD.toCharArray());
  }
}
