package io.gleaner.coordinator.applied.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.applied.objects.WorkerStore;
import io.gleaner.coordinator.concurrent.Outage;
import io.gleaner.failure.Notices;
import io.gleaner.failure.ServerUnavailableException;
import java.lang.reflect.Proxy;
import java.time.Clock;
import java.time.ZoneOffset;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Tests what a coordinator reports while its Redis cannot be reached. */
@NullMarked
class CoordinatorOutageTest {
  private static final String DOWN = "Redis is down. Trying again until it works.";
  private static final String UP = "It works again.";

  private final Town town = new Town();
  private final ServerUnavailableException error =
      new ServerUnavailableException(UUID.randomUUID().toString(), "Redis is down", null);
  private final CoordinatorService service =
      new CoordinatorService(
          town.store,
          unreliableStore(),
          town.runner,
          town.setting(null),
          Clock.fixed(town.now, ZoneOffset.UTC),
          Notices.to(town.said::add));
  private boolean down = true;

  @Test
  void anOutageThatAJobAlsoMeetsIsReportedOnce() {
    tick();
    Outage ofJob = Outage.join(error, Notices.to(town.said::add));
    tick();
    down = false;
    tick();
    ofJob.end(Notices.to(town.said::add));

    assertThat(town.said).containsExactly(DOWN, UP);
  }

  @Test
  void aStandbyCoordinatorReportsTheEndOfAnOutage() {
    town.store.lead("another", WorkerStore.LEAD_TIME);
    tick();
    down = false;
    tick();

    assertThat(town.said).startsWith(DOWN).endsWith(UP);
  }

  private void tick() {
    service.tick();
  }

  private WorkerStore unreliableStore() {
    return (WorkerStore)
        Proxy.newProxyInstance(
            WorkerStore.class.getClassLoader(),
            new Class<?>[] {WorkerStore.class},
            (proxy, method, arguments) -> {
              if (down) {
                throw error;
              }
              return method.invoke(town.store, arguments);
            });
  }
}
