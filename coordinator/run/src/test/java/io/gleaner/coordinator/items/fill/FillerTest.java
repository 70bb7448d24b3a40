package io.gleaner.coordinator.items.fill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.coordinator.input.FileItemSource;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemCut;
import io.gleaner.coordinator.input.ItemFormat;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.items.order.FolderRecords;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.MemoryServers;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.Claim;
import io.gleaner.ledger.ClaimOutcome;
import io.gleaner.ledger.Commit;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.Ledger;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.LedgerState;
import io.gleaner.ledger.Phase;
import io.gleaner.ledger.Samples;
import io.gleaner.queue.ItemPublisher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FillerTest {
  private final MemoryServers stage = new MemoryServers();

  @Test
  void a_filled_job_is_sealed_with_every_item_in_the_queue() {
    try (JobSession session = stage.open("a")) {
      assertThat(stage.filler(session, MemoryServers.input(2_500)).fill(true))
          .isEqualTo(new Filler.FillResult(2_500, true));
    }
    assertThat(stage.queue.items()).isEqualTo(2_500);
    assertThat(stage.server.state().total).isEqualTo(2_500);
  }

  @Test
  void a_broker_that_is_lost_while_a_job_is_opened_is_waited_for() {
    stage.queue.admin().create();
    stage.queue.reachable(false);
    stage.onPause = () -> stage.queue.reachable(true);

    try (JobSession session = stage.open("a")) {
      assertThat(session.opened().created()).isTrue();
    }
  }

  @Test
  void an_input_of_more_items_than_a_job_can_have_is_refused() {
    try (JobSession session = stage.open("a")) {
      WorkItem beyond = new WorkItem(LedgerSpec.MAX_ITEMS, Bytes.EMPTY);
      Filler filler = stage.filler(session, MemoryServers.single(beyond));
      assertThatThrownBy(() -> filler.fill(true))
          .isInstanceOfSatisfying(
              GleanerException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.CONFIGURATION))
          .hasMessageContaining("more than 2147483647 items");
    }
    assertThat(stage.queue.size()).isZero();
    assertThat(stage.server.state().total).isEqualTo(-1);
  }

  @Test
  void workers_may_start_before_the_broker_takes_messages() {
    List<Integer> published = new ArrayList<>();
    try (JobSession session = stage.open("a")) {
      Filler filler = stage.filler(session, MemoryServers.input(3));
      filler.whenDeclared(() -> published.add(stage.queue.size()));
      filler.fill(true);
    }
    assertThat(published).containsExactly(0);
  }

  @Test
  void no_items_at_all_make_a_complete_job() {
    try (JobSession session = stage.open("a")) {
      stage.filler(session, MemoryServers.input(0)).fill(true);
      assertThat(session.summary().view().phase()).isEqualTo(Phase.COMPLETE);
    }
  }

  @Test
  void a_filler_that_stops_early_does_not_seal_and_another_goes_on_at_its_mark() {
    try (JobSession session = stage.open("a")) {
      Filler filler = stage.filler(session, MemoryServers.input(100), MemoryServers.stopAfter(39));
      assertThat(filler.fill(true)).isEqualTo(new Filler.FillResult(40, false));
    }
    assertThat(stage.server.state().total).isEqualTo(-1);
    try (JobSession session = stage.open("b")) {
      assertThat(session.opened().mark()).isEqualTo(40);
      stage.filler(session, MemoryServers.input(100)).fill(true);
    }
    assertThat(stage.queue.size()).as("nothing was published twice").isEqualTo(100);
    assertThat(stage.server.state().total).isEqualTo(100);
  }

  @Test
  void only_a_filler_that_resumes_has_an_input_to_check_and_is_through_when_workers_start() {
    try (JobSession session = stage.open("a")) {
      Filler first = stage.filler(session, MemoryServers.input(3));
      assertThat(first.checked()).isEmpty();
      first.fill(false);
    }
    try (JobSession session = stage.open("b")) {
      Filler second = stage.filler(session, MemoryServers.input(3));
      assertThat(second.checked()).hasValue(0);
      second.whenDeclared(() -> assertThat(second.checked()).isEmpty());
      second.fill(true);
    }
  }

  @Test
  void another_input_under_the_same_name_is_refused_and_nothing_of_it_published() {
    try (JobSession session = stage.open("a")) {
      stage.filler(session, MemoryServers.input(3)).fill(false);
    }
    try (JobSession session = stage.open("b")) {
      List<Bytes> other = List.of(Bytes.utf8("x"), Bytes.utf8("y"), Bytes.utf8("z"));
      assertThatThrownBy(() -> stage.filler(session, MemoryServers.input(other)).fill(true))
          .isInstanceOfSatisfying(
              GleanerException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.CONFIGURATION))
          .hasMessageContaining("differs among its first 3 items");
    }
    assertThat(stage.queue.size()).isEqualTo(3);
  }

  @Test
  void a_sealed_job_takes_no_longer_input() {
    try (JobSession session = stage.open("a")) {
      stage.filler(session, MemoryServers.input(3)).fill(true);
    }
    try (JobSession session = stage.open("b")) {
      assertThatThrownBy(() -> stage.filler(session, MemoryServers.input(4)).fill(true))
          .hasMessageContaining("more than the 3 items");
    }
  }

  @Test
  void items_of_a_queue_that_is_gone_are_published_again() {
    try (JobSession session = stage.open("a")) {
      stage.filler(session, MemoryServers.input(10)).fill(true);
    }
    stage.queue.admin().delete();
    try (JobSession session = stage.open("b")) {
      stage.filler(session, MemoryServers.input(10)).fill(true);
    }
    assertThat(stage.queue.size()).isEqualTo(10);
    assertThat(stage.files.mayMissItems()).isFalse();
  }

  @Test
  void lost_items_are_not_published_again_from_a_file_that_has_changed(@TempDir Path folder)
      throws IOException {
    Path file = Files.writeString(folder.resolve("items"), "a\nb\n");
    try (JobSession session = stage.open("a")) {
      Filler filler =
          stage.filler(session, FileItemSource.open(file, new ItemCut(ItemFormat.LINES, 10)));
      filler.fill(true);
      Files.writeString(file, "b\na\n");

      assertThatThrownBy(() -> filler.publishMissing("%s")).hasMessageContaining("has changed");
    }

    assertThat(stage.queue.size()).isEqualTo(2);
  }

  @Test
  void an_item_that_is_cancelled_after_its_file_has_changed_is_left_to_the_workers(
      @TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("items"), "a\nb\n");
    ItemSource input = FileItemSource.open(file, new ItemCut(ItemFormat.LINES, 10));
    try (JobSession session = stage.open("a")) {
      stage.filler(session, input).fill(true);
      Files.writeString(file, "b\na\n");
      stage.server.connect().send(new LedgerRequest.Cancel(List.of(0L)));

      new CancelledItems(session, input).bury(session.summary(), time -> true);

      assertThat(session.summary().failed()).isZero();
    }
  }

  @Test
  void so_is_what_items_have_found_which_no_input_has() {
    try (JobSession session = stage.open("a")) {
      stage.filler(session, MemoryServers.input(1)).fill(true);
    }
    Ledger worker = stage.server.connect();
    worker.send(new LedgerRequest.Register(Samples.worker("w")));
    LedgerReply.Exchanged claimed = exchange(worker, List.of(), List.of(Samples.claim(0)));
    long token = ((ClaimOutcome.Granted) claimed.claims().get(0)).token();
    Commit done = Samples.commit(new Grant(0, token));
    List<Bytes> found = List.of(Bytes.utf8("x"), Bytes.utf8("y"));
    Commit finding =
        new Commit(done.grant(), 1, done.item(), done.outcome().finding(found), done.jitter());
    exchange(worker, List.of(finding), List.of());
    stage.queue.admin().delete();
    try (JobSession session = stage.open("b")) {
      stage.filler(session, MemoryServers.input(1)).fill(true);
    }
    assertThat(stage.queue.size()).isEqualTo(2);
  }

  private static LedgerReply.Exchanged exchange(
      Ledger ledger, List<Commit> commits, List<Claim> claims) {
    return (LedgerReply.Exchanged)
        ledger.send(new LedgerRequest.Exchange("w", commits, claims)).toCompletableFuture().join();
  }

  @Test
  void a_filler_killed_while_it_publishes_again_is_made_up_for() {
    try (JobSession session = stage.open("a")) {
      stage.filler(session, MemoryServers.input(10)).fill(true);
    }
    stage.queue.admin().delete();
    try (JobSession session = stage.open("b")) {
      Filler killed = stage.filler(session, MemoryServers.input(10), MemoryServers.stopAfter(3));
      assertThatThrownBy(() -> killed.fill(true)).isInstanceOf(StoppedException.class);
    }
    try (JobSession session = stage.open("c")) {
      stage.filler(session, MemoryServers.input(10)).fill(true);
    }
    assertThat(stage.queue.size()).as("the four of the killed one, and all ten").isEqualTo(14);
  }

  @Test
  void a_mark_that_a_crash_of_redis_took_back_is_set_again_before_the_seal() {
    try (JobSession session = stage.open("a")) {
      boolean[] crashed = {false};
      Filler filler =
          stage.filler(
              session,
              MemoryServers.input(2_500),
              duration -> {
                // The rest of it waits for the end of its chunk.
                if (stage.queue.items() >= 2_048 && !crashed[0]) {
                  crashed[0] = true;
                  stage.server.crash();
                }
                return true;
              });
      filler.fill(true);
      assertThat(crashed[0]).isTrue();
    }
    assertThat(stage.server.state().total).isEqualTo(2_500);
    assertThat(stage.server.state().mark).isEqualTo(2_500);
  }

  @Test
  void the_mark_covers_all_items_while_the_input_pauses() {
    try (JobSession session = stage.open("a")) {
      ItemSource twenty = MemoryServers.input(20);
      ItemSource pausing =
          new ItemSource() {
            @Override
            public ItemCursor items() {
              ItemCursor items = twenty.items();
              return () -> {
                WorkItem item = items.next();
                if (item == null) {
                  Awaitility.await().until(() -> session.summary().mark() == 20);
                }
                return item;
              };
            }

            @Override
            public OptionalLong total() {
              return OptionalLong.empty();
            }
          };

      assertThat(stage.filler(session, pausing).fill(true).items()).isEqualTo(20);
    }
  }

  @Test
  void a_queue_that_is_full_is_sent_each_item_once_as_there_is_room() {
    stage.queue.room(3);
    List<Long> taken = new ArrayList<>();
    stage.onPause = () -> stage.queue.takeReady().forEach(message -> taken.add(message.index()));
    try (JobSession session = stage.open("a")) {
      long soon = stage.server.nowMillis() + 60_000;
      StopToken bounded = time -> stage.stopToken().pause(time) && stage.server.nowMillis() < soon;
      stage.filler(session, MemoryServers.input(10), bounded).fill(true);
    }
    stage.onPause.run();
    assertThat(taken).containsExactly(0L, 1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L);
  }

  @Test
  void after_a_lost_connection_to_the_broker_filling_goes_on_behind_what_was_confirmed() {
    try (JobSession session = stage.open("a")) {
      boolean[] cut = {false};
      Filler filler =
          stage.filler(
              session,
              MemoryServers.input(50),
              duration -> {
                if (stage.queue.size() == 20 && !cut[0]) {
                  cut[0] = true;
                  stage.queue.cutConnections();
                }
                return true;
              });
      assertThat(filler.fill(true)).isEqualTo(new Filler.FillResult(50, true));
    }
    assertThat(stage.queue.size()).isEqualTo(50);
    assertThat(stage.notices).as("the next try has mended it").isEmpty();
  }

  @Test
  void the_mark_is_moved_every_thousand_items_also_where_confirms_come_late() {
    QueueAccess late =
        new QueueAccess(stage.queue.admin(), (uid, awaitsRoom) -> new LatePublisher(uid));
    StopSignal clock = new StopSignal();
    int[] passed = {0};
    StopToken pacing = duration -> ++passed[0] % 1_000 != 999 || clock.pause(Duration.ofMillis(25));
    List<Long> marks = new ArrayList<>();
    try (JobSession session = stage.open("a")) {
      Filler filler =
          new Filler(
              session,
              late,
              MemoryServers.input(4_500),
              new FolderRecords(stage.files),
              pacing,
              Notices.to(stage.notices::add));
      filler.whenMarked(marks::add);
      filler.fill(true);
    }
    assertThat(marks).containsExactly(1_000L, 2_000L, 3_000L, 4_500L);
  }

  /** The last thousand items are not confirmed yet. */
  private final class LatePublisher implements ItemPublisher {
    private final ItemPublisher publisher;

    LatePublisher(String uid) {
      publisher = stage.queue.publisher(uid);
    }

    @Override
    public void publish(List<WorkItem> chunk) {
      publisher.publish(chunk);
    }

    @Override
    public long confirmedBelow() {
      return Math.max(0, publisher.confirmedBelow() - 1_000);
    }

    @Override
    public void flush() {
      publisher.flush();
    }

    @Override
    public void close() {
      publisher.close();
    }
  }

  @Test
  void a_second_coordinator_waits_until_the_lead_of_a_dead_one_expires() {
    JobSession dead = stage.open("the dead one");
    stage.filler(dead, MemoryServers.input(5)).fill(false);
    try (JobSession session = stage.open("b")) {
      stage.filler(session, MemoryServers.input(5)).fill(true);
    }
    assertThat(stage.notices).singleElement().asString().contains("is in use by the dead one");
    assertThat(stage.server.state().total).isEqualTo(5);
  }

  @Test
  void a_ledger_that_lost_the_job_is_an_error_not_a_new_job() {
    try (JobSession session = stage.open("a")) {
      Filler filler = stage.filler(session, MemoryServers.input(5));
      stage.server.replace(LedgerState.NOTHING);
      assertThatThrownBy(() -> filler.fill(true))
          .isInstanceOfSatisfying(
              GleanerException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.PERMANENT))
          .hasMessageContaining("gone from the ledger");
    }
  }
}
