package io.gleaner.ledger.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.endpoint.ServerUri;
import io.gleaner.ledger.redis.JobIndex.Entry;
import io.gleaner.ledger.redis.JobIndex.Stamped;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class JobIndexTest {
  private static final Entry FIRST = new Entry("export", "uid-1");
  private static final Entry SECOND = new Entry("export", "uid-2");

  private final InstalledRedis redis = InstalledRedis.start();
  private final SharedLedgers ledgers = new SharedLedgers(ServerUri.fixed(redis.uri()), "test");
  private final JobIndex index = ledgers.index();

  @AfterEach
  void stop() {
    try (redis) {
      ledgers.close();
    }
  }

  @Test
  void anEntryThatIsAddedAgainIsDueAgainButKeepsItsAge() {
    index.add(FIRST);
    index.addDurably(SECOND);
    index.add(FIRST);
    assertThat(due()).extracting(Stamped::entry).containsExactly(SECOND, FIRST);
    assertThat(all()).containsExactly(SECOND, FIRST);

    index.postpone(due().get(0), Duration.ofHours(1));
    index.settle(due().get(0));
    assertThat(due()).isEmpty();
    assertThat(all()).containsExactly(SECOND, FIRST);

    index.add(SECOND);
    index.remove(FIRST);
    assertThat(due()).extracting(Stamped::entry).containsExactly(SECOND);
    assertThat(all()).containsExactly(SECOND);
  }

  @Test
  void anOldStampChangesNothing() {
    index.add(FIRST);
    Stamped old = due().get(0);
    index.add(FIRST);
    Stamped current = due().get(0);

    index.settle(old);
    index.postpone(old, Duration.ofHours(1));
    index.removeUnchanged(old);
    assertThat(due()).containsExactly(current);

    index.removeUnchanged(current);
    assertThat(all()).isEmpty();
  }

  private List<Stamped> due() {
    return index.dueSince(0).entries();
  }

  private List<Entry> all() {
    return index.newestBefore(Long.MAX_VALUE).entries().stream().map(Stamped::entry).toList();
  }
}
