package io.gleaner.simulation.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.control.Caller;
import io.gleaner.coordinator.control.Fill;
import io.gleaner.coordinator.control.FillRequest;
import io.gleaner.coordinator.control.FillRequest.Flag;
import io.gleaner.coordinator.control.JobLocator;
import io.gleaner.coordinator.control.JobServers;
import io.gleaner.coordinator.control.ListInput;
import io.gleaner.coordinator.control.ServerConnector;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemFormat;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.input.OtherInputException;
import io.gleaner.coordinator.items.fill.Filler;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.policy.JobParameters;
import io.gleaner.coordinator.job.policy.JobPolicy;
import io.gleaner.coordinator.lifecycle.RunOwner;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.OutputFile;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.Claim;
import io.gleaner.ledger.ClaimOutcome;
import io.gleaner.ledger.Commit;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.InputRule;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.MemoryLedger;
import io.gleaner.ledger.MemoryLedgerServer;
import io.gleaner.notation.JobName;
import io.gleaner.queue.MemoryQueue;
import io.gleaner.queue.amqp.QueueType;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.ListIterator;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Fills Jobs on servers in memory, where a fill can be killed or overtaken at a chosen step. */
@Timeout(120)
class FillTest {
  private static final JobName JOB = new JobName("nightly");
  private static final Endpoints UNUSED =
      new Endpoints(URI.create("amqp://memory.invalid"), URI.create("redis://memory.invalid"));
  private static final int ALL = Integer.MAX_VALUE;

  @TempDir private Path folder;

  @Test
  void aFillThatHasWaitedForTheLeadComparesItsInputWithWhatWasFilledMeanwhile() {
    Site site = new Site("site");
    try (Instance first = new Instance(site, "a b c");
        Instance second = new Instance(site, "c b a").elsewhere()) {
      first.open();
      Filler filler = first.start();
      second.whenWaiting(() -> first.finish(filler));

      assertThatThrownBy(second::fill).isInstanceOf(OtherInputException.class);
    }
    assertThat(site.queue.items()).isEqualTo(3);
  }

  @Test
  void aFillThatHasOpenedTheJobBeforeAnotherFilledItReadsItAgain() {
    Site site = new Site("site");
    try (Instance late = new Instance(site, "c b a")) {
      late.open();
      new Instance(site, "a b c").elsewhere().fill();

      assertThatThrownBy(() -> late.finish(late.start())).isInstanceOf(OtherInputException.class);
    }
    assertThat(site.queue.items()).isEqualTo(3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFillThatHasLostTheLeadComparesItsInputAgain(boolean same) {
    Site site = new Site("site");
    try (Instance frozen = new Instance(site, same ? "a b c" : "c b a")) {
      frozen.open();
      Filler filler = frozen.start();
      site.letLeadExpire();
      new Instance(site, "a b c").elsewhere().fill();

      if (same) {
        assertThat(filler.fill(true)).isEqualTo(new Filler.FillResult(3, true));
      } else {
        assertThatThrownBy(() -> filler.fill(true)).isInstanceOf(OtherInputException.class);
      }
    }
  }

  @Test
  void aRedoThatHasWaitedForAnotherContinuesItEvenIfItHasEnded() {
    Site site = new Site("site");
    try (Instance first = new Instance(site, "a b", Flag.REDO_ALL);
        Instance second = new Instance(site, "a b", Flag.REDO_ALL).elsewhere()) {
      first.open();
      Filler filler = first.start();
      second.whenWaiting(() -> {
        first.finish(filler);
        assertThat(site.work("once", ALL)).containsExactly("a", "b");
      });
      second.fill();
    }
    assertThat(site.work("twice", ALL)).isEmpty();
  }

  @Test
  void aFillThatHasWaitedForAJobThatIsReplacedTurnsToItsSuccessor() {
    Site site = new Site("site");
    new Instance(site, "a b").fill();
    assertThat(site.work("monday", ALL)).hasSize(2);
    try (Instance leader = new Instance(site, "a b");
        Instance second = new Instance(site, "a b", Flag.REDO_ALL).elsewhere()) {
      leader.open();
      Filler filler = leader.start();
      second.whenWaiting(() -> {
        leader.finish(filler);
        new Instance(site, "a b", Flag.REDO_ALL).fill();
        assertThat(site.work("tuesday", 1)).containsExactly("a");
      });
      second.fill();
    }
    assertThat(site.work("tuesday", ALL)).containsExactly("b");
  }

  @ParameterizedTest
  @CsvSource({"false,false", "false,true", "true,false"})
  void aRedoThatIsKilledAtAnyStepIsCompletedByRepeatingIt(boolean update, boolean suspended)
      throws IOException {
    Flag[] flags = update ? new Flag[] {Flag.REDO_ALL, Flag.UPDATE} : new Flag[] {Flag.REDO_ALL};
    boolean killed = true;
    for (int step = 0; killed; step++) {
      Site site = new Site("killed-" + step);
      new Instance(site, "a b c").fill();
      assertThat(site.work("monday", suspended ? 2 : ALL)).contains("a", "b");
      site.send(new LedgerRequest.Suspend(0, suspended));

      String point = new Instance(site, "a b c d", flags).fillUntilKilledAt(step);
      killed = !point.isEmpty();
      List<String> ran = new ArrayList<>(site.isRedo() ? site.work("tuesday", 1) : List.of());
      new Instance(site, "a b c d", flags).fill();

      String when = "killed at step %s, %s".formatted(step, point);
      assertThat(site.summary().view().suspended()).as(when).isEqualTo(suspended);
      site.send(new LedgerRequest.Suspend(0, false));
      ran.addAll(site.work("tuesday", ALL));
      assertThat(ran).as(when).containsExactlyInAnyOrder("a", "b", "c", "d");
      assertThat(site.summary().view().isOver()).as(when).isTrue();
      assertThat(site.saved()).as(when).containsExactly("1.jsonl");
      assertThat(Files.readAllLines(site.sets().resolve("1.jsonl")))
          .as(when)
          .hasSize(suspended ? 2 : 3)
          .allMatch(line -> line.contains("monday"));
    }
  }

  @Test
  void anUpdateOfARedoThatIsKilledAtAnyStepRunsNoItemTwice() {
    boolean killed = true;
    for (int step = 0; killed; step++) {
      Site site = new Site("killed-" + step);
      new Instance(site, "a b", Flag.REDO_ALL).fill();
      assertThat(site.work("monday", 1)).containsExactly("a");
      site.send(new LedgerRequest.Suspend(0, true));

      String point =
          new Instance(site, "c b a", Flag.REDO_ALL, Flag.UPDATE).fillUntilKilledAt(step);
      killed = !point.isEmpty();
      new Instance(site, "c b a", Flag.REDO_ALL, Flag.UPDATE).fill();

      assertThat(site.summary().view().suspended()).as(point).isTrue();
      site.send(new LedgerRequest.Suspend(0, false));
      assertThat(site.work("monday", ALL)).as(point).containsExactly("c", "b");
    }
  }

  @Test
  void anUnfinishedRedoOfOtherItemsStartsAnewWithANotice() {
    Site site = new Site("site");
    new Instance(site, "a b", Flag.REDO_ALL).fill();
    assertThat(site.work("monday", 1)).containsExactly("a");

    Instance next = new Instance(site, "b a", Flag.REDO_ALL);
    next.fill();

    assertThat(next.said).anyMatch(it -> it.contains("although it had not ended: 1 done"));
    assertThat(site.work("tuesday", ALL)).containsExactly("b", "a");
  }

  @Test
  void theLastFiveSetsOfResultsAreKept() {
    Site site = new Site("site");
    for (int night = 1; night <= 12; night++) {
      new Instance(site, "a", Flag.REDO_ALL).fill();
      assertThat(site.work("night " + night, ALL)).containsExactly("a");
    }
    assertThat(site.saved())
        .containsExactlyInAnyOrder("7.jsonl", "8.jsonl", "9.jsonl", "10.jsonl", "11.jsonl");
    assertThat(site.sets().resolve("11.jsonl")).content().contains("night 11");
  }

  /** The servers and the state home of one trial. */
  private final class Site {
    final MemoryLedgerServer server = new MemoryLedgerServer();
    final MemoryQueue queue = new MemoryQueue("gleaner.nightly");
    final Path home;

    Site(String name) {
      home = folder.resolve(name);
    }

    void letLeadExpire() {
      server.advance(Duration.ofMinutes(1).toMillis());
    }

    JobSnapshot summary() {
      try (MemoryLedger ledger = server.connect()) {
        return ledger.summary().orElseThrow();
      }
    }

    boolean isRedo() {
      try (MemoryLedger ledger = server.connect()) {
        return ledger
            .summary()
            .filter(job -> JobParameters.inputRule(job.spec().parameters()).redo())
            .isPresent();
      }
    }

    LedgerReply send(LedgerRequest request) {
      JobSnapshot job = summary();
      try (MemoryLedger ledger = server.connect()) {
        ledger.send(new LedgerRequest.Open(job.uid(), job.spec())).toCompletableFuture().join();
        return ledger.send(request).toCompletableFuture().join();
      }
    }

    /** Does at most so many of the waiting items with this output, and returns those. */
    List<String> work(String output, int most) {
      List<String> ran = new ArrayList<>();
      for (MemoryQueue.Message message : queue.takeReady()) {
        ClaimOutcome claim = ran.size() < most ? claim(message) : null;
        if (claim instanceof ClaimOutcome.Granted granted) {
          commit(message, granted, output);
          ran.add(message.body().text());
        } else if (!(claim instanceof ClaimOutcome.Terminal)) {
          queue.publishRaw(message.headers(), message.body().array());
        }
      }
      return ran;
    }

    private ClaimOutcome claim(MemoryQueue.Message message) {
      Claim claim = new Claim(message.index(), 0, message.body(), false);
      LedgerReply reply = send(new LedgerRequest.Exchange("w", List.of(), List.of(claim)));
      return ((LedgerReply.Exchanged) reply).claims().get(0);
    }

    private void commit(MemoryQueue.Message message, ClaimOutcome.Granted granted, String output) {
      AttemptOutcome done =
          new AttemptOutcome(
              AttemptOutcome.Kind.DONE,
              0,
              Bytes.utf8(output),
              "",
              "",
              0,
              0,
              List.of(),
              OutputFile.NONE);
      Grant grant = new Grant(message.index(), granted.token());
      Commit commit = new Commit(grant, granted.attempt(), message.body(), done, 0);
      send(new LedgerRequest.Exchange("w", List.of(commit), List.of()));
    }

    Path sets() {
      return home.resolve("gleaner/jobs/nightly/saved-results");
    }

    List<String> saved() {
      return List.of(sets().toFile().list());
    }
  }

  private record Words(List<String> words) implements ItemSource {
    @Override
    public ItemCursor items() {
      ListIterator<String> rest = words.listIterator();
      return () -> rest.hasNext() ? new WorkItem(rest.nextIndex(), Bytes.utf8(rest.next())) : null;
    }

    @Override
    public OptionalLong total() {
      return OptionalLong.of(words.size());
    }
  }

  /** One process that fills the Job, and takes the steps of the command line. */
  private static final class Instance implements Caller, ListInput, RunOwner, AutoCloseable {
    final List<String> said = new CopyOnWriteArrayList<>();
    private final Site site;
    private final ItemSource items;
    private final Set<Flag> flags;
    private Path home;
    private StopPoints points = new StopPoints(Optional.empty());
    private Consumer<String> listener = sentence -> {};
    private @Nullable Fill fill;

    Instance(Site site, String words, Flag... flags) {
      this.site = site;
      this.home = site.home;
      this.items = new Words(List.of(words.split(" ", -1)));
      this.flags = Set.of(flags);
    }

    Instance elsewhere() {
      home = home.resolve("elsewhere");
      return this;
    }

    void whenWaiting(Runnable action) {
      listener =
          sentence -> {
            if (sentence.contains("is in use by")) {
              action.run();
            }
          };
    }

    void open() {
      FillRequest request =
          new FillRequest(
              JobPolicy.DEFAULT, ItemFormat.LINES, 0, false, List.of(), flags, FrontEnd.FILL);
      JobServers servers = new JobLocator(this, Optional.of(UNUSED), Duration.ZERO).shared(JOB);
      fill = Fill.open(servers, request, QueueType.QUORUM, this, null, new StopSignal());
    }

    Filler start() {
      return Objects.requireNonNull(fill).start(this);
    }

    void finish(Filler filler) {
      assertThat(filler.fill(true).complete()).isTrue();
      close();
    }

    void fill() {
      try {
        open();
        finish(start());
      } finally {
        close();
      }
    }

    /** Returns the name of the step, or an empty text if the fill has fewer steps. */
    String fillUntilKilledAt(int step) {
      points = StopPoints.killingAt(step);
      try {
        fill();
      } catch (GleanerException e) {
        assertThat(points.stoppedAt()).as("%s", e).isNotEmpty();
      }
      site.letLeadExpire();
      return points.stoppedAt();
    }

    @Override
    public void close() {
      Fill open = fill;
      fill = null;
      if (open != null) {
        open.close();
      }
    }

    @Override
    public Map<String, String> env() {
      return Map.of("XDG_STATE_HOME", home.toString());
    }

    @Override
    public FrontEnd frontEnd() {
      return FrontEnd.FILL;
    }

    @Override
    public void say(String sentence) {
      said.add(sentence);
      listener.accept(sentence);
    }

    @Override
    public void notice(String sentence) {
      say(sentence);
    }

    @Override
    public ServerConnector connector() {
      return new MemoryConnector(site.server, site.queue, points);
    }

    @Override
    public InputRule wantedRule() {
      return InputRule.RAW;
    }

    @Override
    public void follow(InputRule rule) {
      // Every rule reads this list alike.
    }

    @Override
    public ItemCursor read(boolean hasResults) {
      return items.items();
    }

    @Override
    public ItemSource openInput(JobFiles files) {
      return Objects.requireNonNull(fill).openInput(files).orElse(items);
    }

    @Override
    public Results openResults(JobFiles files) {
      return Results.open(files, files.results());
    }

    @Override
    public boolean comparesInput() {
      return true;
    }
  }
}
