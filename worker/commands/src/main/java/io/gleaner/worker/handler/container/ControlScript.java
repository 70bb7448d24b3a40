package io.gleaner.worker.handler.container;

import io.gleaner.container.Image;
import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import io.gleaner.item.SingleQuotes;
import io.gleaner.jvm.PackagedFile;
import io.gleaner.process.ContainerControl;
import io.gleaner.worker.handler.posix.Environment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the script of a worker's {@link ContainerControl}. Thread-safe. */
final class ControlScript {
  private static final Logger LOG = LoggerFactory.getLogger(ControlScript.class);

  /** The variables by which a client finds its engine. The guard does not have them itself. */
  private static final Pattern FOR_ENGINE =
      Pattern.compile(
          "PATH|HOME|TMPDIR|SSH_AUTH_SOCK|(XDG|DBUS|DOCKER|PODMAN|CONTAINERS?|STORAGE)_\\w+");

  private static final String FORWARD =
      """
      [ -O "$folder" ] && [ ! -h "$folder" ] && [ -f "$script" ] || exit 0
      /bin/sh "$script" "$@" || [ ! -f "$script" ]
      """;

  private final EngineLine engine;
  private final Container.Host host;
  private boolean isWritten;

  ControlScript(EngineLine engine, Container.Host host) {
    this.engine = engine;
    this.host = host;
  }

  /**
   * Creates the worker's folder and the script, and does so again if a cleanup has removed them.
   */
  synchronized void write() throws IOException {
    ContainerControl control = host.control();
    if (isWritten && Files.exists(control.script())) {
      return;
    }
    List<String> lines = new ArrayList<>();
    Environment.ofThisProcess()
        .filter(FOR_ENGINE.asMatchPredicate())
        .entries()
        .forEach(variable -> lines.add("export " + SingleQuotes.quote(variable)));
    Image image = engine.image();
    lines.add(
        "engine="
            + (image.engine().usesFiles() ? "" : SingleQuotes.quote(Bytes.utf8(image.program()))));
    lines.add("worker=" + engine.worker());
    lines.add("visible=" + (host.visible() ? "yes" : ""));
    lines.add(PackagedFile.text(ControlScript.class, "control.sh"));
    write(control, lines);
    forward(control);
    isWritten = true;
  }

  private void forward(ContainerControl control) {
    ContainerControl fixed = control.fixed();
    try {
      if (!Files.exists(fixed.script()) || !Files.isSameFile(fixed.script(), control.script())) {
        write(
            fixed,
            List.of(
                "folder=" + SingleQuotes.quote(RawPath.name(control.workerFolder())),
                "script=" + SingleQuotes.quote(RawPath.name(control.script())),
                FORWARD));
      }
    } catch (IOException e) {
      // A full /tmp is a reason to set TMPDIR. The guard does not need this script.
      LOG.debug("{} cannot be written", fixed.script(), e);
    }
  }

  private void write(ContainerControl place, List<String> lines) throws IOException {
    Files.createDirectories(
        place.folder(),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    int owner =
        (Integer) Files.getAttribute(place.workerFolder(), "unix:uid", LinkOption.NOFOLLOW_LINKS);
    if (!Integer.toUnsignedString(owner).equals(engine.user().uid())) {
      throw new IOException(place.workerFolder() + " belongs to another user");
    }
    Files.write(place.script(), Bytes.latin1(String.join("\n", lines)).array());
  }
}
