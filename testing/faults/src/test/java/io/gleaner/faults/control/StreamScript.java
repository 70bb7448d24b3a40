package io.gleaner.faults.control;

/** A stream handler written in shell, for images that have no other language. */
public final class StreamScript {
  /**
   * The script, on one line. Each reply has the item, the container's host name and the handler's
   * pid.
   */
  public static final String TEXT =
      """
      while IFS= read -r line; do \
      index=${line#*\\"index\\":}; index=${index%%,*}; \
      item=${line#*\\"item\\":\\"}; item=${item%\\"\\}}; \
      printf '{"index":%s,"ok":true,"result":"%s %s %s\\\\n"}\\n' "$index" "$item" "$HOSTNAME" "$$"; \
      done\
      """;

  private StreamScript() {}
}
