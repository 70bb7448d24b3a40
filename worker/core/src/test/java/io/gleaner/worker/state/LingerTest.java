package io.gleaner.worker.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.Specs;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePSet;

/** Tests how long a worker with one slot collects events while it holds items of 1 ms each. */
class LingerTest {
  private static final int CHUNK = 32;

  @Test
  void aChunkThatWaitsIsAsMuchWorkAsItsItems() {
    assertThat(linger(-1, -2))
        .isPositive()
        .isEqualTo(linger(LongStream.range(0, 1 + CHUNK).toArray()));
  }

  @Test
  void singleItemsBehindAChunkAreNotTakenForChunks() {
    assertThat(linger(-1, 100, 101, 102)).isEqualTo(linger(99, 100, 101, 102));
  }

  private static long linger(long... granted) {
    MachineState state = MachineState.START.copy();
    state.session.registered("uid", Specs.chunksOf(Specs.of("{}"), CHUNK), 1);
    state.workload.updatePrefetch(Prefetch.UNKNOWN.ended(1, 1_000, 64, 0));
    for (long index : granted) {
      InFlightItem item = new InFlightItem(new WorkItem(index, Bytes.EMPTY), TreePSet.empty());
      state.items.put(item.granted(new Grant(index, 1), 1, 0, MachineState.NEVER));
    }
    return state.lingerMillis(MachineCase.settings(1));
  }
}
