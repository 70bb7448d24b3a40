package io.gleaner.coordinator.applied.container;

import com.fasterxml.jackson.databind.JsonNode;
import io.gleaner.platform.OperatingSystem;
import java.io.File;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The requests and limits that {@code valueFrom.resourceFieldRef} can name, and their values. */
public final class ResourceFields {
  private static final Pattern FIELD =
      Pattern.compile("(limits|requests)\\.(cpu|memory|ephemeral-storage)");
  private static final Pattern SUFFIXED = Pattern.compile("(.*?)([KMGTPE]i|[numkMGTPE])");

  private ResourceFields() {}

  /** Returns whether a variable can take its value from this resource. */
  public static boolean isSupported(String resource) {
    return FIELD.matcher(resource).matches();
  }

  /**
   * Returns the amount in units of the divisor, rounded up. As in Kubernetes, a missing request
   * defaults to the limit or else to 0, and a missing limit to the machine's capacity.
   */
  static String value(JsonNode selector, JsonNode container) {
    String[] field = selector.path("resource").asText().split("\\.", 2);
    JsonNode resources = container.path("resources");
    JsonNode declared = resources.path(field[0]).path(field[1]);
    if (declared.isMissingNode()) {
      declared = resources.path("limits").path(field[1]);
    }
    BigDecimal amount =
        declared.isMissingNode()
            ? BigDecimal.valueOf(field[0].equals("limits") ? capacity(field[1]) : 0)
            : quantity(declared.asText());
    // kubectl exports an unset divisor as "0".
    BigDecimal divisor = quantity(selector.path("divisor").asText("0"));
    return amount
        .divide(divisor.signum() == 0 ? BigDecimal.ONE : divisor, 0, RoundingMode.CEILING)
        .toPlainString();
  }

  /** Reads a valid Kubernetes quantity such as 500m, 2Gi or 1e3. */
  private static BigDecimal quantity(String text) {
    Matcher parts = SUFFIXED.matcher(text);
    if (!parts.matches()) {
      return new BigDecimal(text);
    }
    BigDecimal number = new BigDecimal(parts.group(1));
    char unit = parts.group(2).charAt(0);
    return text.endsWith("i")
        ? number.multiply(BigDecimal.valueOf(1024).pow(" KMGTPE".indexOf(unit)))
        : number.scaleByPowerOfTen(3 * ("num kMGTPE".indexOf(unit) - 3));
  }

  private static long capacity(String resource) {
    return switch (resource) {
      case "cpu" -> Runtime.getRuntime().availableProcessors();
      case "memory" -> totalMemory();
      default -> new File(System.getProperty("java.io.tmpdir")).getTotalSpace();
    };
  }

  private static long totalMemory() {
    String unknown = "the size of this machine's memory is unknown: set resources.limits.memory";
    return OperatingSystem.CURRENT
        .memoryBytes()
        .orElseThrow(() -> new ContainerConfigException(unknown));
  }
}
