package io.gleaner.agent;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.gleaner.agent.WorkerProtocol.Report;
import io.gleaner.agent.WorkerProtocol.Watch;
import io.gleaner.item.Bytes;
import io.gleaner.jvm.DaemonThreads;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class TunnelTest {
  private static final Duration PATIENT = Duration.ofMinutes(1);

  private final BlockingQueue<Channel> accepted = new LinkedBlockingQueue<>();
  private Tunnel near;
  private Tunnel far;

  @BeforeEach
  void connect() throws IOException {
    Pipe there = Pipe.open();
    Pipe back = Pipe.open();
    near = Tunnel.start(Tunnel.Side.COORDINATOR, in(back), out(there), PATIENT, accepted::add);
    far = Tunnel.start(Tunnel.Side.AGENT, in(there), out(back), PATIENT, accepted::add);
  }

  @AfterEach
  void close() {
    near.close();
    far.close();
  }

  @Test
  void aChannelThatNobodyReadsHoldsUpItsWriterAndNoOtherChannel() throws Exception {
    byte[] large = new byte[5 * Channel.WINDOW_BYTES];
    new Random(1).nextBytes(large);
    Channel slow = near.open();
    Channel slowEnd = accepted.take();
    FutureTask<Boolean> writing = new FutureTask<>(() -> writeInPieces(slow, large));
    DaemonThreads.start("writer", writing);

    Channel quick = far.open();
    try (Channel quickEnd = accepted.take()) {
      quickEnd.write("hello".getBytes(UTF_8));
    }

    assertThat(quick.readAllBytes()).asString(UTF_8).isEqualTo("hello");
    assertThat(writing).isNotDone();
    assertThat(slowEnd.readAllBytes()).isEqualTo(large);
    assertThat(writing.get()).isTrue();
  }

  @Test
  void theEndOfTheTunnelIsAnErrorAndNotTheEndOfAChannel() throws Exception {
    Channel channel = near.open();
    accepted.take().write(new byte[] {7});
    far.close();

    assertThat(channel.read()).isEqualTo(7);
    assertThatIOException().isThrownBy(channel::read).withMessage(Tunnel.CLOSED);
    assertThatIOException().isThrownBy(near.open()::read);
  }

  @Test
  void reportsContinueWithoutGapOrRepetitionOnTheNextChannel() throws Exception {
    ReportSender reports = new ReportSender();
    try (Channel lost = far.open()) {
      reports.continueOn(lost, Watch.NEW_WORKER);
      reports.send(WorkerProtocol.ERROR, Bytes.utf8("received"));
      reports.send(WorkerProtocol.ERROR, Bytes.utf8("lost on the way"));
    }
    accepted.take().close();
    reports.send(WorkerProtocol.ERROR, Bytes.utf8("unsent"));
    reports.send(WorkerProtocol.EXIT, Bytes.utf8("0"));

    assertThat(replay(reports, Watch.UNSENT)).containsExactly("unsent", "0");
    assertThat(replay(reports, 1)).containsExactly("lost on the way", "unsent", "0");
    assertThat(replay(reports, Watch.UNSENT)).containsExactly("0");
  }

  private List<String> replay(ReportSender reports, long from) throws Exception {
    try (Channel next = far.open()) {
      reports.continueOn(next, from);
    }
    DataInputStream in =
        new DataInputStream(new ByteArrayInputStream(accepted.take().readAllBytes()));
    List<String> texts = new ArrayList<>();
    while (in.available() > 0) {
      texts.add(Report.read(in).content().text());
    }
    return texts;
  }

  @Test
  void silenceEndsATunnel() throws IOException {
    Pipe silent = Pipe.open();
    try (var _ = silent.sink()) {
      assertThat(alone(in(silent), Duration.ofSeconds(1)).awaitEnd())
          .isEqualTo("no answer for 1 s");
    }
  }

  @Test
  void textFromAnotherProgramEndsATunnel() {
    InputStream text = new ByteArrayInputStream("You have mail.\n".getBytes(UTF_8));

    assertThat(alone(text, PATIENT).awaitEnd()).contains("another program");
  }

  private Tunnel alone(InputStream in, Duration silence) {
    return Tunnel.start(
        Tunnel.Side.AGENT, in, OutputStream.nullOutputStream(), silence, accepted::add);
  }

  private static boolean writeInPieces(Channel channel, byte[] bytes) throws IOException {
    try (channel) {
      for (int from = 0; from < bytes.length; from += 65_536) {
        channel.write(Arrays.copyOfRange(bytes, from, from + 65_536));
      }
    }
    return true;
  }

  private static InputStream in(Pipe pipe) {
    return Channels.newInputStream(pipe.source());
  }

  private static OutputStream out(Pipe pipe) {
    return Channels.newOutputStream(pipe.sink());
  }
}
