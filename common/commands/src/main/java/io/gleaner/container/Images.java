package io.gleaner.container;

import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.OwnPath;
import io.gleaner.disk.TextDigest;
import io.gleaner.failure.HostException;
import io.gleaner.item.Digests;
import io.gleaner.platform.ThisHost;
import io.gleaner.prepare.Preparation;
import io.gleaner.process.Executables;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Gets the image of {@code --container} onto this host. A copy that it has is never replaced. */
public final class Images {
  private static final String REGISTRY_SCHEME = "docker://";
  private static final String IMAGE_FILE = "image.sif";
  private static final String DIGEST_FILE = "digest";
  private static final int DIGEST_LENGTH = 12;

  /** Each build may give an image a new id, even if its layers and its configuration are equal. */
  private static final String ID_AND_CONTENT =
      "{{.Id}} {{.Architecture}} {{json .RootFS.Layers}} {{json .Config}}";

  private final String name;
  private final @Nullable String chosen;
  private final Map<String, String> env;
  private final Preparation preparation;

  /** The file that the run has pulled or sent, if this host sees it. */
  private final Optional<Path> fromRun;

  /** Takes the image and the engine from settings that use a container. */
  public Images(HandlerSettings settings, Map<String, String> env, Preparation preparation) {
    this.name = withoutScheme(settings.get(JobSettings.CONTAINER));
    this.chosen = settings.values().getOrNull(JobSettings.CONTAINER_ENGINE);
    this.env = env;
    this.preparation = preparation;
    this.fromRun =
        Optional.ofNullable(settings.values().getOrNull(JobSettings.CONTAINER_FILE))
            .map(Path::of)
            .filter(Files::exists);
  }

  /** Returns whether an image is given as a path, and not as a name in a registry. */
  public static boolean isFile(String image) {
    return !image.contains("://") && image.matches("[./].*|.*\\.(sif|simg|img)");
  }

  /** Returns whether only Apptainer and Singularity can run an image. */
  public static boolean needsApptainer(String image) {
    return isFile(image) || withoutScheme(image).contains("://");
  }

  /** Returns an image's name without the {@code docker://} that users of Apptainer write. */
  public static String withoutScheme(String image) {
    return image.startsWith(REGISTRY_SCHEME) ? image.substring(REGISTRY_SCHEME.length()) : image;
  }

  /** Returns the digest of the image if this host has it. Nothing is pulled. */
  public static Optional<String> digestHere(HandlerSettings settings, Map<String, String> env) {
    Images images = new Images(settings, env, new Preparation(env, progress -> {}));
    List<Engine> engines = isFile(images.name) ? List.of(Engine.APPTAINER) : images.installed();
    return engines.stream()
        .flatMap(engine -> images.find(engine).stream())
        .findFirst()
        .map(Image::digest);
  }

  /**
   * Tries the engines that have the image, and then those that must pull it. Returns the result of
   * the first trial that does not throw, or else throws a failure with each engine's words.
   */
  public <T> T firstThatWorks(Function<Image, T> trial) {
    if (isFile(name) && fromRun.isEmpty() && !Files.exists(Path.of(name))) {
      throw Preparation.failure("the image file %s does not exist".formatted(name));
    }
    List<Engine> engines = installed();
    if (engines.isEmpty()) {
      throw Preparation.failure(whyNoEngine());
    }
    Set<String> failures = new LinkedHashSet<>();
    List<Engine> lacking = new ArrayList<>();
    for (Engine engine : engines) {
      Optional<Image> image = find(engine);
      if (image.isEmpty()) {
        lacking.add(engine);
        continue;
      }
      Optional<T> result = attempt(() -> trial.apply(image.get()), failures::add);
      if (result.isPresent()) {
        return result.get();
      }
    }
    for (Engine engine : lacking) {
      Optional<T> result = attempt(() -> trial.apply(pull(engine)), failures::add);
      if (result.isPresent()) {
        return result.get();
      }
    }
    throw Preparation.failure(String.join("; ", failures));
  }

  /** Pulls the image into a file for the nodes of a cluster, if Apptainer is to run it. */
  public Optional<Path> pullForNodes() {
    return installed().stream()
        .filter(engine -> engine.usesFiles() && !isFile(name))
        .findFirst()
        .map(engine -> Path.of(pull(engine).reference()));
  }

  private static <T> Optional<T> attempt(Supplier<T> step, Consumer<String> failures) {
    try {
      return Optional.of(step.get());
    } catch (HostException e) {
      failures.accept(e.reason());
      return Optional.empty();
    }
  }

  private List<Engine> allowed() {
    return Stream.of(Engine.values())
        .filter(engine -> engine.usesFiles() || !needsApptainer(name))
        .filter(engine ->
            chosen == null
                ? engine != Engine.DOCKER || !isOnSlurm()
                : engine.command().equals(chosen))
        .toList();
  }

  private boolean isOnSlurm() {
    return env.containsKey("SLURM_JOB_ID");
  }

  private List<Engine> installed() {
    List<Engine> engines = new ArrayList<>(allowed());
    engines.removeIf(engine -> !Executables.exists(engine.command(), env));
    if (engines.contains(Engine.APPTAINER)) {
      // Apptainer also installs itself under its former name.
      engines.remove(Engine.SINGULARITY);
    }
    return engines;
  }

  private String whyNoEngine() {
    if (allowed().isEmpty()) {
      return "%s cannot run %s, which needs Apptainer or Singularity".formatted(chosen, name);
    }
    return "--container needs %s in PATH (%s)%s"
        .formatted(
            allowed().stream().map(Engine::command).collect(Collectors.joining(" or ")),
            env.getOrDefault("PATH", ""),
            chosen == null && isOnSlurm() && Executables.exists("docker", env)
                ? ". Docker's containers can outlive an allocation, so Slurm jobs use it only with --container-engine docker"
                : "");
  }

  private Optional<Image> find(Engine engine) {
    if (engine.usesFiles() && !isFile(name)) {
      return fromRun
          .or(() -> preparation.cached(cacheEntry()).map(it -> it.resolve(IMAGE_FILE)))
          .flatMap(file -> attempt(() -> ofFile(engine, file), failure -> {}));
    }
    return attempt(
        () -> engine.usesFiles() ? ofFile(engine, fromRun.orElse(Path.of(name))) : inspect(engine),
        failure -> {});
  }

  private Image pull(Engine engine) {
    if (isFile(name)) {
      return ofFile(engine, fromRun.orElse(Path.of(name)));
    }
    if (engine.usesFiles()) {
      return ofFile(
          engine,
          preparation.once(cacheEntry(), folder -> pullInto(folder, engine)).resolve(IMAGE_FILE));
    }
    preparation.inTurn(
        "pull-" + TextDigest.of(ThisHost.name(), name),
        () -> {
          if (find(engine).isEmpty()) {
            preparation.run(
                pulling(engine),
                tool(engine, "pull", engine == Engine.PODMAN ? withRegistry(name) : name));
          }
        });
    return inspect(engine);
  }

  /** Podman has no default registry, whereas the other engines use Docker Hub. */
  private static String withRegistry(String image) {
    return image.matches("(localhost|[^/]*[.:][^/]*)/.*") ? image : "docker.io/" + image;
  }

  private void pullInto(Path folder, Engine engine) throws IOException {
    Path file = folder.resolve(IMAGE_FILE);
    OwnPath own = OwnPath.ifAbsent(folder.resolve("downloads")).orElseThrow();
    Path downloads = Files.createDirectory(own.path());
    ProcessBuilder pull =
        tool(engine, "pull", file.toString(), name.contains("://") ? name : REGISTRY_SCHEME + name);
    pull.environment().put(engine.name() + "_CACHEDIR", downloads.toString());
    pull.environment().remove(engine.name() + "_DISABLE_CACHE");
    preparation.run(pulling(engine), pull);
    Files.writeString(folder.resolve(DIGEST_FILE), SifFiles.digestOfPull(file, downloads));
    own.delete();
  }

  private String pulling(Engine engine) {
    return "pulling %s with %s".formatted(name, engine.command());
  }

  private String cacheEntry() {
    return "image-" + TextDigest.of(name, System.getProperty("os.arch"));
  }

  private Image ofFile(Engine engine, Path file) {
    try {
      String digest =
          isFile(name) ? SifFiles.digest(file) : Files.readString(file.resolveSibling(DIGEST_FILE));
      return new Image(
          engine, program(engine), file.toAbsolutePath().toString(), shortened(digest));
    } catch (IOException e) {
      throw Preparation.failure(
          "the image %s is not readable: %s".formatted(file, DiskSpace.reason(e)));
    }
  }

  private Image inspect(Engine engine) {
    String[] facts =
        preparation
            .ask(
                "asking %s for %s".formatted(engine.command(), name),
                tool(engine, "image", "inspect", "--format=" + ID_AND_CONTENT, name))
            .strip()
            .split(" ", 2);
    String id = shortened(facts[0].replace("sha256:", ""));
    // The classic builder records the ids of its intermediate image and container.
    String content =
        facts.length == 1
            ? id
            : shortened(TextDigest.of(facts[1].replaceAll("\"(Image|Hostname)\":\"[^\"]*\"", "")));
    return new Image(engine, program(engine), facts[0], Digests.either(id, content));
  }

  private static String shortened(String digest) {
    return digest.substring(0, Math.min(digest.length(), DIGEST_LENGTH));
  }

  private String program(Engine engine) {
    return Executables.onPath(engine.command(), env).map(Path::toString).orElse(engine.command());
  }

  private ProcessBuilder tool(Engine engine, String... arguments) {
    ProcessBuilder tool = new ProcessBuilder(program(engine));
    tool.command().addAll(List.of(arguments));
    return tool;
  }
}
