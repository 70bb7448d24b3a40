package io.gleaner.coordinator.gateway;

import io.gleaner.failure.GleanerException;
import io.gleaner.platform.ThisHost;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Says how other machines reach this one.
 *
 * @param host a name or an IP address, or empty for all addresses of this machine
 * @param port the port to listen on, or 0 for any free one
 */
public record GatewayAddress(String host, int port) {
  /** All addresses of this machine, and any free port. */
  public static final GatewayAddress ANY = new GatewayAddress("", 0);

  private static final String HOST_NAME = "[A-Za-z0-9](?:[A-Za-z0-9.-]{0,251}[A-Za-z0-9])?";
  private static final Pattern SYNTAX =
      Pattern.compile("(?:\\[([0-9A-Fa-f:.]+)]|(" + HOST_NAME + "))?(?::([1-9][0-9]{0,4}))?");
  private static final int MAX_PORT = 65_535;

  /** Limits the addresses that workers try, since a machine with containers can have hundreds. */
  private static final int MAX_ADDRESSES = 16;

  /** Parses {@code HOST}, {@code HOST:PORT} or {@code :PORT}, or throws a configuration error. */
  public static GatewayAddress parse(String text) {
    Matcher parts = SYNTAX.matcher(text);
    boolean valid = !text.isEmpty() && parts.matches();
    int port = valid && parts.group(3) != null ? Integer.parseInt(parts.group(3)) : 0;
    GleanerException.refuseIf(
        !valid || port > MAX_PORT,
        "'%s' is not an address: write HOST, HOST:PORT or :PORT, with an IPv6 address in brackets."
            .formatted(text));
    String host = parts.group(1) != null ? parts.group(1) : parts.group(2);
    return new GatewayAddress(host == null ? "" : host, port);
  }

  /** Returns the names and addresses that workers should try. */
  List<String> candidates() throws IOException {
    if (!host.isEmpty()) {
      return List.of(host);
    }
    List<InetAddress> addresses = new ArrayList<>();
    for (NetworkInterface each : Collections.list(NetworkInterface.getNetworkInterfaces())) {
      if (each.isUp()) {
        each.inetAddresses()
            .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
            .forEach(addresses::add);
      }
    }
    addresses.sort(Comparator.comparing(address -> !(address instanceof Inet4Address)));
    List<String> hosts = new ArrayList<>();
    addresses.stream()
        .map(NetUtil::toAddressString)
        .distinct()
        .limit(MAX_ADDRESSES)
        .forEach(hosts::add);
    if (hosts.isEmpty()) {
      hosts.add("127.0.0.1");
    }
    // Behind address translation, only the name leads to this machine.
    String name = ThisHost.name();
    if (name.matches(HOST_NAME)) {
      hosts.add(name);
    }
    return hosts;
  }

  /** Returns the one address to listen on if the host is such an address, and otherwise all. */
  InetSocketAddress toListenOn() throws IOException {
    InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
    return literal != null && NetworkInterface.getByInetAddress(literal) != null
        ? new InetSocketAddress(literal, port)
        : new InetSocketAddress(port);
  }
}
