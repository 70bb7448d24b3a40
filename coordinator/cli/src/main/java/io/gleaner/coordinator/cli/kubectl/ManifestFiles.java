package io.gleaner.coordinator.cli.kubectl;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.coordinator.applied.manifest.Manifest;
import io.gleaner.coordinator.applied.manifest.ManifestReader;
import io.gleaner.coordinator.applied.manifest.ManifestReader.ManifestFile;
import io.gleaner.coordinator.applied.manifest.YamlDocuments;
import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.disk.FileErrors;
import io.gleaner.failure.GleanerException;
import java.io.BufferedInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

public final class ManifestFiles {
  @Option(
      names = {"-f", "--filename"},
      paramLabel = "FILE",
      description =
          "A YAML or JSON file, or a folder of such files; - is standard input. May be given several times.")
  final List<String> names = new ArrayList<>();

  List<Manifest> read(CliContext context, boolean inCluster) {
    return read(new ManifestReader(), context, inCluster);
  }

  /** Reads the files, and makes up a name for each object that has only a generateName. */
  List<Manifest> readForCreate(CliContext context) {
    return read(ManifestReader.generatingNames(), context, false);
  }

  private List<Manifest> read(ManifestReader reader, CliContext context, boolean inCluster) {
    List<Manifest> manifests = new ArrayList<>();
    List<String> problems = new ArrayList<>();
    Consumer<String> warnings = warning -> context.err().println("Warning: " + warning);
    for (String name : names.stream().flatMap(ManifestFiles::filesOf).toList()) {
      String called = name.equals("-") ? "standard input" : name;
      ManifestFile file = reader.read(called, bytes(name, context));
      file.warnings().forEach(warnings);
      problems.addAll(file.problems());
      RelativePaths place = new RelativePaths(name, inCluster, warnings);
      file.manifests().forEach(manifest -> manifests.add(place.located(manifest)));
    }
    CommonOptions.require(
        problems.isEmpty(),
        "nothing was done, because of mistakes in the manifests:\n" + String.join("\n", problems));
    return manifests;
  }

  /** Returns a folder's manifests in the order of their names, and any other name as it is. */
  private static Stream<String> filesOf(String name) {
    String[] entries = name.equals("-") ? null : new File(name).list();
    if (entries == null) {
      return Stream.of(name);
    }
    List<String> manifests =
        Stream.of(entries)
            .filter(entry -> entry.matches(".*\\.(yaml|yml|json)"))
            .sorted()
            .map(entry -> Path.of(name, entry).toString())
            .toList();
    CommonOptions.require(
        !manifests.isEmpty(), "The folder " + name + " has no .yaml, .yml or .json file.");
    return manifests.stream();
  }

  /** Reads a file, or standard input for "-", up to just beyond the largest size of a manifest. */
  static byte[] bytes(String name, CliContext context) {
    try (InputStream in = name.equals("-") ? context.in() : Files.newInputStream(Path.of(name))) {
      // One byte beyond the limit proves that the file is too large. The buffer is needed because a
      // file's own stream asks for its position, which a pipe does not have.
      return new BufferedInputStream(in).readNBytes(YamlDocuments.MOST_BYTES + 1);
    } catch (NoSuchFileException e) {
      throw GleanerException.configuration("There is no file " + name + ".", e);
    } catch (IOException e) {
      throw FileErrors.opening(name, e);
    }
  }

  /**
   * Makes the relative paths in a manifest absolute, starting from the manifest's folder (the
   * current folder for standard input), so that they mean the same wherever the coordinator runs.
   * Paths for workers in a cluster refer to their image, and are left alone.
   */
  public record RelativePaths(String name, boolean inCluster, Consumer<String> warnings) {
    private static final String CONTAINER = "/template/spec/containers/0";

    private Path folder() {
      Path here = Path.of(name.equals("-") ? "." : name).toAbsolutePath().normalize();
      Path parent = here.getParent();
      return name.equals("-") || parent == null ? here : parent;
    }

    public Manifest located(Manifest manifest) {
      if (manifest.key().kind().holdsData()) {
        return manifest;
      }
      ObjectNode spec = manifest.spec();
      if (manifest.key().kind() == Kind.WORK_QUEUE_JOB) {
        workQueue(spec);
      } else {
        String job = manifest.key().kind() == Kind.CRON_JOB ? "/jobTemplate/spec" : "";
        if (spec.at(job + CONTAINER) instanceof ObjectNode container) {
          container(container, manifest.key().name());
        }
      }
      return manifest.withSpec(spec);
    }

    private void container(ObjectNode container, String object) {
      JsonNode command = container.path("command").path(0);
      String program = (command.isTextual() ? command : container.path("args").path(0)).asText();
      if (container.hasNonNull("workingDir")) {
        locate(container, "workingDir");
      } else if (program.contains("/") && !Path.of(program).isAbsolute()) {
        locate(container, "workingDir");
        warnings.accept(
            "%s: %s: the command %s is relative and has no workingDir; it runs with workingDir %s."
                .formatted(name.equals("-") ? "standard input" : name, object, program, folder()));
      }
    }

    /**
     * Resolves a WorkQueueJob's paths. Its working directory defaults to the manifest's folder,
     * because items often name files there.
     */
    private void workQueue(ObjectNode spec) {
      if (spec.get("items") instanceof ObjectNode items && items.hasNonNull("file")) {
        locate(items, "file");
      }
      if (inCluster) {
        return;
      }
      if (spec.at(CONTAINER) instanceof ObjectNode container) {
        locate(container, "workingDir");
      }
      if (spec.get("handler") instanceof ObjectNode handler && handler.hasNonNull("classpath")) {
        handler.put(
            "classpath",
            Stream.of(handler.get("classpath").asText().split(File.pathSeparator))
                .map(this::absolute)
                .collect(Collectors.joining(File.pathSeparator)));
      }
    }

    /** Makes the path in a field absolute. A missing field becomes the manifest's folder. */
    private void locate(ObjectNode json, String field) {
      json.put(field, absolute(json.path(field).asText("")));
    }

    private String absolute(String path) {
      return folder().resolve(path).normalize().toString();
    }
  }
}
