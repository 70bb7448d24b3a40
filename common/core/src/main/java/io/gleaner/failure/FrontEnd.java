package io.gleaner.failure;

import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** The way in which a user has started a Job, which decides how advice is worded. */
public enum FrontEnd {
  /** {@code gleaner run}, and the commands that manage its Jobs. */
  RUN,
  /** {@code gleaner fill}, which does not know the command and so cannot refresh. */
  FILL,
  /** The compose file, whose user sets variables. */
  COMPOSE,
  /** An overlay of the Kubernetes component {@code job}, whose user sets values. */
  OVERLAY,
  /** An overlay of the component {@code nightly}, whose values become a {@code gleaner run}. */
  NIGHTLY,
  /** The pod of {@code run-in-cluster}, or that of the manifests' monitor. */
  POD,
  JAVA,
  PYTHON;

  /** Returns a remedy as an instruction that begins with a verb, such as "add --refresh". */
  public String word(Remedy remedy) {
    return switch (this) {
      case RUN -> forRun(remedy);
      case FILL, POD -> forFill(remedy);
      case COMPOSE -> forCompose(remedy);
      case OVERLAY -> forOverlay(remedy);
      case NIGHTLY -> forNightly(remedy);
      case JAVA -> forJava(remedy);
      case PYTHON -> forPython(remedy);
    };
  }

  /** Returns whether Gleaner runs in a pod, where nobody types its command or presses Ctrl-C. */
  public boolean isOverlay() {
    return this == OVERLAY || this == NIGHTLY;
  }

  /**
   * Returns how the user calls a command of Gleaner's that manages a Job, unless it is by the
   * program's own name.
   */
  public Optional<String> program(String namespace) {
    return switch (this) {
      // Without --no-deps, compose would also start workers, perhaps with the sample's command.
      case COMPOSE -> Optional.of("docker compose run --rm --no-deps coordinator");
      case OVERLAY, NIGHTLY, POD ->
          Optional.of("k8s-manifests/run-in-cluster -n %s gleaner".formatted(namespace));
      case RUN, FILL, JAVA, PYTHON -> Optional.empty();
    };
  }

  private static String forRun(Remedy remedy) {
    return switch (remedy.kind()) {
      case ACCEPT_LIST, REFRESH -> "add --refresh";
      case ANOTHER_NAME -> "use another --job";
      case REDO_ALL -> "add --redo-all";
      case REFRESH_AND_REDO_ALL -> "add --refresh --redo-all";
      case REDO_ITEM ->
          "add --redo " + each(remedy, it -> Long.toString(Long.parseLong(it) + 1), ",");
      case KEEP_RESULTS -> "add --new-command";
      case ACCEPT_WORKERS -> "repeat the run with --new-command";
      case START_ANEW -> "repeat the run with --refresh --redo-all";

      case SEND_FILE -> "add --send FILE";
      case BRING_SOFTWARE -> "add --software DIR";
      case DECLARE_OUTPUT -> "add --output PATH";
      case PASS_VARIABLES -> "add " + each(remedy, it -> "--env " + it, " ");
      case REDO_MISSING -> "use gleaner run with --refresh --redo missing";
      case SHRINK_PODS -> "ask for less (--cpu, --memory, -p)";
      case RAISE_POD_MEMORY -> "raise --memory, or the limit in its manifest";
      case SET_POD_RESOURCES ->
          "set their resources with --cpu, --memory or a pod template, or in their manifest";
    };
  }

  private static String forFill(Remedy remedy) {
    return switch (remedy.kind()) {
      case ACCEPT_LIST -> "add --update";
      case ACCEPT_WORKERS ->
          each(remedy, "run `gleaner fill --job %s --new-command`"::formatted, "");
      case START_ANEW -> "fill the Job again with --redo-all";
      case REDO_ALL, REFRESH_AND_REDO_ALL -> "add --redo-all";
      case REFRESH, REDO_ITEM, ANOTHER_NAME -> "use another --job";
      case DECLARE_OUTPUT -> "start the workers with --output PATH";
      case PASS_VARIABLES -> forRun(remedy) + " to the options of the workers";
      case KEEP_RESULTS, SEND_FILE, BRING_SOFTWARE -> "use gleaner run, and " + forRun(remedy);
      case REDO_MISSING, SHRINK_PODS, RAISE_POD_MEMORY, SET_POD_RESOURCES -> forRun(remedy);
    };
  }

  private static String forCompose(Remedy remedy) {
    return switch (remedy.kind()) {
      case ACCEPT_LIST -> "add --update to FILL_OPTIONS";
      case REDO_ALL, REFRESH_AND_REDO_ALL, START_ANEW, REDO_MISSING ->
          "start the Job once with --redo-all in FILL_OPTIONS";
      case REFRESH, REDO_ITEM, ANOTHER_NAME -> "use another JOB";
      case ACCEPT_WORKERS -> "start the Job once with --new-command in FILL_OPTIONS";
      case DECLARE_OUTPUT -> "add --output PATH to WORKER_OPTIONS";
      case PASS_VARIABLES -> forRun(remedy) + " to WORKER_OPTIONS";
      case KEEP_RESULTS,
          SEND_FILE,
          BRING_SOFTWARE,
          SHRINK_PODS,
          RAISE_POD_MEMORY,
          SET_POD_RESOURCES ->
          forFill(remedy);
    };
  }

  private static String forOverlay(Remedy remedy) {
    return switch (remedy.kind()) {
      case ACCEPT_LIST -> "start the Job with k8s-manifests/run-job";
      case ACCEPT_WORKERS -> "use k8s-manifests/run-job --new-command";
      case REFRESH, REDO_ALL, REFRESH_AND_REDO_ALL, REDO_ITEM, START_ANEW, REDO_MISSING ->
          "use k8s-manifests/run-job --redo-all";
      case SHRINK_PODS -> "lower PARALLELISM, or the workers' resources in a patch";
      case RAISE_POD_MEMORY -> "raise the workers' memory limit in a patch";
      case SET_POD_RESOURCES -> "set the workers' resources in a patch";
      case ANOTHER_NAME, DECLARE_OUTPUT, PASS_VARIABLES, KEEP_RESULTS, SEND_FILE, BRING_SOFTWARE ->
          forCompose(remedy);
    };
  }

  private static String forNightly(Remedy remedy) {
    return switch (remedy.kind()) {
      case ACCEPT_LIST, REFRESH, REDO_ITEM -> forRun(remedy) + " to FILL_OPTIONS";
      case REDO_MISSING -> "add --refresh --redo missing to FILL_OPTIONS";
      case KEEP_RESULTS -> "use k8s-manifests/run-job --new-command";
      case SEND_FILE, BRING_SOFTWARE -> forRun(remedy) + " to WORKER_OPTIONS";
      case SHRINK_PODS -> "lower PARALLELISM, or --cpu and --memory in WORKER_OPTIONS";
      case RAISE_POD_MEMORY -> "raise --memory in WORKER_OPTIONS";
      case SET_POD_RESOURCES -> "set their resources with --cpu and --memory in WORKER_OPTIONS";
      case ACCEPT_WORKERS,
          ANOTHER_NAME,
          REDO_ALL,
          REFRESH_AND_REDO_ALL,
          START_ANEW,
          DECLARE_OUTPUT,
          PASS_VARIABLES ->
          forOverlay(remedy);
    };
  }

  private static String forJava(Remedy remedy) {
    return switch (remedy.kind()) {
      case ACCEPT_LIST, REFRESH -> "call refresh()";
      case ANOTHER_NAME, START_ANEW -> "use another name";
      case REDO_ALL -> "call redoAll()";
      case REFRESH_AND_REDO_ALL -> "call refresh().redoAll()";
      case REDO_ITEM -> "call " + each(remedy, it -> "redo(" + it + ")", ".");
      case KEEP_RESULTS, ACCEPT_WORKERS -> "call newCommand()";

      case REDO_MISSING ->
          "use refresh() with redo() for each of them, counting from 0, or with redoAll()";
      case SHRINK_PODS, RAISE_POD_MEMORY, SET_POD_RESOURCES -> forRun(remedy);
      case SEND_FILE -> "call send(FILE)";
      case BRING_SOFTWARE -> "call software(DIR)";
      case DECLARE_OUTPUT -> "call output(PATH)";
      case PASS_VARIABLES ->
          "call "
              + each(remedy, it -> "env(%1$s, System.getenv(%1$s))".formatted(literal(it)), ".");
    };
  }

  /** The package decides by itself which calls run again, and only a new Job overrules that. */
  private static String forPython(Remedy remedy) {
    return switch (remedy.kind()) {
      case ACCEPT_LIST,
          REFRESH,
          ANOTHER_NAME,
          REDO_ALL,
          REFRESH_AND_REDO_ALL,
          REDO_ITEM,
          START_ANEW ->
          "use another job=";
      case KEEP_RESULTS, ACCEPT_WORKERS -> "pass if_changed=\"keep\"";
      case REDO_MISSING, SHRINK_PODS, RAISE_POD_MEMORY, SET_POD_RESOURCES -> forRun(remedy);
      case SEND_FILE -> "pass send=[FILE]";
      case BRING_SOFTWARE -> "pass software=DIR";
      case DECLARE_OUTPUT -> "return their content from the function";
      case PASS_VARIABLES ->
          "pass env={%s}"
              .formatted(each(remedy, it -> "%1$s: os.environ[%1$s]".formatted(literal(it)), ", "));
    };
  }

  private static String each(Remedy remedy, UnaryOperator<String> spelling, String separator) {
    return remedy.arguments().stream().map(spelling).collect(Collectors.joining(separator));
  }

  private static String literal(String text) {
    return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }
}
