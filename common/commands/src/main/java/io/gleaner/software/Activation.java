package io.gleaner.software;

import io.gleaner.disk.TextDigest;
import io.gleaner.prepare.Preparation;
import io.gleaner.process.Executables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Software that is ready for use on this host.
 *
 * @param folder where it is, which for a recipe is the prepared copy
 * @param variables what commands need in their environment to use it
 */
public record Activation(Path folder, Map<String, String> variables) {
  /** The variable that tells commands and the prepare script where the software is. */
  private static final String VARIABLE = "GLEANER_SOFTWARE";

  private static final String CONDA_HOOKS = "etc/conda/activate.d";
  private static final Set<String> SET_BY_SHELL = Set.of("_", "SHLVL", "PWD", "OLDPWD");

  /**
   * Prepares the software in a folder, if this host has not done so before.
   *
   * @param env the environment that commands would have without the software
   */
  public static Activation of(String folder, Map<String, String> env, Preparation preparation) {
    if (!Files.isDirectory(Path.of(folder))) {
      throw Preparation.failure("this host does not see the --software folder " + folder);
    }
    Software given = Software.at(folder);
    Software ready = given.kind() == Software.Kind.RECIPE ? build(given, env, preparation) : given;
    Path root = ready.root();
    Map<String, String> variables = basicVariables(root, env);
    if (ready.kind() == Software.Kind.VIRTUAL_ENVIRONMENT) {
      requirePython(ready, preparation);
      variables.putAll(Map.of("VIRTUAL_ENV", root.toString(), "PYTHONHOME", ""));
    } else if (ready.kind() == Software.Kind.CONDA) {
      // Packages in a host's ~/.local would otherwise hide those of the environment.
      variables.putAll(
          Map.of("CONDA_PREFIX", root.toString(), "PYTHONHOME", "", "PYTHONNOUSERSITE", "1"));
      runCondaHooks(root, env, variables, preparation);
    }
    if (!env.containsKey("PYTHONHOME")) {
      variables.remove("PYTHONHOME", "");
    }
    return new Activation(root, Map.copyOf(variables));
  }

  private static Map<String, String> basicVariables(Path root, Map<String, String> env) {
    String path = root.resolve("bin") + ":" + env.getOrDefault("PATH", "/bin:/usr/bin");
    return new HashMap<>(Map.of("PATH", path, VARIABLE, root.toString()));
  }

  private static Software build(Software recipe, Map<String, String> env, Preparation preparation) {
    SoftwareFiles files = SoftwareFiles.of(recipe);
    // Sent files all have one time, so only the path tells two versions of a large file apart.
    String name = "built-" + TextDigest.of(recipe.root().toString(), files.digest(), system());
    Preparation.Build script =
        copy -> {
          files.copyTo(copy);
          ProcessBuilder tool = tool(env, basicVariables(copy, env), "./" + Software.PREPARE);
          preparation.run("running the software's prepare script", tool.directory(copy.toFile()));
        };
    return Software.at(preparation.once(name, script).toString());
  }

  /** Hosts that share a home share what they have built only if this text is equal. */
  private static String system() {
    String platform = System.getProperty("os.name") + System.getProperty("os.arch");
    try (Stream<String> lines = Files.lines(Path.of("/etc/os-release"))) {
      return platform + lines.filter(line -> line.matches("(VERSION_)?ID=.*")).toList();
    } catch (IOException e) {
      return platform;
    }
  }

  /** Without this check, the PATH would silently lead on to another Python without the packages. */
  private static void requirePython(Software software, Preparation preparation) {
    String python = software.root().resolve("bin/python3").toString();
    if (!Files.isExecutable(Path.of(python))
        || !preparation
            .ask("starting " + python, new ProcessBuilder(python, "--version"))
            .contains(" " + software.pythonVersion() + ".")) {
      throw Preparation.failure(software.missingPython());
    }
  }

  /** Adds the variables that the packages' own scripts set, such as JAVA_HOME or GDAL_DATA. */
  private static void runCondaHooks(
      Path root, Map<String, String> env, Map<String, String> variables, Preparation preparation) {
    if (!Files.isDirectory(root.resolve(CONDA_HOOKS))) {
      return;
    }
    ProcessBuilder shell =
        tool(
            env,
            variables,
            Executables.exists("bash", env) ? "bash" : "/bin/sh",
            "-c",
            "for _hook in \"$CONDA_PREFIX\"/%s/*.sh; do [ ! -f \"$_hook\" ] || . \"$_hook\" >&2; done; /usr/bin/env -0"
                .formatted(CONDA_HOOKS));
    for (String entry :
        preparation.ask("activating the conda environment", shell).split("\0", -1)) {
      String[] parts = entry.split("=", 2);
      if (parts.length == 2
          && !SET_BY_SHELL.contains(parts[0])
          && !parts[1].equals(shell.environment().get(parts[0]))) {
        variables.put(parts[0], parts[1]);
      }
    }
  }

  private static ProcessBuilder tool(
      Map<String, String> env, Map<String, String> added, String... command) {
    ProcessBuilder tool = new ProcessBuilder(command);
    tool.environment().clear();
    tool.environment().putAll(env);
    tool.environment().putAll(added);
    return tool;
  }
}
