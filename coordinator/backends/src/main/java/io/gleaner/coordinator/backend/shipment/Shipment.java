package io.gleaner.coordinator.backend.shipment;

import io.gleaner.agent.ShipmentProtocol.Offer;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.coordinator.job.sources.WorkSources;
import io.gleaner.disk.OwnPath;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import io.gleaner.software.SoftwareFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Files that a host needs in its cache before its workers start. It is thread-safe. */
public interface Shipment extends AutoCloseable {
  /** A tar archive that is compressed with gzip. */
  @FunctionalInterface
  interface Archive {
    /** Writes the archive, and may close the stream. */
    void writeTo(OutputStream out) throws IOException;
  }

  /**
   * Returns what a Job's hosts need, if anything.
   *
   * @param scratch a folder for temporary files, which is created if needed and removed on closing
   */
  static Optional<Shipment> of(
      JobDescription job, OwnPath scratch, Map<String, String> env, Notices notices) {
    if (job.handler().usesContainer()) {
      return ImageShipment.of(job.handler().get(JobSettings.CONTAINER));
    }
    if (!job.handler().hasSoftware()) {
      return Optional.empty();
    }
    SoftwareFiles files = WorkSources.software(job);
    FolderShipment shipment =
        switch (files.software().kind()) {
          case CONDA -> new CondaShipment(files, scratch, env, notices);
          case VIRTUAL_ENVIRONMENT -> new VirtualEnvironmentShipment(files);
          case RECIPE, PLAIN -> new FolderShipment(files);
        };
    shipment.notice().ifPresent(notices::say);
    shipment
        .editablePackages(job.handler())
        .flatMap(EditablePackages::notice)
        .ifPresent(notices::say);
    return Optional.of(shipment);
  }

  /** Returns what messages call the files. */
  String name();

  /** Returns the folder that has the files. A host that shares it needs no copy. */
  Path folder();

  /** Describes the files without packing them. */
  Offer offer();

  /** Throws a configuration error if the files cannot work on such a host. */
  default void requireFit(HostPlatform host) {}

  /**
   * Returns the archive for a host, or throws a configuration error.
   *
   * @param copy the folder into which the host will unpack it
   * @param found what the offer's check has printed there
   */
  Archive pack(String copy, String found) throws IOException;

  /** Throws a configuration error if the files are no longer those of the offer. */
  void requireUnchanged();

  /** Returns the settings for workers that find the files in this folder. */
  HandlerSettings adapt(HandlerSettings handler, String place);

  /** Returns the command for workers that find the files in this folder. */
  default List<Bytes> adapt(List<Bytes> command, String place) {
    return command;
  }

  @Override
  default void close() {}
}
