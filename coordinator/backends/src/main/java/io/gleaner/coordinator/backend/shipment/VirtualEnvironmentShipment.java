package io.gleaner.coordinator.backend.shipment;

import io.gleaner.agent.ShipmentProtocol.Offer;
import io.gleaner.jvm.PackagedFile;
import io.gleaner.prepare.Preparation;
import io.gleaner.software.ExtendedEnvironments;
import io.gleaner.software.Software;
import io.gleaner.software.SoftwareFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;

/** A virtual environment, which travels as its packages and gets a Python of the host. */
final class VirtualEnvironmentShipment extends FolderShipment {
  private static final String SCRIPT =
      PackagedFile.text(VirtualEnvironmentShipment.class, "virtual-environment.sh");

  VirtualEnvironmentShipment(SoftwareFiles files) {
    super(files);
  }

  @Override
  Optional<String> notice() {
    return ExtendedEnvironments.of(files.software()).stream()
        .filter(base -> Files.isDirectory(base.resolve("conda-meta")))
        .findFirst()
        .map(base ->
            "the virtual environment extends the conda environment %s, as under uv run --with, and that one is not sent. If hosts lack its packages, install everything there and give it to --software."
                .formatted(base));
  }

  @Override
  public Offer offer() {
    Software software = files.software();
    return new Offer(
        files.digest(),
        files.bytes(),
        SCRIPT + "find_python " + software.pythonVersion(),
        SCRIPT
            + "finish \"$1\""
            + (software.usesSystemPackages() ? " --system-site-packages" : ""));
  }

  @Override
  public void requireFit(HostPlatform host) {
    if (PackageRecords.hasCompiledWheels(files)) {
      host.requireLikeThisMachine(PackageRecords.glibc(files));
    }
  }

  @Override
  public Archive pack(String copy, String python) throws IOException {
    if (python.isEmpty()) {
      throw Preparation.failure(files.software().missingPython());
    }
    return super.pack(copy, python);
  }
}
