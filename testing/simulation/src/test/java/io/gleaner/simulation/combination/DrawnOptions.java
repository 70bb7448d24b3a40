package io.gleaner.simulation.combination;

import io.gleaner.coordinator.input.ItemFormat;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.item.Bytes;
import io.gleaner.options.SettingOptions;
import io.gleaner.settings.Naming;
import io.gleaner.settings.SettingFlags;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Turns a draw into the options of a Job whose files are in one folder. */
record DrawnOptions(Draw draw, Path folder) {

  static final long LEASE_MILLIS = 3_000;
  static final int STARTS_PER_SECOND = 10;
  static final int COUNT_CODE = 63;
  static final int FAIL_INDEX_CODE = 64;
  static final int IGNORE_CODE = 65;
  static final int WAIT_CODE = 66;

  Path script() {
    return folder.resolve("item.sh");
  }

  Path messageLog() {
    return folder.resolve("messages.jsonl");
  }

  Path outputs() {
    return folder.resolve("out");
  }

  /** Describes a Job whose commands report to this port. Throws if Gleaner refuses its options. */
  JobDescription job(int port) {
    List<String> command =
        new ArrayList<>(
            List.of("bash", script().toString(), Integer.toString(port), "{name}", "{version}"));
    if (draw.has(Feature.OUTPUT_FILES)) {
      command.add("{output}");
    }
    JobDescription job =
        JobDescription.of(
            ItemFormat.JSONL,
            command.stream().map(Bytes::utf8).toList(),
            SettingFlags.parse(ofRun()));
    job.check(Naming.FLAG, SettingOptions::refuse);
    return job;
  }

  List<String> ofRun() {
    List<String> options =
        new ArrayList<>(
            List.of(
                "--columns",
                "--lease=" + LEASE_MILLIS + "ms",
                "--max-attempts=" + draw.maxAttempts(),
                "--retry-delay=100ms",
                "--max-retry-delay=400ms"));
    if (draw.toleratesFailures()) {
      options.add("--tolerate-failed-items=1000");
    }
    draw.features().forEach(feature -> options.addAll(of(feature)));
    return options;
  }

  private List<String> of(Feature feature) {
    return switch (feature) {
      case SIZES -> List.of("--item-cpus={cpus}", "--item-memory={memory}", "--item-gpus={gpus}");
      case MEMORY_DOUBLING ->
          draw.has(Feature.SIZES)
              ? List.of()
              : List.of("--item-memory=" + ItemList.LEAST_MEBIBYTES + "M");
      case SORTING -> List.of("--longest-first={weight}");
      case RATE -> List.of("--rate=" + STARTS_PER_SECOND + "/s");
      case CHUNKS -> List.of("--chunk=" + ItemList.CHUNK);
      case CHECKPOINTS ->
          List.of(
              "--checkpoints",
              "--checkpoint-dir=" + folder,
              "--item-timeout=" + (draw.has(Feature.CONTAINERS) ? "{containerLimit}" : "{limit}"));
      case OUTPUT_FILES -> List.of("--output=" + outputs() + "/{name}");
      case SPECULATION -> List.of("--speculate");
      case EXIT_RULES ->
          List.of(
              "--on-exit=" + FAIL_INDEX_CODE + "=FailIndex",
              "--on-exit=" + IGNORE_CODE + "=Ignore",
              // A Wait rule would turn chunks off.
              "--on-exit=" + WAIT_CODE + (draw.uses(Feature.CHUNKS) ? "=Count" : "=Wait:500ms"));
      case CONTAINERS ->
          List.of(
              "--container=debian:trixie-slim",
              "--container-engine=docker",
              "--container-arg=--env=IN_CONTAINER=true");
      case REFRESH -> List.of("--planned");
      case GROWING_LEASES -> List.of("--max-lease=1m");
      case FOUND_ITEMS,
          BAD_HOST,
          SERVICE_OUTAGE,
          SCALE,
          CANCEL,
          FAILOVER,
          MESSAGES,
          RABBITMQ,
          REDIS_QUEUE ->
          List.of();
    };
  }

  /** Returns the options in which a host's worker differs from the run. */
  List<String> ofWorker(Host host, int slots) {
    List<String> options =
        new ArrayList<>(
            List.of("--concurrency=" + slots, "--worker-memory=" + host.mebibytes + "M"));
    if (draw.has(Feature.SIZES)) {
      options.add("--worker-cpus=" + host.cpus);
      options.add(
          "--gpu-devices="
              + String.join(
                  ",", IntStream.range(0, host.gpus).mapToObj(Integer::toString).toList()));
    }
    if (draw.hasLocalCheckpoints()) {
      options.addAll(
          List.of("--local-checkpoints", "--checkpoint-dir=" + folder.resolve(host.name())));
    }
    return options;
  }
}
