package io.gleaner.api;

import io.gleaner.endpoint.Endpoints;
import java.net.URI;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/** Creates clients that report a Job without a worker sooner than after 30 seconds. */
@NullMarked
public final class ImpatientClients {
  private ImpatientClients() {}

  public static GleanerClient connect(URI redis, Duration patience) {
    return new GleanerClient(
        Endpoints.of(redis.toString(), redis.toString()), Json.STANDARD, patience);
  }
}
