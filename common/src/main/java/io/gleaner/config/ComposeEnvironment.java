package io.gleaner.config;

import java.util.List;
import java.util.Map;

/**
 * What the shipped compose file tells its containers. These are variables and not options, because
 * an older image would refuse an option that it does not know.
 */
public record ComposeEnvironment(Map<String, String> env) {
  private static final String WORKERS = "GLEANER_COMPOSE_WORKERS";
  private static final String FILL_OPTIONS = "GLEANER_COMPOSE_FILL_OPTIONS";

  /** Returns whether the compose file has started this process. */
  public boolean isPresent() {
    return env.containsKey(WORKERS);
  }

  /** Returns whether compose has started workers, so that no others are expected. */
  public boolean startsWorkers() {
    return !env.getOrDefault(WORKERS, "0").equals("0");
  }

  /** Returns whether the coordinator may replace a Job that has ended with one for a new list. */
  public boolean updatesList() {
    return List.of(env.getOrDefault(FILL_OPTIONS, "").split("\\s+", -1)).contains("--update");
  }
}
