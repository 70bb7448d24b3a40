package io.gleaner.worker.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gleaner.item.Bytes;
import io.gleaner.item.Chunk;
import io.gleaner.item.ItemNames;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.AttemptOutcome.Kind;
import io.gleaner.ledger.Grant;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.AttemptLogs;
import io.gleaner.worker.handler.Stopwatch;
import io.gleaner.worker.handler.exec.Provisions;
import io.gleaner.worker.handler.exec.StreamHandler;
import io.gleaner.worker.handler.output.ExecSettings;
import io.gleaner.worker.handler.posix.NoGuard;
import io.gleaner.worker.state.WorkerEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sends a chunk of 16 items to a real program, in the groups 0, 1 to 3, 4 to 9 and 10 to 15. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LinesAheadTest {
  private static final Grant CHUNK = new Grant(-1, 7);
  private static final String PROGRAM =
      """
      cd "$0"; echo $$ >pid; ahead=true
      hold() { touch held; until [ -e go ]; do sleep 0.02; done; }
      while IFS= read -r line; do
        i=${line#*:} i=${i%%%%,*} result=$i
        echo "$i" >>begun
        case $i in %s ;; esac
        printf '{"index":%%s,"ok":true,"result":"%%s","ahead":%%s}\\n' "$i" "$result" "$ahead"
      done
      """;

  @TempDir private Path folder;
  private final List<WorkerEvent> events = new ArrayList<>();
  private final Mailbox mailbox = new Mailbox(events::add);
  private final List<StreamHandler> handlers = new ArrayList<>();
  private final Set<Long> attempted = ConcurrentHashMap.newKeySet();

  @AfterEach
  void close() {
    handlers.forEach(StreamHandler::close);
  }

  @Test
  void eachItemHasItsOwnAnswerAlsoWhereMoreIsAheadThanAPipeHolds() throws Exception {
    start("none) :", 20_000);
    assertThat(ended().outcomes()).map(it -> it.outcome().output().text()).isEqualTo(below(16));
    assertThat(begun()).isEqualTo(below(16));
  }

  @Test
  void whatTheProgramHasIsNotGivenToOthers() throws Exception {
    held("5) hold").split(CHUNK);
    assertThat(next()).isEqualTo(new WorkerEvent.ChunkLingers(CHUNK));
    assertThat(((WorkerEvent.ChunkAdvanced) next()).done()).hasSize(5);
    assertThat(mailbox.poll()).isNull();
    Files.createFile(folder.resolve("go"));
    WorkerEvent.ChunkEnded ended = ended();
    assertThat(ended.running()).as("the last item that the program has").containsExactly(9L);
    assertThat(ended.outcomes()).hasSize(4);
    assertThat(next()).isInstanceOf(WorkerEvent.HandlerEnded.class);
    assertThat(begun()).isEqualTo(below(10));
  }

  @Test
  void aProgramThatHasNotAskedHasOneItem() throws Exception {
    held("0) ahead=false ;; 5) hold").split(CHUNK);
    WorkerEvent.ChunkEnded ended = ended();
    assertThat(ended.running()).containsExactly(5L);
    assertThat(ended.outcomes()).hasSize(5);
  }

  @Test
  void onlyTheItemThatItsProgramDiesOfFails() throws Exception {
    start("6) exit 9", 1);
    List<AttemptOutcome> outcomes =
        ended().outcomes().stream().map(WorkerEvent.ItemOutcome::outcome).toList();
    assertThat(outcomes).filteredOn(it -> it.kind() == Kind.DONE).hasSize(15);
    assertThat(outcomes.get(6).exitCode()).isEqualTo(9);
    assertThat(begun()).isEqualTo(below(16));
  }

  @Test
  void whatAProgramHadThatHasDiedMayGoToOthers() throws Exception {
    held("5) hold; exit 9").split(CHUNK);
    Files.createFile(folder.resolve("go"));
    assertThat(ended().outcomes()).map(it -> it.item().index()).containsExactly(5L);
  }

  @Test
  void aChunkThatIsStoppedLeavesNoProgramAtWork() throws Exception {
    held("5) hold").stop(CHUNK, false);
    assertThat(ended().outcomes()).hasSizeLessThanOrEqualTo(6);
    assertThat(programLives()).isFalse();
  }

  @Test
  void norDoesOneThatEndsForItsOutput() throws Exception {
    start("5) result=$(head -c 5000000 /dev/zero | tr '\\0' x) ;; 6) hold", 1);
    assertThat(ended().outcomes()).hasSize(6);
    assertThat(programLives()).isFalse();
  }

  @Test
  void aProgramThatDoesNotStartHasRunNothingOfTheChunk() throws Exception {
    start("if ) (", 1);
    assertThat(next()).isInstanceOf(WorkerEvent.HandlerUnusable.class);
    assertThat(ended().outcomes()).isEmpty();
  }

  /** Returns once the program holds item 5, and the worker has read the answers before it. */
  private Slots held(String cases) {
    Slots slots = start(cases, 1);
    await().forever().until(() -> Files.exists(folder.resolve("held")) && attempted.contains(5L));
    return slots;
  }

  private Slots start(String cases, int itemBytes) {
    List<Bytes> words =
        Stream.of("/bin/sh", "-c", PROGRAM.formatted(cases), folder.toString())
            .map(Bytes::utf8)
            .toList();
    ExecSettings settings = new ExecSettings("w", null, Duration.ofMinutes(1), 8 << 20, Set.of());
    handlers.add(
        new StreamHandler(
            words.get(0), words, settings, Provisions.none(), new NoGuard(), (i, line) -> {}));
    handlers
        .get(0)
        .logTo(
            new AttemptLogs() {
              @Override
              public void began(Assignment assignment, Stopwatch watch) {
                attempted.add(assignment.index());
              }
            });
    Slots slots =
        new Slots(
            "job",
            ItemNames.WITHOUT_KEY,
            1,
            1,
            Duration.ofHours(1).toMillis(),
            handlers.get(0),
            mailbox);
    List<Bytes> bodies = Collections.nCopies(16, Bytes.utf8("x".repeat(itemBytes)));
    slots.start(Chunk.pack(WorkItem.from(0, bodies)), CHUNK, 1, Long.MAX_VALUE, 0);
    return slots;
  }

  private WorkerEvent.ChunkEnded ended() throws InterruptedException {
    return next() instanceof WorkerEvent.ChunkEnded ended ? ended : ended();
  }

  private WorkerEvent next() throws InterruptedException {
    Objects.requireNonNull(mailbox.next(Mailbox.now() + 120_000)).run();
    return events.remove(0);
  }

  private boolean programLives() throws IOException {
    long pid = Long.parseLong(Files.readString(folder.resolve("pid")).strip());
    return ProcessHandle.of(pid).isPresent();
  }

  private List<String> begun() throws IOException {
    return Files.readAllLines(folder.resolve("begun"));
  }

  private static List<String> below(int count) {
    return IntStream.range(0, count).mapToObj(String::valueOf).toList();
  }
}
