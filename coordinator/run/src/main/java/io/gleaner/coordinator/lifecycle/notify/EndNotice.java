package io.gleaner.coordinator.lifecycle.notify;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.MessagePositions;
import io.gleaner.failure.Notices;
import io.gleaner.item.OneLine;
import io.gleaner.ledger.DeadLetter;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReading.NumberedDeadLetter;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.process.CallerEnvironment;
import io.gleaner.reconnect.ExponentialBackoff;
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
import org.jspecify.annotations.Nullable;

/**
 * Notifies a listener that a Job has ended, and retries until the listener accepts, the attempts
 * run out or the run is stopped. The ledger records the delivery, so a later coordinator does not
 * repeat it. If the process is killed before that, the event is delivered twice, with the same uid
 * and generation.
 */
public record EndNotice(EndListener listener, StopToken stopToken, Notices notices) {
  /**
   * The maximum number of delivery attempts. With the pauses between them, they take about ten
   * minutes.
   */
  private static final int MAX_ATTEMPTS = 15;

  private static final ExponentialBackoff PAUSES =
      new ExponentialBackoff(Duration.ofSeconds(1), Duration.ofMinutes(1));

  /** The maximum number of failed items that the event describes in detail. */
  private static final int MAX_LISTED_FAILURES = 10;

  private static final int MAX_ITEM_LENGTH = 1_000;

  /**
   * Delivers the notification for a Job that has durably ended, unless that was done before.
   * Returns whether it has been delivered.
   */
  public boolean tell(JobSession session) {
    JobSnapshot end = session.durably(session::summary);
    if (end.told()) {
      return true;
    }
    byte[] event =
        event(
            end,
            session.positions(),
            session.read(ledger -> ledger.deadLetters(0, MAX_LISTED_FAILURES)));
    Duration pause = Duration.ZERO;
    for (int tries = 1; tries <= MAX_ATTEMPTS && stopToken.pause(pause); tries++) {
      Optional<String> refused = listener.tell(event, stopToken);
      if (refused.isEmpty()) {
        session.asLeaderDurably(LedgerRequest.Told::new);
        return true;
      }
      if (tries == 1) {
        notices.say(
            "could not deliver the notification that job %s has ended (%s): trying again for about ten minutes."
                .formatted(session.job(), refused.get()));
      }
      pause = PAUSES.after(tries);
    }
    return false;
  }

  /** Returns the event as one line of JSON, with the field names of Gleaner's other JSON output. */
  private static byte[] event(
      JobSnapshot end, MessagePositions positions, List<NumberedDeadLetter> failures) {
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
          .put("number", positions.positionOf(failure.index()) + 1)
          .put("item", OneLine.of(letter.body().text(), MAX_ITEM_LENGTH))
          .put("attempts", letter.attempts())
          .put("exitCode", letter.exitCode())
          .put("error", letter.error())
          .put("errorTail", letter.errorTail());
    }
    return (json + "\n").getBytes(StandardCharsets.UTF_8);
  }

  /** A recipient of the notification that a Job has ended. */
  @FunctionalInterface
  public interface EndListener {
    /**
     * Makes one attempt to deliver the JSON event. Returns empty on success, or else a clause that
     * says why it failed.
     */
    Optional<String> tell(byte[] event, StopToken stopToken);

    /**
     * Returns a listener that runs a shell command with the event as its standard input. Exit code
     * 0 means success. The command's output goes to standard error, because standard output is
     * reserved for results.
     *
     * @param folder the working folder, or null for the current one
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
          Background.run("on-end", () -> write(event, process), failure -> {});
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
          return Optional.of("interrupted while waiting for the command");
        }
      };
    }

    private static void write(byte[] event, Process process) {
      try (OutputStream input = process.getOutputStream()) {
        input.write(event);
      } catch (IOException e) {
        // The command does not have to read the whole event.
      }
    }

    /**
     * Returns a listener that POSTs the event to a URL, and takes a 2xx status as success. Throws a
     * configuration error unless the URL is http or https.
     */
    static EndListener url(URI address) {
      return new Webhook(address, System.getenv());
    }
  }
}
