package io.gleaner.worker.handler.exec;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.config.SizeLimits;
import io.gleaner.disk.AttemptFolder;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.AttemptOutcome.Kind;
import io.gleaner.ledger.MemoryByteStreams;
import io.gleaner.worker.handler.AttemptStreams;
import io.gleaner.worker.handler.output.ExecSettings;
import io.gleaner.worker.handler.output.Outputs;
import io.gleaner.worker.handler.output.ResultMemory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Replies of a stream handler that are too long to be parsed in memory. */
@NullMarked
@Timeout(120)
class LongRepliesTest {
  private static final int INLINE = 400_000;
  private static final String OK = "{\"index\":0,\"ok\":true,";

  @TempDir private Path folder;

  @Test
  void aLongStringIsDecodedWithAllItsEscapes() throws Exception {
    String json = "a\\n\\\"\\\\\\/\\b\\f\\r\\t\\u00e9\\ud83d\\ude00é😀 ";
    String text = "a\n\"\\/\b\f\r\té😀é😀 ";

    AttemptOutcome large =
        reply(
            "{\"result\" : \""
                + json.repeat(50_000)
                + "\",\"more\":[\"x\"],\"index\":0,\"ok\":true}");

    assertThat(stored(large)).isEqualTo(Bytes.utf8(text.repeat(50_000)));
    assertThat(large.found()).containsExactly(Bytes.utf8("x"));
    assertThat(reply(OK + "\"result\":\"" + json.repeat(10_000) + "\"}").output())
        .isEqualTo(Bytes.utf8(text.repeat(10_000)));
  }

  @Test
  void longBase64AndLongJsonValuesAreResultsToo() throws Exception {
    byte[] bytes = new byte[1_000_001];
    new Random(1).nextBytes(bytes);
    String base64 = Base64.getEncoder().encodeToString(bytes);
    assertThat(stored(reply(OK + "\"result\":null,\"resultBase64\":\"" + base64 + "\"}")))
        .isEqualTo(Bytes.wrap(bytes));

    String array = "[" + "1.50,".repeat(200_000) + "{}]";
    assertThat(stored(reply(OK + "\"result\":" + array + "}"))).isEqualTo(Bytes.utf8(array + "\n"));
  }

  @Test
  void aLongReplyThatIsInvalidOrFailsLeavesNoResultAndNoFile() throws Exception {
    String result = "\"resultBase64\":\"" + "AAAA".repeat(250_000);

    AttemptOutcome cut = reply(OK + result + "\"");
    AttemptOutcome failed = reply("{\"index\":0,\"ok\":false,\"error\":\"no\"," + result + "\"}");

    assertThat(cut.error()).startsWith("the answer of its program is not JSON: " + OK);
    assertThat(failed.error()).isEqualTo("no");
    assertThat(cut.outputSize() + failed.outputSize()).isZero();
    assertThat(folder.resolve("output")).isEmptyDirectory();
  }

  @Test
  void aLimitEndsALineThatNeverEnds() throws Exception {
    try (Streams streams = Streams.shell(settings(200_000), "tr '\\0' x </dev/zero")) {
      AttemptOutcome outcome = streams.run(0);

      assertThat(outcome.kind()).isEqualTo(Kind.FAILED_FOR_GOOD);
      assertThat(outcome.error()).contains("200,000 bytes", "--max-result");
    }
    assertThat(folder.resolve("output")).isEmptyDirectory();
  }

  /** Returns the outcome of a reply, after checking that the handler can take the next item. */
  private AttemptOutcome reply(String line) throws Exception {
    Path file = Files.writeString(folder.resolve("reply"), line + "\n");
    String each = "if [ $i = 0 ]; then cat " + file + "; else answer '\"next\"'; fi";
    try (Streams streams = Streams.shell(settings(SizeLimits.UNLIMITED), each)) {
      AttemptOutcome outcome = streams.run(0);
      assertThat(streams.run(1).output()).isEqualTo(Bytes.utf8("next"));
      return outcome;
    }
  }

  private Bytes stored(AttemptOutcome outcome) throws Exception {
    assertThat(outcome.error()).isEmpty();
    Path file = folder.resolve(outcome.large().name());
    Bytes bytes = Bytes.wrap(Files.readAllBytes(file));
    assertThat(outcome.large().size()).isEqualTo(bytes.size());
    Files.delete(file);
    assertThat(folder.resolve("output")).isEmptyDirectory();
    return bytes;
  }

  private ExecSettings settings(long maxResult) {
    AttemptStreams streams = new AttemptStreams(new AttemptFolder(folder), MemoryByteStreams::new);
    Outputs outputs =
        new Outputs(maxResult, INLINE, INLINE, streams, new ResultMemory(), Notices.NONE);
    return new ExecSettings(
        Streams.WORKER, null, Duration.ofMillis(500), outputs, Set.of(), Duration.ZERO, null);
  }
}
