package io.gleaner.container;

import io.gleaner.item.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A command's own call of {@code docker run} or {@code podman run}, whose container Gleaner can
 * neither stop nor measure.
 */
public record EngineCall(String engine) {
  private static final String CALL =
      "(?:^|[;&|(\\n]|\\s-[a-z]*c\\s)\\s*(?:(?:sudo|exec|env|time|nice|then|do|\\w+=\\S*)\\s+)*+(?:[\\w./-]*/)?(docker|podman)\\s+(?:--\\S+\\s+)*+(?:container\\s+)?run\\s";

  /** Returns the first such call in a command or in its script. */
  public static Optional<EngineCall> in(List<Bytes> command) {
    String line = String.join(" ", command.stream().map(Bytes::text).toList()) + " ";
    if (!line.contains("docker") && !line.contains("podman")) {
      return Optional.empty();
    }
    Matcher call = Pattern.compile(CALL).matcher(line);
    return call.find() ? Optional.of(new EngineCall(call.group(1))) : Optional.empty();
  }

  /** Returns the sentences that warn the user. */
  public String notice() {
    return "the command calls %s run, whose containers may keep running after a timeout or Ctrl-C, and whose memory is not measured. Use --container IMAGE to let Gleaner start and stop them."
        .formatted(engine);
  }
}
