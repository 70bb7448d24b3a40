package io.gleaner.simulation.history;

import io.gleaner.coordinator.backend.OpenJob;
import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.coordinator.lifecycle.JobHome;
import io.gleaner.notation.JobName;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Makes each file that a new Job takes over from its draft a point to kill the run. A folder in the
 * file's place makes the run fail exactly there, and is then removed.
 */
record StoppableHandover(JobHome home, StateFolder folder, StopPoints points) implements JobHome {
  private static final String DRAFT = "-draft";

  @Override
  public JobName job() {
    return home.job();
  }

  @Override
  public Servers connect(WorkerBackend backend, StopToken stop) {
    Servers servers = home.connect(backend, stop);
    return new Servers() {
      @Override
      public QueueAccess queue() {
        return servers.queue();
      }

      @Override
      public JobSession open(QueueAccess queue) {
        return servers.open(queue);
      }

      @Override
      public OpenJob locate(JobSession session) {
        points.pass("the handover");
        Optional<Path> obstacle =
            drafts().stream()
                .filter(
                    name -> session.opened().created() && points.isKilledAt("the move of " + name))
                .findFirst()
                .map(name -> folder.file(name.replace(DRAFT, "-" + session.uid())));
        obstacle.ifPresent(it -> Project.write(it.resolve("obstacle"), "", Instant.EPOCH));
        try {
          return servers.locate(session);
        } finally {
          obstacle.ifPresent(Project::delete);
        }
      }

      @Override
      public void close() {
        servers.close();
      }
    };
  }

  private List<String> drafts() {
    try (Stream<Path> files = folder.exists() ? Files.walk(folder.path(), 2) : Stream.empty()) {
      return files
          .map(it -> String.valueOf(it.getFileName()))
          .filter(it -> it.endsWith(DRAFT))
          .sorted()
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
