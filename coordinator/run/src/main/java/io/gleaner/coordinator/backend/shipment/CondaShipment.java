package io.gleaner.coordinator.backend.shipment;

import io.gleaner.agent.ShipmentProtocol.Offer;
import io.gleaner.disk.OwnPath;
import io.gleaner.failure.GleanerException;
import io.gleaner.prepare.Preparation;
import io.gleaner.process.Executables;
import io.gleaner.software.SoftwareFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A conda environment, which conda-pack packs when the first host asks for it. */
final class CondaShipment extends FolderShipment {
  private static final String PROGRAM = "conda-pack";

  /** Stands for the folder of a host that can correct the environment's paths itself. */
  private static final String ANY_FOLDER = "";

  private final OwnPath scratch;
  private final Map<String, String> env;
  private final Preparation preparation;
  private final Map<String, Path> archives = new HashMap<>();
  private @Nullable GleanerException failure;

  CondaShipment(
      SoftwareFiles files, OwnPath scratch, Map<String, String> env, Consumer<String> notices) {
    super(files);
    this.scratch = scratch;
    this.env = env;
    this.preparation = new Preparation(env, notices);
  }

  /** conda-unpack needs a Python: the environment's own, or else any that the host has. */
  @Override
  public Offer offer() {
    return new Offer(
        files.digest(),
        files.bytes(),
        Files.exists(folder().resolve("bin/python"))
            ? "echo bin/python"
            : "if python3 -E -S -c ''; then echo python3; fi",
        "[ -z \"$1\" ] || \"$1\" -E -s bin/conda-unpack");
  }

  @Override
  public void requireFit(HostPlatform host) {
    host.requireLikeThisMachine(PackageRecords.glibc(files));
  }

  @Override
  public synchronized Archive pack(String copy, String python) throws IOException {
    if (failure != null) {
      throw failure;
    }
    Files.createDirectories(scratch.path());
    try {
      Path archive = archives.computeIfAbsent(python.isEmpty() ? copy : ANY_FOLDER, this::packFor);
      return out -> Files.copy(archive, out);
    } catch (GleanerException e) {
      failure = e instanceof Preparation.Interrupted ? null : e;
      throw e;
    }
  }

  private Path packFor(String destination) {
    Path archive = scratch.path().resolve(archives.size() + ".tar.gz");
    // --ignore-missing-files would silently mix two versions of a package that pip has replaced.
    List<String> words =
        new ArrayList<>(
            List.of(
                program().toString(),
                "--prefix=" + folder(),
                "--output=" + archive,
                "--force",
                "--quiet",
                "--n-threads=" + Math.min(8, Runtime.getRuntime().availableProcessors()),
                "--ignore-editable-packages",
                "--exclude=*/" + SoftwareFiles.OWN_PROGRAM + "/*"));
    for (String name : SoftwareFiles.CREDENTIALS) {
      words.addAll(List.of("--exclude=" + name, "--exclude=*/" + name));
    }
    if (!destination.equals(ANY_FOLDER)) {
      words.add("--dest-prefix=" + destination);
    }
    ProcessBuilder tool = new ProcessBuilder(words);
    tool.environment().putAll(env);
    tool.environment().put("TMPDIR", scratch.path().toString());
    String unused = preparation.run("packing %s with %s".formatted(folder(), PROGRAM), tool);
    return archive;
  }

  private Path program() {
    return Stream.of(
            Stream.of(folder().resolve("bin").resolve(PROGRAM)),
            Executables.onPath(PROGRAM, env).stream(),
            Stream.ofNullable(env.get("CONDA_EXE")).map(it -> Path.of(it).resolveSibling(PROGRAM)))
        .flatMap(places -> places)
        .filter(Files::isExecutable)
        .findFirst()
        .orElseThrow(
            () ->
                Preparation.failure(
                    "--software sends a conda environment with conda-pack, which is not installed on the run's machine. Run: conda install -c conda-forge conda-pack"));
  }

  @Override
  public void close() {
    scratch.deleteQuietly();
  }
}
