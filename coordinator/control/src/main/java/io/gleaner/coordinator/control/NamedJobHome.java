package io.gleaner.coordinator.control;

import io.gleaner.coordinator.backend.OpenJob;
import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.backend.leftovers.RemoteLeftovers;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.files.LastSeen;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.LedgerCalls;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.coordinator.launch.Leftover;
import io.gleaner.coordinator.lifecycle.JobHome;
import io.gleaner.coordinator.results.place.EarlierRecord;
import io.gleaner.ledger.Installation;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.notation.JobName;
import io.gleaner.statefolder.StateFolder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The home of a Job that a command or a Java program runs under a name: the configured servers, or
 * else private ones that start and end with the run.
 *
 * @param isNew whether the state folder is removed if opening the Job fails
 * @param request says how to open the Job, once its servers answer
 */
public record NamedJobHome(
    JobLocator locator, JobName job, boolean isNew, Function<JobServers, RunRequest> request)
    implements JobHome {

  /** Returns the home of a Job on servers that are running already, and whose folder is kept. */
  public static JobHome on(JobServers servers, RunRequest request) {
    return new JobHome() {
      @Override
      public JobName job() {
        return servers.job();
      }

      @Override
      public List<Leftover> leftovers(StateFolder folder, Map<String, String> env) {
        return RemoteLeftovers.in(folder, env);
      }

      @Override
      public Servers connect(WorkerBackend backend, StopToken stop) {
        return new Connected(servers, request, stop);
      }
    };
  }

  @Override
  public List<Leftover> leftovers(StateFolder folder, Map<String, String> env) {
    return RemoteLeftovers.in(folder, env);
  }

  @Override
  public Servers connect(WorkerBackend backend, StopToken stop) {
    JobServers servers = locator.forRun(job, backend, stop);
    try {
      return new Connected(servers, request.apply(servers), stop);
    } catch (RuntimeException e) {
      try (servers) {
        throw e;
      }
    }
  }

  @Override
  public void forget() {
    locator.forget(job);
  }

  private record Connected(JobServers servers, RunRequest request, StopToken stop)
      implements Servers {
    @Override
    public QueueAccess queue() {
      return servers.queue(request.type(), request.role());
    }

    @Override
    public JobSession open(QueueAccess queue) {
      return servers.open(request.role(), stop, calls -> open(queue, calls));
    }

    private JobSession open(QueueAccess queue, LedgerCalls calls) {
      Optional<Installation> here = Installation.of(servers.caller().env());
      here.ifPresent(it -> takeOver(it, calls));
      EarlierJob earlier =
          EarlierJob.find(servers, calls.read(LedgerReading::summary), queue, request.role(), stop);
      LedgerSpec asked = request.spec().apply(earlier);
      LedgerSpec spec = here.map(it -> it.recordIn(asked)).orElse(asked);
      queue.createFor(servers.job(), calls);
      JobSession session =
          servers.clearKilledRun(
              JobSession.open(
                  calls, servers.job(), spec, request.newCommand(), servers.caller().holder()));
      request.whenOpen().accept(session);
      return session;
    }

    /**
     * Makes an ended Job of another installation this one's, because it may be reopened next.
     * Refuses an unfinished one.
     */
    private void takeOver(Installation here, LedgerCalls calls) {
      Optional<JobSnapshot> seen = calls.read(LedgerReading::summary);
      if (seen.isEmpty() || !here.isOther(seen.get().spec())) {
        return;
      }
      here.requireOwnOrEnded(seen.get());
      try (JobSession session = servers.session(request.role(), stop)) {
        if (session.tryToLead()) {
          JobSnapshot job = session.summary();
          here.requireOwnOrEnded(job);
          here.notice(job).ifPresent(servers.caller()::say);
          session.asLeaderDurably(
              token -> new LedgerRequest.Amend(token, here.recordIn(job.spec())));
        }
      }
    }

    @Override
    public OpenJob locate(JobSession session) {
      JobFiles files =
          EarlierRecord.adopt(session, servers.files(session.uid()).takeOver())
              .prepare(servers.caller());
      boolean afterCrash = !session.opened().created() && LastSeen.read(files.folder()).isEmpty();
      return new OpenJob(servers.job(), session.uid(), servers.endpoints(), files, afterCrash);
    }

    @Override
    public boolean endWithRun() {
      return servers.own();
    }

    @Override
    public void close() {
      servers.close();
    }
  }
}
