package io.gleaner.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gleaner.agent.ShipmentProtocol.Offer;
import io.gleaner.agent.ShipmentProtocol.Reply;
import io.gleaner.disk.TextDigest;
import io.gleaner.failure.GleanerException;
import io.gleaner.prepare.Preparation;
import io.gleaner.resources.MemorySize;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** The agent's side of the {@link ShipmentProtocol}, which puts the files into the host's cache. */
final class ShipmentReceiver {
  private static final String PLATFORM =
      "echo $(uname -sm) \"$(getconf GNU_LIBC_VERSION || ldd --version 2>&1 | sed -n '1s/^musl.*/musl/p')\"";

  /** Unpacks its input, and prints only the first complaints, so that no pipe can fill up. */
  private static final String UNPACK =
      "said=$(tar -xozf - 2>&1); code=$?; echo \"$said\" | head -n 3; cat >/dev/null; exit $code";

  private final Channel channel;
  private final DataInputStream in;
  private final Preparation preparation;

  ShipmentReceiver(Channel channel, Path cache) {
    this.channel = channel;
    this.in = new DataInputStream(channel);
    this.preparation = new Preparation(cache, this::report);
  }

  /** Serves the channel up to the final reply. Throws if the channel ends before that. */
  void serve() throws IOException {
    Path original = Path.of(ShipmentProtocol.readMessage(in).get(0));
    String platform = ask(PLATFORM);
    channel.write(ShipmentProtocol.message(ShipmentProtocol.identity(original), platform));
    String probe = ShipmentProtocol.readMessage(in).get(0);
    Offer offer = Offer.read(in);
    if (!probe.isEmpty() && Files.exists(original.resolve(probe))) {
      reply(Reply.SHARED, "");
      return;
    }
    try {
      String found = offer.check().isEmpty() ? "" : ask(offer.check());
      String name = "sent-" + TextDigest.of(offer.digest(), platform, found);
      if (!offer.flaw().isEmpty() && preparation.cached(name).isEmpty()) {
        name = "sent-" + TextDigest.of(offer.digest(), platform, found, "flawed");
        report(offer.flaw());
      }
      reply(Reply.DONE, preparation.once(name, copy -> receive(offer, found, copy)).toString());
    } catch (GleanerException e) {
      reply(Reply.FAILED, String.valueOf(e.getMessage()));
    }
  }

  private String ask(String script) {
    return preparation
        .ask("examining the host", new ProcessBuilder("/bin/sh", "-c", script))
        .strip();
  }

  private void receive(Offer offer, String found, Path copy) throws IOException {
    long free = copy.toFile().getUsableSpace();
    // Some network file systems report no sizes at all.
    if (free < offer.bytes() && copy.toFile().getTotalSpace() > 0) {
      throw Preparation.failure(
          "the files need %s, but only %s are free in %s. Name another folder with --remote-dir"
              .formatted(
                  MemorySize.text(offer.bytes()),
                  MemorySize.text(free),
                  copy.resolve("../..").normalize()));
    }
    channel.write(ShipmentProtocol.message(Reply.SEND.name(), copy.toString(), found));
    unpack(copy);
    if (!offer.finish().isEmpty()) {
      ProcessBuilder finish = new ProcessBuilder("/bin/sh", "-c", offer.finish(), "sh", found);
      preparation.ask("setting the environment up", finish.directory(copy.toFile()));
    }
  }

  private void unpack(Path copy) throws IOException {
    Process tar = new ProcessBuilder("/bin/sh", "-c", UNPACK).directory(copy.toFile()).start();
    try (OutputStream archive = tar.getOutputStream()) {
      for (int length = in.readInt(); length > 0; length = in.readInt()) {
        byte[] piece = new byte[length];
        in.readFully(piece);
        archive.write(piece);
      }
    } finally {
      // An incomplete copy can be removed only once tar has stopped writing to it.
      tar.onExit().join();
    }
    if (tar.exitValue() != 0) {
      String said = new String(tar.getInputStream().readAllBytes(), UTF_8).strip();
      throw Preparation.failure("unpacking failed: " + said.replace("\n", " | "));
    }
  }

  private void report(String sentence) {
    try {
      reply(Reply.PROGRESS, sentence);
    } catch (IOException e) {
      // A copy that has arrived is still finished, for the next connection.
    }
  }

  private void reply(Reply kind, String text) throws IOException {
    channel.write(ShipmentProtocol.message(kind.name(), text));
  }
}
