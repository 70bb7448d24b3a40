package io.gleaner.coordinator.notify;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.session.JobSession;
import io.gleaner.item.OneLine;
import io.gleaner.ledger.DeadLetter;
import io.gleaner.ledger.JobSummary;
import io.gleaner.ledger.LedgerReading.NumberedDeadLetter;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.process.CallerEnvironment;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tells a listener that a Job has ended, again and again until it is taken or to stop. The ledger
 * notes that, so whoever coordinates the Job later tells it no more. Killed between the two, it is
 * told twice, with the same uid and generation.
 */
public record EndNotice(EndListener listener, StopToken stopToken, Consumer<String> notices) {
  /** With the pauses between them, they take about ten minutes. */
  private static final int TRIES = 15;

  private static final long LONGEST_PAUSE_SECONDS = 60;

  /** Of so many items that failed the event has more than a number. */
  private static final int FAILURES = 10;

  private static final int LONGEST_ITEM = 1_000;

  /** Tells of the end, which must be durable, unless it was told; whether it was taken. */
  public boolean tell(JobSession session) {
    JobSummary end = session.durably(session::summary);
    if (end.told()) {
      return true;
    }
    byte[] event = event(end, session.read(ledger -> ledger.deadLetters(0, FAILURES)));
    Duration pause = Duration.ZERO;
    for (int tries = 1; tries <= TRIES && stopToken.pause(pause); tries++) {
      Optional<String> refused = listener.tell(event, stopToken);
      if (refused.isEmpty()) {
        session.asLeaderDurably(LedgerRequest.Told::new);
        return true;
      }
      if (tries == 1) {
        notices.accept(
            "telling of the end of job %s has failed (%s): trying again, for about ten minutes."
                .formatted(session.job(), refused.get()));
      }
      pause = Duration.ofSeconds(Math.min(1L << (tries - 1), LONGEST_PAUSE_SECONDS));
    }
    return false;
  }

  /** One line of JSON, with the names that others have. */
  private static byte[] event(JobSummary end, List<NumberedDeadLetter> failures) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("job", end.job()).put("uid", end.uid()).put("generation", end.generation());
    json.put("phase", end.view().phase().text());
    json.put("reason", end.view().reason());
    json.put("openedAt", Instant.ofEpochMilli(end.openedAt()).toString());
    json.put("total", end.total() < 0 ? null : end.total());
    json.put("done", end.done()).put("failed", end.failed()).put("retries", end.retries());
    ArrayNode first = json.putArray("failures");
    for (NumberedDeadLetter failure : failures) {
      DeadLetter letter = failure.letter();
      first
          .addObject()
          .put("number", failure.index() + 1)
          .put("item", OneLine.of(letter.body().text(), LONGEST_ITEM))
          .put("attempts", letter.attempts())
          .put("exitCode", letter.exitCode())
          .put("error", letter.error())
          .put("errorTail", letter.errorTail());
    }
    return (json + "\n").getBytes(StandardCharsets.UTF_8);
  }

  /** Who wants to hear of a Job's end. */
  @FunctionalInterface
  public interface EndListener {
    /** Tells it of the end (JSON) once; why it was not taken, as a part of a sentence, or empty. */
    Optional<String> tell(byte[] event, StopToken stopToken);

    /**
     * A command for the shell, in that folder or ours, which has the event as its standard input,
     * and takes it by exiting with 0. It prints to our standard error: our standard output is for
     * results.
     */
    static EndListener command(String command, @Nullable File folder) {
      ProcessBuilder shell =
          new ProcessBuilder(
                  CallerEnvironment.withCallerLimits(
                      System.getenv(), List.of("/bin/sh", "-c", "exec >&2\n" + command)))
              .directory(folder)
              .redirectOutput(Redirect.INHERIT)
              .redirectError(Redirect.INHERIT);
      CallerEnvironment.restore(shell.environment());
      return (event, stopToken) -> {
        try {
          Process process = shell.start();
          Thread unused = Background.run("on-end", () -> write(event, process), failure -> {});
          while (!process.waitFor(100, TimeUnit.MILLISECONDS)) {
            if (!stopToken.pause(Duration.ZERO)) {
              process.descendants().forEach(ProcessHandle::destroy);
              process.destroy();
              return Optional.of("the command was stopped");
            }
          }
          int code = process.exitValue();
          return code == 0
              ? Optional.empty()
              : Optional.of("the on-end command exited with " + code);
        } catch (IOException e) {
          return Optional.of("the command cannot be started: " + e.getMessage());
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          return Optional.of("the command was not waited for");
        }
      };
    }

    private static void write(byte[] event, Process process) {
      try (OutputStream input = process.getOutputStream()) {
        input.write(event);
      } catch (IOException e) {
        // It need not read all of it.
      }
    }

    /** A web server, which takes a POST by answering 200 to 299; throws if it is none. */
    static EndListener url(URI address) {
      return new Webhook(address, System.getenv());
    }
  }
}
