package io.gleaner.coordinator.backend.shipment;

import io.gleaner.agent.ShipmentProtocol.Offer;
import io.gleaner.disk.OwnPath;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.item.OneLine;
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
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A conda environment, which conda-pack packs when the first host asks for it. */
final class CondaShipment extends FolderShipment {
  private static final String PROGRAM = "conda-pack";

  private static final int MAX_WARNING_LENGTH = 600;

  /** Stands for the folder of a host that can correct the environment's paths itself. */
  private static final String ANY_FOLDER = "";

  private final OwnPath scratch;
  private final Map<String, String> env;
  private final Notices notices;
  private final Preparation preparation;
  private final Optional<Path> program;
  private final List<String> uncached;
  private final Map<String, Path> archives = new HashMap<>();
  private @Nullable GleanerException failure;

  CondaShipment(SoftwareFiles files, OwnPath scratch, Map<String, String> env, Notices notices) {
    super(files);
    this.scratch = scratch;
    this.env = env;
    this.notices = notices;
    this.preparation = new Preparation(env, notices::say);
    this.program = findProgram(files.software().root(), env);
    this.uncached = PackageRecords.uncached(files);
  }

  /** A host that sees the environment or has a copy needs no packing, so the run goes on. */
  @Override
  Optional<String> notice() {
    return program.isPresent()
        ? Optional.empty()
        : Optional.of(
            "conda-pack is not installed, so --software works only on hosts that see %s or have a copy already. Run: conda install -c conda-forge conda-pack"
                .formatted(folder()));
  }

  /** conda-unpack needs a Python: the environment's own, or else any that the host has. */
  @Override
  public Offer offer() {
    // The suffix keeps hosts from reusing copies made by release 0.3.0, which may have old paths.
    return new Offer(
        files.digest() + "-2",
        files.bytes(),
        Files.exists(folder().resolve("bin/python"))
            ? "echo bin/python"
            : "if python3 -E -S -c ''; then echo python3; fi",
        "[ -z \"$1\" ] || \"$1\" -E -s bin/conda-unpack",
        flaw());
  }

  private String flaw() {
    if (uncached.isEmpty()) {
      return "";
    }
    return "binary files in this host's copy of the environment may keep their old paths, because conda's package cache lacks %s%s. If a program cannot find its files, reinstall with conda install --force-reinstall or create the environment again, and the next run sends a sound copy."
        .formatted(
            uncached.get(0),
            uncached.size() > 1 ? " and %s more".formatted(uncached.size() - 1) : "");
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
                "/bin/sh",
                "-c",
                "exec \"$0\" \"$@\" 2>&1",
                program
                    .orElseThrow(() ->
                        Preparation.failure(
                            "it needs a copy of the conda environment, which cannot be packed without conda-pack"))
                    .toString(),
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
    // With --quiet, it prints only warnings.
    String warning =
        preparation.run("packing %s with %s".formatted(folder(), PROGRAM), tool).strip();
    if (!warning.isEmpty() && archives.isEmpty()) {
      notices.say(
          PROGRAM + " warns: " + OneLine.of(warning.replaceAll("\\s+", " "), MAX_WARNING_LENGTH));
    }
    return archive;
  }

  private static Optional<Path> findProgram(Path folder, Map<String, String> env) {
    return Stream.of(
            Stream.of(folder.resolve("bin").resolve(PROGRAM)),
            Executables.onPath(PROGRAM, env).stream(),
            Stream.ofNullable(env.get("CONDA_EXE")).map(it -> Path.of(it).resolveSibling(PROGRAM)))
        .flatMap(places -> places)
        .filter(Files::isExecutable)
        .findFirst();
  }

  @Override
  public void close() {
    scratch.deleteQuietly();
  }
}
