package io.gleaner.coordinator.backend.ssh;

import io.gleaner.agent.Channel;
import io.gleaner.agent.ShipmentProtocol;
import io.gleaner.agent.ShipmentProtocol.Reply;
import io.gleaner.coordinator.backend.shipment.HostPlatform;
import io.gleaner.coordinator.backend.shipment.Shipment;
import io.gleaner.failure.GleanerException;
import io.gleaner.resources.MemorySize;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The coordinator's side of the {@link ShipmentProtocol}, for one host. */
final class ShipmentSender {
  private static final int PIECE_BYTES = 128 * 1024;
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(15);

  private final Shipment shipment;
  private final Channel channel;
  private final DataInputStream in;
  private final Consumer<String> progress;

  ShipmentSender(Shipment shipment, Channel channel, Consumer<String> progress) {
    this.shipment = shipment;
    this.channel = channel;
    this.in = new DataInputStream(channel);
    this.progress = progress;
  }

  /**
   * Returns the folder of the host's copy, or nothing if the host sees the original. Throws a
   * configuration error if the host cannot use the shipment.
   */
  Optional<String> send() throws IOException {
    try (channel;
        SharedFolderProbe probe = new SharedFolderProbe(shipment.folder())) {
      channel.write(new byte[] {ShipmentProtocol.MARK});
      channel.write(ShipmentProtocol.message(shipment.folder().toString()));
      List<String> facts = ShipmentProtocol.readMessage(in);
      HostPlatform platform = HostPlatform.parse(facts.get(1));
      String identity = facts.get(0);
      channel.write(ShipmentProtocol.message(identity.isEmpty() ? "" : probe.nameToFind(identity)));
      channel.write(shipment.offer().encode());
      while (true) {
        List<String> reply = ShipmentProtocol.readMessage(in);
        probe.remove();
        switch (Reply.valueOf(reply.get(0))) {
          case PROGRESS -> progress.accept(reply.get(1));
          case SEND -> {
            shipment.requireFit(platform);
            upload(shipment.pack(reply.get(1), reply.get(2)));
          }
          case SHARED -> {
            if (!platform.isLikeThisMachine()) {
              shipment.requireFit(platform);
            }
            return Optional.empty();
          }
          case DONE -> {
            return Optional.of(reply.get(1));
          }
          case FAILED -> throw GleanerException.configuration(reply.get(1));
        }
      }
    }
  }

  private void upload(Shipment.Archive archive) throws IOException {
    progress.accept(
        "copying %s there (%s), which is needed only once."
            .formatted(shipment.name(), MemorySize.text(shipment.offer().bytes())));
    channel.widen();
    try (OutputStream out = new BufferedOutputStream(new Pieces(), PIECE_BYTES)) {
      archive.writeTo(out);
    }
    shipment.requireUnchanged();
    // The end is not sent on closing, because a file that cannot be read must not complete a copy.
    channel.write(new byte[Integer.BYTES]);
  }

  private final class Pieces extends OutputStream {
    private long sent;
    private long reportedAt = System.nanoTime();

    @Override
    public void write(int one) throws IOException {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      ByteBuffer piece = ByteBuffer.allocate(Integer.BYTES + length);
      channel.write(piece.putInt(length).put(bytes, offset, length).array());
      sent += length;
      if (System.nanoTime() - reportedAt > REPORT_INTERVAL.toNanos()) {
        reportedAt = System.nanoTime();
        progress.accept("still copying, %s sent so far.".formatted(MemorySize.text(sent)));
      }
    }
  }
}
