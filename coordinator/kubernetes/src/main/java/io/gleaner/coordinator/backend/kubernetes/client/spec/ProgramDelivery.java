package io.gleaner.coordinator.backend.kubernetes.client.spec;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import io.gleaner.coordinator.backend.bundle.Bundle;
import io.gleaner.coordinator.backend.bundle.GlibcRequirement;
import io.gleaner.coordinator.backend.bundle.JavaRuntime;
import io.gleaner.coordinator.backend.bundle.ProgramBundle;
import io.gleaner.coordinator.backend.kubernetes.PodProgram;
import io.gleaner.coordinator.launch.WorkerProgram;
import io.gleaner.jvm.PackagedFile;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The files that the pods of one image need to run a worker, and the parts of a pod that fetch and
 * start them.
 *
 * <p>An init container in the server's image, which has redis-cli and tar, unpacks the files from
 * the {@code ProgramStore} into a volume. The workers' image needs only a shell.
 */
public final class ProgramDelivery {
  /** The name of the init container. */
  static final String CONTAINER = "gleaner-program";

  private static final String FETCH = PackagedFile.text(ProgramDelivery.class, "fetch-program.sh");
  private static final String START = PackagedFile.text(ProgramDelivery.class, "start-worker.sh");
  private static final String FOLDER = "/gleaner";
  private static final String PROGRAM = FOLDER + "/program";
  private static final String SECRETS = "/run/secrets/gleaner-server";
  private static final String HANDLER_OPTION = "--handler-classpath=";
  private static final int OLDEST_JAVA = 25;
  private static final int WORLD_READABLE = 0b100_100_100;
  private static final Map<String, String> NODE_ARCHITECTURES =
      Map.of("x86_64", "amd64", "aarch64", "arm64");

  private final RunPods pods;
  private final ImageFacts image;
  private final String server;
  private final PodProgram program;
  private final ProgramBundle jars;
  private final Bundle files;

  /**
   * Packs the program. The image must have no {@link #obstacle}.
   *
   * @param server the name of the Service and the Secret of the Redis that holds the files
   */
  public ProgramDelivery(RunPods pods, ImageFacts image, String server) {
    this.pods = pods;
    this.image = image;
    this.server = server;
    this.program = pods.settings().program();
    this.jars = ProgramBundle.of(program.classPath().get());
    this.files =
        Bundle.of(
            Stream.concat(
                    below("lib", jars.files()),
                    hasJava(image, program)
                        ? Stream.empty()
                        : below("java", program.runtime().files()))
                .toList());
  }

  private static Stream<Bundle.Entry> below(String folder, Bundle bundle) {
    return bundle.entries().stream()
        .map(it -> new Bundle.Entry(folder + "/" + it.name(), it.source(), it.executable()));
  }

  /** The caller's own classes may need a Java as new as the one that runs them here. */
  private static int javaNeededBy(PodProgram program) {
    return program.handler() == null ? OLDEST_JAVA : Runtime.version().feature();
  }

  private static boolean hasJava(ImageFacts image, PodProgram program) {
    return image.java() >= javaNeededBy(program);
  }

  /** Returns why the program cannot run in an image, and what to do, or nothing if it can. */
  public static Optional<String> obstacle(RunPods pods, ImageFacts image) {
    String subject = "The image " + pods.image();
    String advice = "Use an image with glibc and a shell, such as one based on Debian or Ubuntu.";
    PodProgram program = pods.settings().program();
    String platform = JavaRuntime.platform("Linux", image.machine());
    if (!image.hasShell()) {
      return Optional.of("%s has no /bin/sh. %s".formatted(subject, advice));
    }
    if (!image.missingPrograms().isEmpty()) {
      return Optional.of(
          "%s lacks standard programs that the worker needs: %s. %s"
              .formatted(subject, image.missingPrograms(), advice));
    }
    if (hasJava(image, program)) {
      return Optional.empty();
    }
    if (!image.hasGlibc()) {
      return Optional.of(
          "%s has no glibc, as is usual for Alpine and BusyBox images. %s"
              .formatted(subject, advice));
    }
    if (!platform.equals(JavaRuntime.platform())) {
      return Optional.of(
          "%s runs on %s, but this machine's Java is for %s and cannot be sent there. Use an image with Java %s or newer on its PATH, or run Gleaner on a machine like the nodes."
              .formatted(subject, platform, JavaRuntime.platform(), javaNeededBy(program)));
    }
    return GlibcRequirement.ofThisJava()
        .unmetBy(image.libc())
        .map(reason ->
            "%s has no Java %s or newer, and the Java of this machine %s. Use a newer image or one with Java, or run Gleaner with Eclipse Temurin."
                .formatted(subject, javaNeededBy(program), reason));
  }

  public Bundle files() {
    return files;
  }

  /** Adds the init container and its volumes to a pod whose first container is the worker. */
  void addTo(PodSpec pod) {
    VolumeMount mount = new VolumeMountBuilder().withName("gleaner").withMountPath(FOLDER).build();
    pod.getContainers().get(0).getVolumeMounts().add(mount);
    pod.getVolumes()
        .add(new VolumeBuilder().withName("gleaner").withNewEmptyDir().endEmptyDir().build());
    pod.getVolumes()
        .add(
            new VolumeBuilder()
                .withName("gleaner-server")
                .withNewSecret()
                .withSecretName(server)
                .withDefaultMode(WORLD_READABLE)
                .endSecret()
                .build());
    Container fetch =
        new ContainerBuilder()
            .withName(CONTAINER)
            .withImage(pods.settings().server().image())
            .withImagePullPolicy("IfNotPresent")
            .withCommand("/bin/sh", "-c", JobResources.literal(FETCH), "fetch-program")
            .withArgs(
                server,
                String.valueOf(ServerResources.PORT),
                SECRETS + "/" + ServerResources.PASSWORD_KEY,
                files.hash(),
                PROGRAM)
            .withTerminationMessagePolicy("FallbackToLogsOnError")
            .withNewSecurityContext()
            .withRunAsUser(
                requireNonNullElse(
                    pod.getSecurityContext().getRunAsUser(), ImageFacts.DEFAULT_USER))
            .withReadOnlyRootFilesystem(true)
            .endSecurityContext()
            .withVolumeMounts(mount)
            .addNewVolumeMount()
            .withName("gleaner-server")
            .withMountPath(SECRETS)
            .withReadOnly(true)
            .endVolumeMount()
            .build();
    pod.getInitContainers().add(fetch);
    String architecture = NODE_ARCHITECTURES.get(image.machine());
    if (!hasJava(image, program) && architecture != null) {
      pod.getNodeSelector().putIfAbsent("kubernetes.io/arch", architecture);
    }
  }

  /** Returns the command of the worker's container, which the worker's arguments follow. */
  List<String> entryPoint() {
    String kind = pods.job().pod().command().isEmpty() ? "handler" : "command";
    List<String> words = new ArrayList<>(List.of("/bin/sh", "-c", START, "start-worker"));
    words.addAll(List.of(FOLDER, kind));
    words.add(hasJava(image, program) ? "java" : PROGRAM + "/java/bin/java");
    words.addAll(program.javaOptions());
    words.addAll(List.of("-cp", jars.classPath(PROGRAM + "/lib"), WorkerProgram.MAIN_CLASS));
    return words;
  }

  /** Returns the worker's options, with the place in the pod of a handler that is sent along. */
  List<String> options(List<String> local) {
    Optional<String> sent =
        Optional.ofNullable(program.handler())
            .flatMap(jars::nameOf)
            .map(name -> HANDLER_OPTION + PROGRAM + "/lib/" + name);
    return local.stream()
        .map(option -> option.startsWith(HANDLER_OPTION) ? sent.orElse(option) : option)
        .toList();
  }
}
