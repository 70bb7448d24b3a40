package io.gleaner.coordinator.backend.kubernetes.client.connection;

import io.gleaner.failure.GleanerException;
import java.security.SecureRandom;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/**
 * Implements a kubeconfig's {@code tls-server-name}, for which the JDK's HTTP client has no
 * setting: connections send that name (SNI) and check the server's certificate against it.
 */
public final class ServerNameContext extends SSLContextSpi {
  private final SSLContext context;
  private final String name;
  private final List<SNIServerName> indication;

  private ServerNameContext(SSLContext context, String name) {
    this.context = context;
    this.name = name;
    this.indication = indication(name);
  }

  /** Wraps a context so that all its engines expect a server with this name. */
  public static SSLContext of(SSLContext context, String name) {
    return new SSLContext(
        new ServerNameContext(context, name), context.getProvider(), context.getProtocol()) {};
  }

  /**
   * Returns the names to send with SNI. The list is empty for an IP address, which SNI cannot
   * carry; the certificate is still checked against it.
   */
  private static List<SNIServerName> indication(String name) {
    try {
      return name.matches("[0-9.]+|.*:.*") ? List.of() : List.of(new SNIHostName(name));
    } catch (IllegalArgumentException e) {
      throw GleanerException.configuration(
          "The kubeconfig's tls-server-name '%s' is not a host name.".formatted(name), e);
    }
  }

  @Override
  protected SSLEngine engineCreateSSLEngine(String host, int port) {
    SSLEngine engine = context.createSSLEngine(name, port);
    engine.setUseClientMode(true);
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setServerNames(indication);
    engine.setSSLParameters(parameters);
    return new ServerNameEngine(engine);
  }

  @Override
  protected SSLEngine engineCreateSSLEngine() {
    return engineCreateSSLEngine(name, -1);
  }

  @Override
  protected SSLParameters engineGetDefaultSSLParameters() {
    return context.getDefaultSSLParameters();
  }

  @Override
  protected SSLParameters engineGetSupportedSSLParameters() {
    return context.getSupportedSSLParameters();
  }

  @Override
  protected SSLSessionContext engineGetClientSessionContext() {
    return context.getClientSessionContext();
  }

  @Override
  protected SSLSessionContext engineGetServerSessionContext() {
    return context.getServerSessionContext();
  }

  @Override
  protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random) {
    throw new UnsupportedOperationException("The context is already initialized.");
  }

  @Override
  protected SSLSocketFactory engineGetSocketFactory() {
    throw new UnsupportedOperationException("The HTTP client uses engines only.");
  }

  @Override
  protected SSLServerSocketFactory engineGetServerSocketFactory() {
    throw new UnsupportedOperationException("The HTTP client uses engines only.");
  }
}
