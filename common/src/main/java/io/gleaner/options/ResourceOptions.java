package io.gleaner.options;

import io.gleaner.resources.ItemResources;
import io.gleaner.resources.MemorySize;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The command-line options for an item's CPUs, memory, GPUs and environment variables. */
public final class ResourceOptions {
  @Option(
      names = "--item-cpus",
      paramLabel = "N",
      converter = Amount.class,
      description =
          "Number of CPUs that each item uses, which decides how many items run at once. It may be a fraction. Also sets OMP_NUM_THREADS and similar variables, unless you have set them.")
  private double cpus;

  @Option(
      names = "--item-memory",
      paramLabel = "SIZE",
      converter = Memory.class,
      description =
          "Memory that each item may use, such as 500M or 4G, which limits how many items run at once. An item that uses more is stopped, and its next attempt gets twice as much.")
  private long memoryBytes;

  @Option(
      names = "--item-gpus",
      paramLabel = "N",
      converter = Amount.class,
      description =
          "Give each running item N GPUs of its own, through CUDA_VISIBLE_DEVICES, and ROCR_VISIBLE_DEVICES unless they are NVIDIA's. With 0.5, two items share each GPU. By default, as many items run at once as fit.")
  private double gpus;

  @Option(
      names = "--gpu-devices",
      paramLabel = "LIST",
      description =
          "The GPUs that --item-gpus hands out, such as 0,1,3. Default: those in the worker's CUDA_VISIBLE_DEVICES or ROCR_VISIBLE_DEVICES, or else all that nvidia-smi lists.")
  private @Nullable String devices;

  @Option(
      names = "--env",
      paramLabel = "NAME=VALUE",
      description =
          "Set an environment variable for the command. VALUE may contain placeholders. Can be repeated.")
  private final List<String> variables = new ArrayList<>();

  @Option(
      names = "--as-many-as-fit",
      hidden = true,
      description = "Let each worker decide how many items it runs at once. Set by run.")
  private boolean asManyAsFit;

  ItemSetup setup() {
    List<String> listed =
        devices == null ? List.of() : Stream.of(devices.split(",", -1)).map(String::strip).toList();
    // A name without a value is GNU parallel's way to export a variable to other machines.
    List<String> assignments = variables.stream().filter(it -> it.contains("=")).toList();
    List<String> names = variables.stream().filter(it -> !it.contains("=")).toList();
    return new ItemSetup(
        new ItemResources(cpus, memoryBytes, gpus, listed), assignments, names, asManyAsFit);
  }

  private static final class Amount implements ITypeConverter<Double> {
    @Override
    public Double convert(String text) {
      if (!text.matches("[0-9]*\\.?[0-9]+")) {
        throw new TypeConversionException(
            "'%s' is not an amount: write for example 2 or 0.5.".formatted(text));
      }
      return Double.valueOf(text);
    }
  }

  private static final class Memory implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      return Converters.read(text, MemorySize::parse);
    }
  }
}
