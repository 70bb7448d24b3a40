package io.gleaner.coordinator.cli.kubectl;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.coordinator.applied.manifest.Manifest;
import io.gleaner.coordinator.applied.manifest.ManifestReader;
import io.gleaner.coordinator.applied.manifest.ManifestReader.ManifestFile;
import io.gleaner.coordinator.applied.manifest.YamlDocuments;
import io.gleaner.coordinator.applied.objects.ConfigData;
import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.cli.context.CommonOptions;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** The options that give {@code create configmap} and {@code create secret} their entries. */
final class ConfigEntries {
  @Option(
      names = "--from-literal",
      paramLabel = "KEY=VALUE",
      description =
          "Add an entry to the ConfigMap or Secret. Other users can see a command line, so use --from-file for a password.")
  private final List<String> literals = new ArrayList<>();

  @Option(
      names = "--from-file",
      paramLabel = "[KEY=]FILE",
      description =
          "Add a file's contents to the ConfigMap or Secret; - is standard input. The default key is the file's name.")
  private final List<String> files = new ArrayList<>();

  @Option(
      names = "--from-env-file",
      paramLabel = "FILE",
      description = "Add an entry to the ConfigMap or Secret for each KEY=VALUE line of a file.")
  private final List<String> envFiles = new ArrayList<>();

  boolean isEmpty() {
    return literals.isEmpty() && files.isEmpty() && envFiles.isEmpty();
  }

  /** Returns the checked manifest of a ConfigMap or Secret with these entries. */
  List<Manifest> manifest(ObjectKey key, CliContext context) {
    ObjectNode document = JsonNodeFactory.instance.objectNode();
    document.put("apiVersion", "v1").put("kind", key.kind().text());
    document.putObject("metadata").put("name", key.name());
    entries(context)
        .forEach((name, value) -> {
          boolean secret = key.kind() == Kind.SECRET;
          Optional<String> text = ConfigData.text(value).filter(_ -> !secret);
          document
              .withObjectProperty(secret || text.isPresent() ? "data" : "binaryData")
              .put(name, text.orElseGet(() -> Base64.getEncoder().encodeToString(value)));
        });
    String json = document.toString();
    ManifestFile checked =
        new ManifestReader().read(key.toString(), json.getBytes(StandardCharsets.UTF_8));
    // Lines and columns would point into a text that the user has never seen.
    CommonOptions.require(
        checked.problems().isEmpty(),
        checked.problems().stream()
            .map(problem -> problem.replaceFirst(":\\d+:\\d+:", ":"))
            .collect(Collectors.joining("\n")));
    return checked.manifests();
  }

  private Map<String, byte[]> entries(CliContext context) {
    Map<String, byte[]> entries = new TreeMap<>();
    literals.forEach(literal -> addPair(entries, literal, "--from-literal"));
    for (String source : files) {
      int equals = source.indexOf('=');
      String file = source.substring(equals + 1);
      String key = equals < 0 ? new File(file).getName() : source.substring(0, equals);
      add(entries, key, ManifestFiles.bytes(file, context));
    }
    for (String file : envFiles) {
      List<String> lines =
          YamlDocuments.text(ManifestFiles.bytes(file, context))
              .orElseThrow(CommonOptions.refusal(file + " is not UTF-8 text."))
              .lines()
              .map(String::stripLeading)
              .toList();
      for (int i = 0; i < lines.size(); i++) {
        if (!lines.get(i).isEmpty() && !lines.get(i).startsWith("#")) {
          addPair(entries, lines.get(i), "%s, line %s,".formatted(file, i + 1));
        }
      }
    }
    return entries;
  }

  private static void addPair(Map<String, byte[]> entries, String pair, String origin) {
    int equals = pair.indexOf('=');
    CommonOptions.require(equals > 0, origin + " must have the form KEY=VALUE.");
    add(
        entries,
        pair.substring(0, equals),
        pair.substring(equals + 1).getBytes(StandardCharsets.UTF_8));
  }

  private static void add(Map<String, byte[]> entries, String key, byte[] value) {
    CommonOptions.require(entries.put(key, value) == null, "The key " + key + " is given twice.");
  }
}
