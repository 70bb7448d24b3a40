package io.gleaner.coordinator.cli.options;

import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.watch.page.PageServer;
import io.gleaner.coordinator.watch.page.PageSource;
import io.gleaner.disk.FileErrors;
import io.gleaner.endpoint.Authority;
import io.gleaner.statefolder.StateEntry;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

public final class PageOptions {
  /** A key stands in a link and in an HTTP header, and must be too long to guess. */
  private static final Pattern KEY = Pattern.compile("[\\w.~+/=-]{16,256}");

  private static final int MAX_KEY_FILE_BYTES = 1_000;

  @Option(
      names = "--ui",
      description = "Serve a web page that shows live progress, and print its URL.")
  private boolean wanted;

  @Option(
      names = "--ui-address",
      paramLabel = "HOST:PORT",
      description =
          "Address on which to serve the --ui page. Default: 127.0.0.1, on port 4577 or the next free port.")
  private @Nullable String address;

  public boolean wanted() {
    return wanted || address != null;
  }

  /** Refuses an invalid address before anything is started. */
  public void check() {
    address();
  }

  /**
   * Starts serving the page, and prints its link.
   *
   * @param folder the state of the Job or service that the page shows. It keeps the key, so that an
   *     open page goes on working with the next run, while the link opens no other page.
   */
  public PageServer serve(PageSource source, StateFolder folder, CliContext context) {
    PageServer server = PageServer.start(address(), keyIn(folder), source);
    if (!isUnpublished(context)) {
      context.say("watch it at " + server.link());
    }
    return server;
  }

  /**
   * Starts serving the page, and prints its link without the key.
   *
   * @param key a key from {@link #readKey}, which is a secret of the user's
   */
  public PageServer serve(PageSource source, String key, CliContext context) {
    PageServer server = PageServer.start(address(), key, source);
    context.say(
        "watch it at %s, with the key of --ui-key-file in place of KEY."
            .formatted(server.link("KEY")));
    return server;
  }

  /** Reads the file of {@code --ui-key-file}, or throws a configuration error. */
  public static String readKey(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      String key = new String(in.readNBytes(MAX_KEY_FILE_BYTES), StandardCharsets.UTF_8).strip();
      CommonOptions.require(
          KEY.matcher(key).matches(),
          "--ui-key-file %s must hold one line of 16 to 256 letters, digits or any of ._~+/=-. To make one, run: openssl rand -hex 16"
              .formatted(file));
      return key;
    } catch (IOException e) {
      throw FileErrors.opening(file, e);
    }
  }

  /**
   * Returns whether {@code docker compose run} has started this process, and the user shows no wish
   * for the page. Unlike {@code up}, that command attaches standard input and publishes no port.
   */
  private boolean isUnpublished(CliContext context) {
    return !wanted
        && context.jobValues().hasDefaultPagePort()
        && !ItemOptions.isSame("/dev/stdin", Path.of("/dev/null"));
  }

  private InetSocketAddress address() {
    if (address == null) {
      return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    }
    String refusal = "--ui-address wants HOST:PORT, as in 127.0.0.1:4577, not " + address + ".";
    List<Authority.Host> hosts =
        Authority.parse(address, 0).map(Authority::hosts).orElse(List.of());
    CommonOptions.require(hosts.size() == 1, refusal);
    InetSocketAddress found = new InetSocketAddress(hosts.get(0).name(), hosts.get(0).port());
    CommonOptions.require(!found.isUnresolved(), refusal);
    return found;
  }

  private static String keyIn(StateFolder folder) {
    String name = StateEntry.PAGE_KEY.fileName();
    Optional<String> kept = folder.note(name).filter(KEY.asMatchPredicate());
    String key = kept.orElseGet(() -> UUID.randomUUID().toString().replace("-", ""));
    if (kept.isEmpty()) {
      folder.create().write(name, key + "\n");
    }
    return key;
  }
}
