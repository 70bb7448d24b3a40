package io.gleaner.faults.kubernetes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A generated kustomization on top of one in k8s-manifests.
 *
 * @param folder where it is written
 * @param source the folder of the underlying kustomization
 * @param tag the tag for all images
 */
record Overlay(Path folder, Path source, String tag) {
  static final Path MANIFESTS = Path.of("../..", "k8s-manifests");

  /**
   * Writes the kustomization.
   *
   * @param images the images whose tag is replaced
   * @param rest further YAML to append
   * @return the folder to pass to kubectl
   */
  String write(String namespace, List<String> images, String rest) {
    StringBuilder text =
        new StringBuilder(
            """
            apiVersion: kustomize.config.k8s.io/v1beta1
            kind: Kustomization
            """);
    try {
      Files.createDirectories(folder);
      // kustomize does not accept absolute paths.
      Path relative = folder.toRealPath().relativize(source.toRealPath());
      text.append("namespace: ").append(namespace).append('\n');
      text.append("resources: [").append(relative).append("]\n");
      text.append("images:\n");
      for (String image : images) {
        text.append("- {name: ").append(image).append(", newTag: ").append(tag).append("}\n");
      }
      Files.writeString(folder.resolve("kustomization.yaml"), text.append(rest));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return folder.toString();
  }
}
