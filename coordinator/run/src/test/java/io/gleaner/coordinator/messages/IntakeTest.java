package io.gleaner.coordinator.messages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.Until;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.queue.MessageDetails;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class IntakeTest {
  private static final Until DRAINED = new Until.Drained();
  private static final Until END = new Until.EndMessage();
  private static final int MAX_ITEM_BYTES = 20;
  private static final int MAX_IDS = 10;

  @TempDir private Path folder;
  private Path path;
  private MemorySource queue = new MemorySource();
  private final List<String> said = new ArrayList<>();

  private static final class Killed extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  @BeforeEach
  void nameLog() {
    path = folder.resolve("log");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aKillAtAnyStepLosesNothingAndEveryRepeatIsCounted(boolean withIds) throws IOException {
    List<String> bodies = List.of("a", "b", "c", "d", "late");
    boolean killed = true;
    for (int step = 0; killed; step++) {
      path = folder.resolve("log-" + step);
      queue = new MemorySource();
      bodies.subList(0, 4).forEach(body -> queue.publish(body, withIds ? body : ""));
      queue.publishEnd();
      queue.publish("late", withIds ? "late" : "");
      AtomicInteger left = new AtomicInteger(step);
      queue.before =
          request -> {
            if (left.getAndDecrement() == 0) {
              throw new Killed();
            }
          };
      String summary;
      try {
        summary = round(END);
        killed = false;
      } catch (Killed e) {
        Files.writeString(path, "{\"body\":\"tor", StandardOpenOption.APPEND);
        summary = round(END);
      }

      List<String> items = items();
      int repeats = items.size() - bodies.size();
      assertThat(items).as("step %s", step).hasSameElementsAs(bodies);
      assertThat(queue.ready).isEmpty();
      assertThat(summary.contains("are kept: " + repeats + ".")).isEqualTo(repeats > 0);
      assertThat(repeats).isBetween(0, withIds ? 0 : 2);
    }
  }

  @Test
  void aMessageIsInTheLogWhenItIsAcknowledged() {
    List<List<String>> logged = new ArrayList<>();
    queue.publish("a", "");
    queue.before =
        request -> {
          if (request.equals("acknowledge")) {
            logged.add(items());
          }
        };

    round(new Until.Silence(Duration.ofHours(1)));

    assertThat(logged).containsExactly(List.of("a"));
  }

  @Test
  void anIdCountsOnlyWithinItsRound() {
    queue.publish("a", "1");
    queue.publish("a", "1");
    queue.publish("b", "1");
    queue.publish("a", "");
    queue.publish("a", "");
    assertThat(round(DRAINED)).contains("took 4 messages", "Duplicates left out: 1.");

    queue.publish("b", "1");
    queue.lookAt();
    queue.publish("a", "1");

    assertThat(round(DRAINED)).contains("round 2 took 2 messages", "are kept: 1.");
    assertThat(items()).containsExactly("a", "b", "a", "a", "b", "a");
  }

  @Test
  void aLaterRoundDropsOnlyWhatMayLackItsAcknowledgement() {
    queue.publish("confirmed", "1");
    queue.publish("in doubt", "2");
    queue.before =
        request -> {
          if (request.equals("acknowledge") && items().size() == 2) {
            throw new Killed();
          }
        };
    assertThatThrownBy(() -> round(DRAINED)).isInstanceOf(Killed.class);
    queue.before = request -> {};
    try (MessageLog log = MessageLog.open(path)) {
      log.recover();
      log.write(new LogLine.End(EndReason.JOB_ENDED, -1, 0));
    }
    queue.publish("confirmed", "1");
    queue.lookAt();

    assertThat(round(DRAINED)).contains("took 1 message ", "Duplicates left out: 1.");
    queue.publish("in doubt", "2");
    queue.lookAt();
    round(DRAINED);

    assertThat(items()).containsExactly("confirmed", "in doubt", "confirmed", "in doubt");
  }

  @Test
  void theWholeMessageIsLoggedAndItsOriginTellsItFromAnother() throws IOException {
    for (String origin : List.of("k billing", "k shipping", "other billing", "k billing")) {
      String[] words = origin.split(" ", -1);
      Map<String, Object> headers = new TreeMap<>();
      headers.put("x-death", List.of(Map.of("queue", words[1])));
      headers.put("odd", List.of(Bytes.latin1("\377"), Double.NaN, true, "\""));
      queue.publish(
          Bytes.utf8("a"), "1", new MessageDetails("e", words[0], Map.of("priority", 3), headers));
      if (origin.equals("other billing")) {
        failOnce("finish", new Killed());
        assertThatThrownBy(() -> round(DRAINED)).isInstanceOf(Killed.class);
      }
    }

    assertThat(round(DRAINED)).contains("took 3 messages", "Duplicates left out: 1.");
    assertThat(Files.readAllLines(path))
        .contains(
            """
            {"body":"a","id":"1","exchange":"e","routingKey":"k","deathQueues":"shipping",\
            "properties":{"priority":3},"headers":{"odd":[{"base64":"/w=="},"NaN",true,"\\""],\
            "x-death":[{"queue":"shipping"}]}}\
            """);
  }

  @Test
  void anOpenRoundOfRelease060GoesOnWithItsItemsUnchanged() throws IOException {
    Files.writeString(
        path,
        """
        {"event":"message-log","version":1,"log":"id","job":"j"}
        {"event":"round","queue":"q"}
        {"event":"consuming"}
        {"base64":"AFN3oQFh","id":"1"}
        """);
    MessageDetails details = new MessageDetails("", "q", Map.of("type", "amqp-1.0"), Map.of());
    queue.publish(Bytes.latin1("\0Sw\241\1a"), "1", details);
    queue.lookAt();
    queue.publish(Bytes.latin1("\0Sw\241\1b"), "2", details);

    assertThat(round(DRAINED)).contains("took 2 messages", "Duplicates left out: 1.");
    assertThat(items(true)).containsExactly("\0Sw\241\1a", "b");
    assertThat(items(false)).containsExactly("\0Sw\241\1a", "\0Sw\241\1b");
  }

  @ParameterizedTest
  @CsvSource({
    "005377a1026162, 6162",
    "005377b1000000026162, 6162",
    "005377a000, ''",
    "00800000000000000077a00161, 61",
    "005375a00161005375a00162, 6162",
    "005377a1036162, 005377a1036162",
    "005377b1ffffffff, 005377b1ffffffff",
    "0053775401, 0053775401",
    "0053, 0053"
  })
  void onlyStringsAndBinariesOfAmqp10AreUnwrapped(String body, String item) {
    assertThat(Amqp10Body.unwrap(Bytes.wrap(HexFormat.of().parseHex(body))).array())
        .isEqualTo(HexFormat.of().parseHex(item));
  }

  @Test
  void anUnreadableMessageEndsTheCommandAndCostsTheOthersOneDeliveryAtMost() {
    queue.batch = Window.MAX_MESSAGES;
    List<String> before = IntStream.range(0, 100).mapToObj(it -> "before " + it).toList();
    before.forEach(body -> queue.publish(body, ""));
    queue.publish(MemorySource.UNREADABLE, "");
    IntStream.range(0, 500).forEach(it -> queue.publish("behind " + it, ""));

    for (int night = 0; night < 25; night++) {
      assertThatThrownBy(() -> round(DRAINED)).hasMessageContaining("is unreadable (bad header)");
    }

    assertThat(items()).isEqualTo(before);
    assertThat(queue.deliveries.get("behind 0")).isOne();
    assertThat(queue.ready.remove().body().text()).isEqualTo(MemorySource.UNREADABLE);
    assertThat(round(DRAINED)).contains("took 600 messages");
  }

  @Test
  void theWindowOfEachConsumerStartsAtOneAndDoubles() {
    queue.batch = Window.MAX_MESSAGES;
    IntStream.range(0, 5_000).forEach(it -> queue.publish("m" + it, ""));
    queue.before =
        request -> {
          if (request.equals("delivered") && queue.windows.equals(List.of(1, 2, 4))) {
            throw GleanerException.unreachable("The broker is down.", null);
          }
        };

    assertThat(round(DRAINED)).contains("took 5,000 messages");
    assertThat(queue.windows)
        .containsExactly(1, 2, 4, 1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1_024, 2_000);
  }

  @Test
  void theWindowShrinksForLargeMessagesAndStaysSmall() {
    Window window = new Window();
    for (int bytes : List.of(100, 1 << 20)) {
      for (int i = 0; i < 10_000; i++) {
        window.count(bytes);
        if (window.wantsOtherSize()) {
          window.adapt();
        }
      }
      assertThat(window.size()).isBetween(bytes == 100 ? 2_000 : 16, bytes == 100 ? 2_000 : 64);
    }
  }

  @Test
  void theConsumerOfALostNodeIsToleratedForAsLongAsItIsCounted() {
    queue.publish("a", "");
    queue.before =
        request -> {
          if (request.equals("poll") && queue.otherConsumers == 0) {
            queue.otherConsumers = 1;
            throw GleanerException.unreachable("The node has died.", null);
          }
        };
    assertThat(round(DRAINED)).contains("took 1 message ");
    queue.before = request -> {};
    queue.publish("b", "");
    assertThat(round(DRAINED)).contains("round 2 took 1 message ");
    assertThat(said).anyMatch(it -> it.contains("still counts 1 consumer"));

    queue.otherConsumers = 0;
    round(DRAINED);
    queue.otherConsumers = 1;

    assertThatThrownBy(() -> round(DRAINED)).hasMessageContaining("has another consumer");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aBusyQueueThatReportsNoMessagesIsStillEmptied(boolean untilEnd) {
    queue.publishEnd();
    IntStream.range(0, 3 * Window.MAX_MESSAGES).forEach(number -> queue.publish("m" + number, ""));
    queue.emptyAnswers = 5;

    assertThat(round(untilEnd ? END : DRAINED)).contains("took 6,000 messages");
  }

  @Test
  void theDefaultEndsAlthoughProducersGoOn() {
    queue.publish("a", "");
    queue.publish("b", "");
    queue.before =
        request -> {
          if (request.equals("poll")) {
            queue.publish("more", "");
          }
        };

    assertThat(round(DRAINED)).contains("took 3 messages", "Still waiting: 3.");
  }

  @Test
  void aRedeliveredEndMessageDoesNotEndTheNextRound() {
    queue.publishEnd();
    round(END);
    queue.publishEnd();
    queue.lookAt();
    long later = queue.nanos + Duration.ofSeconds(10).toNanos();
    queue.before =
        request -> {
          if (queue.nanos >= later) {
            queue.before = other -> {};
            queue.publish("a", "");
            queue.publishEnd();
          }
        };

    assertThat(round(END)).contains("round 2 took 1 message ", "the end message came");
    assertThat(said).anyMatch(it -> it.contains("needs a new one"));
  }

  @Test
  void anEndMessageThatADeadFillerOfThisRoundHeldEndsIt() {
    queue.publishEnd();
    round(END);
    queue.publish("a", "");
    queue.publishEnd();
    failOnce("delivered", new Killed());
    assertThatThrownBy(() -> round(END)).isInstanceOf(Killed.class);

    assertThat(round(END)).contains("round 2 took 1 message ");
  }

  @Test
  void anOutageIsNoSilence() {
    long back = Duration.ofSeconds(60).toNanos();
    queue.before =
        request -> {
          if (queue.nanos >= back) {
            queue.before = other -> {};
          } else if (queue.nanos > Duration.ofSeconds(20).toNanos()) {
            throw GleanerException.unreachable("The broker is down.", null);
          }
        };

    assertThat(round(new Until.Silence(Duration.ofSeconds(30)))).contains("no message came");
    assertThat(queue.nanos).isGreaterThanOrEqualTo(Duration.ofSeconds(90).toNanos());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theMessagesOfADeadConnectionAreAwaited(boolean isCounted) {
    queue.publish("a", "");
    failOnce(isCounted ? "poll" : "finish", new Killed());
    assertThatThrownBy(() -> round(DRAINED)).isInstanceOf(Killed.class);
    queue.otherConsumers = isCounted ? 1 : 0;
    long expiry = queue.nanos + Duration.ofSeconds(15).toNanos();
    queue.before =
        request -> {
          if (queue.nanos >= expiry) {
            queue.before = other -> {};
            queue.otherConsumers = 0;
            queue.publish("held", "");
          }
        };

    round(DRAINED);

    assertThat(items()).containsExactly("a", "held");
  }

  @Test
  void anotherConsumerIsRefusedOnceADeadOneWouldHaveExpired() {
    queue.publish("a", "");
    queue.otherConsumers = 1;

    assertThatThrownBy(() -> round(DRAINED)).hasMessageContaining("has another consumer");
    assertThat(queue.nanos).isGreaterThanOrEqualTo(Intake.DEAD_CONNECTION_TIMEOUT.toNanos());
    assertThat(queue.ready).hasSize(1);
  }

  @Test
  void aRoundWithTooManyIdsEndsEarlyAndTheNextGoesOn() {
    for (int i = 0; i < MAX_IDS + 4; i++) {
      queue.publish("m", "id" + i);
    }

    assertThat(round(END)).contains("ended early", "message ids", "Still waiting: 3.");
    assertThat(round(DRAINED)).contains("took 3 messages");
  }

  @Test
  void aLargeBodyIsSavedOnceAndReportedUntilItIsRemoved() throws IOException {
    String large = "x".repeat(MAX_ITEM_BYTES + 1);
    queue.publish(large, "1");
    queue.publish("a", "2");
    failOnce("acknowledge", new Killed());
    assertThatThrownBy(() -> round(DRAINED)).isInstanceOf(Killed.class);
    round(DRAINED);

    Path saved =
        folder.resolve(Files.readString(path).replaceAll("(?s).*\"file\":\"([^\"]*)\".*", "$1"));
    assertThat(saved).hasContent(large);
    assertThat(items()).containsExactly("a");
    assertThat(new OversizedMessages(path).report().orElseThrow()).contains(saved.toString());
    Files.delete(saved);
    assertThat(new OversizedMessages(path).report()).isEmpty();
  }

  @Test
  void aMessageThatCannotBeSavedIsNotAcknowledged() throws IOException {
    String large = "x".repeat(MAX_ITEM_BYTES + 1);
    long fingerprint = SeenMessages.fingerprint("", Bytes.utf8(large), LoggedDetails.NONE);
    Files.createDirectory(folder.resolve("log.oversized-1-%016x".formatted(fingerprint)));
    queue.publish("a", "");
    queue.publish(large, "");

    assertThatThrownBy(() -> round(DRAINED)).hasMessageContaining("oversized-1");

    assertThat(queue.ready).hasSize(1);
    assertThat(items()).containsExactly("a");
  }

  @Test
  void onlyOneLineOfTextLosesItsNewline() {
    List<String> bodies = List.of("a\n", "", "\n", "a\nb\n", "\0\n", "\377\n", "\"\\\t");
    bodies.forEach(it -> queue.publish(Bytes.latin1(it), "", MessageDetails.NONE));
    round(DRAINED);

    assertThat(items()).isEqualTo(bodies);
    assertThat(items(true)).containsExactly("a", "", "", "a\nb\n", "\0\n", "\377\n", "\"\\\t");
  }

  @Test
  void aLogThatIsCutAnywhereKeepsEveryWholeMessage() throws IOException {
    queue.publish("a", "");
    round(DRAINED);
    String whole = Files.readString(path);
    int endOfMessage = whole.indexOf("\"a\"}") + 4;
    for (int length = 0; length < whole.length(); length++) {
      Files.writeString(path, whole.substring(0, length));
      try (MessageLog log = MessageLog.open(path)) {
        log.recover();
      }
      assertThat(whole).startsWith(Files.readString(path));
      assertThat(items()).hasSize(length >= endOfMessage ? 1 : 0);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"my notes", "my notes\n", "{\"body\":\"a\"}\n"})
  void anotherFileIsRefusedAndKept(String content) throws IOException {
    Files.writeString(path, content);

    assertThatThrownBy(() -> round(DRAINED)).hasMessageContaining("is not a message log");
    assertThat(Files.readString(path)).isEqualTo(content);
  }

  @Test
  void aDamagedLineIsRefusedAndKept() throws IOException {
    queue.publish("a", "");
    round(DRAINED);
    String damaged = Files.readString(path).replace("\"a\"", "\0\0\0");
    Files.writeString(path, damaged);

    assertThatThrownBy(() -> round(DRAINED)).hasMessageContaining("Line 4 of the message log");
    assertThat(Files.readString(path)).isEqualTo(damaged);
  }

  @Test
  void aSecondFillerCannotOpenTheLog() {
    try (MessageLog first = MessageLog.open(path)) {
      assertThatThrownBy(() -> MessageLog.open(path)).hasMessageContaining("is in use");
    }
  }

  private void failOnce(String step, RuntimeException error) {
    queue.before =
        request -> {
          if (request.equals(step)) {
            queue.before = other -> {};
            throw error;
          }
        };
  }

  /** Continues the open round or takes a new one, and returns its summary. */
  private String round(Until until) {
    StopToken clock =
        time -> {
          queue.nanos += time.toNanos();
          return true;
        };
    MessageSource source =
        new MessageSource("q", Optional.empty(), path, until, MAX_ITEM_BYTES, Duration.ZERO);
    Notices notices = Notices.to(said::add);
    try (MessageLog log = MessageLog.open(path)) {
      log.recover();
      if (log.state.header().isEmpty()) {
        log.begin(new LogLine.Header("id", "j"));
      }
      if (!log.state.isRoundOpen()) {
        log.write(new LogLine.Round("q", 0));
      }
      new Intake(source, queue, new RetryLoop(clock, notices), () -> queue.nanos, MAX_IDS)
          .takeRound(log, Optional::empty, () -> {});
      log.state.summarizeTo(notices);
    }
    return said.getLast();
  }

  private List<String> items() {
    return items(false);
  }

  private List<String> items(boolean cleans) {
    List<String> items = new ArrayList<>();
    try (ItemCursor cursor = MessageLog.peek(path, cleans)) {
      cursor.watchedBy(item -> items.add(item.body().latin1())).drain();
    }
    return items;
  }
}
