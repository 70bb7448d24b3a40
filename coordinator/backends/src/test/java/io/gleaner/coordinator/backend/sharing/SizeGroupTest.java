package io.gleaner.coordinator.backend.sharing;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Needs;
import io.gleaner.item.Size;
import io.gleaner.ledger.Backlog;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SizeGroupTest {
  private static final long GIB = 1L << 30;

  @Test
  void largeItemsAndThoseWithGpusHaveGroupsOfTheirOwn() {
    Backlog backlog =
        backlog(items(9, 1, 2, 0), items(3, 2, 4, 0), items(1, 1, 60, 0), items(2, 1, 1, 1));

    List<SizeGroup> groups = SizeGroup.of(backlog, size -> true);

    assertThat(groups).extracting(SizeGroup::count).containsExactly(2L, 1L, 12L);
    assertThat(groups)
        .extracting(SizeGroup::least)
        .containsExactly(new Size(0, 0, 1), new Size(0, 16 * GIB + 1, 0), new Size(0, GIB + 1, 0));
    assertThat(groups.get(2).capacityFor(5)).isEqualTo(new Size(7000, 14 * GIB, 0));
  }

  @Test
  void aGroupNeverNeedsAWorkerThatIsImpossible() {
    Size wide = new Size(8000, 2 * GIB, 0);
    Size deep = new Size(4000, 4 * GIB, 0);
    Backlog backlog = backlog(items(1, 8, 2, 0), items(1, 4, 4, 0), items(1, 1, 60, 0));

    assertThat(SizeGroup.of(backlog, size -> size.fitsIn(wide) || size.fitsIn(deep)))
        .extracting(SizeGroup::largest)
        .containsExactly(wide);
  }

  private static Backlog backlog(Backlog.SizeClass... classes) {
    return new Backlog(0, List.of(classes), Map.of());
  }

  private static Backlog.SizeClass items(long count, long cpus, long gibibytes, long gpus) {
    Needs needs = new Needs(new Size(cpus * 1000, gibibytes * GIB, gpus * 1000), 0);
    return new Backlog.SizeClass(count, List.of(new Backlog.Waiting(0, needs)));
  }
}
