package io.gleaner.coordinator.backend.shipment;

import io.gleaner.agent.ShipmentProtocol.Offer;
import io.gleaner.container.Images;
import io.gleaner.coordinator.backend.bundle.Bundle;
import io.gleaner.coordinator.backend.bundle.TarWriter;
import io.gleaner.disk.FileErrors;
import io.gleaner.prepare.Preparation;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The image file of {@code --container}.
 *
 * @param name the file's name within its folder
 */
record ImageShipment(Path folder, String name, Offer offer) implements Shipment {
  /** Returns the shipment of an image, if that is a file on this machine. */
  static Optional<Shipment> of(String image) {
    if (!Images.isFile(image) || !Files.isRegularFile(Path.of(image))) {
      return Optional.empty();
    }
    return Optional.of(ofFile(Path.of(image)));
  }

  private static ImageShipment ofFile(Path image) {
    try {
      Path file = image.toRealPath();
      String name = String.valueOf(file.getFileName());
      long size = Files.size(file);
      String version = name + " " + size + " " + Files.getLastModifiedTime(file);
      return new ImageShipment(file.resolveSibling(""), name, new Offer(version, size, "", ""));
    } catch (IOException e) {
      throw FileErrors.opening(image, e);
    }
  }

  @Override
  public Archive pack(String copy, String found) {
    return out -> {
      try (TarWriter tar = new TarWriter(out)) {
        tar.add(new Bundle.Entry(name, folder.resolve(name), /* executable= */ false));
      }
    };
  }

  @Override
  public void requireUnchanged() {
    Path file = folder.resolve(name);
    if (!ofFile(file).equals(this)) {
      throw Preparation.failure(file + " has changed since the run began");
    }
  }

  @Override
  public HandlerSettings adapt(HandlerSettings handler, String place) {
    return handler.with(JobSettings.CONTAINER_FILE, place + "/" + name);
  }
}
