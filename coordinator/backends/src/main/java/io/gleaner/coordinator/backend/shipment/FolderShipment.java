package io.gleaner.coordinator.backend.shipment;

import io.gleaner.agent.ShipmentProtocol.Offer;
import io.gleaner.coordinator.backend.bundle.Bundle;
import io.gleaner.coordinator.backend.bundle.TarWriter;
import io.gleaner.item.Bytes;
import io.gleaner.prepare.Preparation;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.PythonHandler;
import io.gleaner.software.Software;
import io.gleaner.software.SoftwareFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Software that travels as its files. */
class FolderShipment implements Shipment {
  final SoftwareFiles files;

  FolderShipment(SoftwareFiles files) {
    this.files = files;
  }

  /** Returns what the user should know before any host is contacted. */
  Optional<String> notice() {
    return Optional.empty();
  }

  /**
   * Returns the editable packages, except for a Job of Gleaner's Python package, which sends their
   * modules itself.
   */
  Optional<EditablePackages> editablePackages(HandlerSettings handler) {
    return PythonHandler.isPickled(handler.handler())
        ? Optional.empty()
        : Optional.of(
            new EditablePackages(files, handler.send().files(), Path.of("").toAbsolutePath()));
  }

  @Override
  public String name() {
    return "the software";
  }

  @Override
  public Path folder() {
    return files.software().root();
  }

  @Override
  public Offer offer() {
    // A prepare script runs in a second copy.
    int copies = files.software().kind() == Software.Kind.RECIPE ? 2 : 1;
    return new Offer(files.digest(), copies * files.bytes(), "", "");
  }

  @Override
  public Archive pack(String copy, String found) throws IOException {
    return out -> {
      try (TarWriter tar = new TarWriter(out)) {
        for (SoftwareFiles.Member member : files.members()) {
          if (member.link() != null) {
            tar.addLink(member.name(), member.link());
          } else if (member.isFolder()) {
            tar.addFolder(member.name());
          } else {
            Path source = member.source();
            tar.add(new Bundle.Entry(member.name(), source, Files.isExecutable(source)));
          }
        }
      }
    };
  }

  @Override
  public void requireUnchanged() {
    if (!SoftwareFiles.of(files.software()).digest().equals(files.digest())) {
      throw Preparation.failure(folder() + " has changed since the run began");
    }
  }

  @Override
  public HandlerSettings adapt(HandlerSettings handler, String place) {
    HandlerSettings adapted = handler.with(JobSettings.SOFTWARE, place);
    return place.equals(folder().toString())
        ? adapted
        : editablePackages(handler)
            .map(EditablePackages::searchPath)
            .filter(paths -> !paths.isEmpty())
            .map(paths -> adapted.with(JobSettings.EDITABLE_PATH, paths))
            .orElse(adapted);
  }

  @Override
  public List<Bytes> adapt(List<Bytes> command, String place) {
    return Software.relocate(command, folder().toString(), place);
  }
}
