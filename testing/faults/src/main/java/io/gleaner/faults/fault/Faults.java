package io.gleaner.faults.fault;

import io.gleaner.faults.fault.CutWorker.Cut;
import io.gleaner.faults.proxy.Flow;
import io.gleaner.faults.servers.SshHosts;
import java.util.List;

/**
 * The kinds of fault that the harness injects. Further faults come from the items, whose handlers
 * may fail or kill their own worker, either once or every time.
 *
 * <p>Add a new kind at the end. Even there it changes the schedule of every seed.
 */
public final class Faults {
  private static final List<Fault> ALL =
      List.of(
          new KillWorker(true),
          new KillWorker(false),
          new FreezeWorker(false, Span.SHORT),
          new FreezeWorker(false, Span.LONG),
          new FreezeWorker(true, Span.LONG),
          new StopWorker(),
          new CutWorker(Cut.RABBITMQ, Flow.RESETTING, Span.SHORT),
          new CutWorker(Cut.RABBITMQ, Flow.HELD_UP, Span.LONG),
          new CutWorker(Cut.REDIS, Flow.RESETTING, Span.SHORT),
          new CutWorker(Cut.REDIS, Flow.RESETTING, Span.LONG),
          new CutWorker(Cut.REDIS, Flow.HELD_UP, Span.SHORT),
          new CutWorker(Cut.REDIS, Flow.HELD_UP, Span.LONG),
          new CutWorker(Cut.REDIS, Flow.ANSWERS_HELD_UP, Span.LONG),
          new CutWorker(Cut.BOTH, Flow.RESETTING, Span.SHORT),
          new CutWorker(Cut.BOTH, Flow.HELD_UP, Span.LONG),
          new CutCoordinator(Flow.RESETTING, Span.SHORT),
          new CutCoordinator(Flow.HELD_UP, Span.LONG),
          new EndServer(true, false),
          new EndServer(true, true),
          new EndServer(false, false),
          new EndServer(false, true),
          new PauseServer(true),
          new PauseServer(false),
          new KillCoordinator(Span.MOMENT),
          new SecondCoordinator(),
          new EmptyQueue(false),
          new EmptyQueue(true),
          new CancelItem(true),
          new CancelItem(false),
          new ScaleRun(-1),
          new ScaleRun(1));

  private Faults() {}

  /** Returns the faults for Jobs on this machine, in a fixed order. */
  public static List<Fault> all() {
    return ALL;
  }

  /** Returns the faults for Jobs whose workers all run on these hosts. */
  public static List<Fault> overSsh(SshHosts hosts) {
    return List.of(
        new LoseHost(hosts, /* crashes= */ true, Span.LONG),
        new LoseHost(hosts, /* crashes= */ false, Span.SHORT),
        new LoseHost(hosts, /* crashes= */ false, Span.LONG),
        new LoseHost(hosts, /* crashes= */ false, Span.VERY_LONG),
        new KillWorker(true),
        new KillCoordinator(Span.MOMENT));
  }

  /** Returns the faults for Jobs with long items on this machine. */
  public static List<Fault> forLongItems() {
    return List.of(
        new PauseMachine(/* sleeps= */ true, Span.LONG),
        new PauseMachine(/* sleeps= */ true, Span.BEYOND_MAX_LEASE),
        new PauseMachine(/* sleeps= */ false, Span.LONG),
        new PauseMachine(/* sleeps= */ false, Span.BEYOND_MAX_LEASE),
        new CutCoordinator(Flow.HELD_UP, Span.VERY_LONG),
        new FreezeWorker(false, Span.LONG),
        new FreezeWorker(false, Span.BEYOND_MAX_LEASE),
        new EndServer(false, true),
        new EndServer(true, true),
        new KillWorker(true),
        new KillCoordinator(Span.MOMENT));
  }

  /** Returns the faults for Jobs with long items whose workers all run on these hosts. */
  public static List<Fault> forLongItemsOverSsh(SshHosts hosts) {
    return List.of(
        new LoseHost(hosts, /* crashes= */ true, Span.LONG),
        new LoseHost(hosts, /* crashes= */ false, Span.VERY_LONG),
        new LoseHost(hosts, /* crashes= */ false, Span.BEYOND_MAX_LEASE),
        new PauseMachine(/* sleeps= */ true, Span.VERY_LONG),
        new KillCoordinator(Span.MOMENT),
        new KillCoordinator(Span.VERY_LONG),
        new BreakHost(SshHosts.NAMES.get(0)),
        new EndServer(false, true),
        new KillWorker(true));
  }
}
