package io.gleaner.coordinator.spi;

import io.gleaner.coordinator.input.Until;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.endpoint.ServerUri;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.notation.JobName;
import io.gleaner.settings.Settings;
import io.gleaner.worker.handler.WorkHandler;
import io.gleaner.worker.hosted.HostedHandler;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The values of a {@code JobBuilder}, apart from its list.
 *
 * @param queue the queue whose messages are the items, or null if there is a list
 * @param redo the items that must run again, numbered from 1
 * @param parallelism the value that the caller has set, if any
 * @param place where the workers run, or null for this machine
 * @param servers the servers that the caller has named, or null for those of {@code env}
 */
public record JobRequest(
    @Nullable JobName name,
    Map<String, String> env,
    @Nullable SourceQueue queue,
    List<String> command,
    @Nullable Class<? extends WorkHandler> handler,
    @Nullable HostedHandler hosted,
    boolean refresh,
    boolean redoAll,
    Set<Long> redo,
    boolean newCommand,
    Settings settings,
    OptionalInt parallelism,
    @Nullable RemotePlace place,
    @Nullable Endpoints servers,
    List<String> workerJavaOptions,
    Consumer<JobSnapshot> onProgress,
    Consumer<String> onNotice) {

  /** A queue of another program. A value that the caller has not set is null. */
  public record SourceQueue(
      String name, @Nullable ServerUri broker, @Nullable Path log, @Nullable Until until) {}
}
