package io.gleaner.faults.story;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import org.awaitility.Awaitility;

/**
 * Plays the story with a producer that publishes each row of the table once, as a JSON message.
 * During the first round, the coordinator is removed after it has taken a part of the messages.
 */
public abstract class QueueStoryContract extends StoryContract {
  /** The workers' options, with which the fields of a message are placeholders. */
  protected static final String WORKER_OPTIONS = "--columns --output " + OUTPUT;

  private final String queue = "rows-" + UUID.randomUUID();
  private int published;

  /** Returns the producers' login, with an address that this machine can reach. */
  protected abstract String producerUri() throws Exception;

  /** Starts the Job with these options of the coordinator, and waits for its end. */
  protected abstract Outcome start(Choice choice, String fillOptions) throws Exception;

  /** Removes the running coordinator, and returns when it has gone. */
  protected abstract void removeCoordinator() throws Exception;

  /** Returns true if a removed coordinator is replaced without the user's help. */
  protected abstract boolean replacesCoordinator();

  @Override
  protected final Outcome start(Choice choice) throws Exception {
    List<String> rows =
        Files.readAllLines(project().resolve("table.csv")).stream().skip(1).toList();
    String options = "--from-queue %s --max-attempts 1".formatted(queue);
    ConnectionFactory login = new ConnectionFactory();
    login.setUri(producerUri());
    try (Connection connection = login.newConnection()) {
      Channel channel = connection.createChannel();
      channel.queueDeclare(queue, true, false, false, Map.of());
      channel.confirmSelect();
      if (published == 0) {
        return interruptedRound(channel, rows, options + " --until end");
      }
      publishNewRows(channel, rows);
      Outcome outcome = start(choice, options);
      assertThat(channel.messageCount(queue)).as("waiting after %s", outcome).isZero();
      return outcome;
    }
  }

  /** Separate workers may be deployed anew between two rounds, which is no cause for a warning. */
  @Override
  protected final void assertReported(String step, Outcome outcome) {
    if (hasSeparateWorkers()) {
      assertThat(outcome.messages()).as(step).doesNotContain("another command");
      assertThat(outcome.code()).as("%s: %s", step, outcome).isZero();
    } else {
      super.assertReported(step, outcome);
    }
  }

  private Outcome interruptedRound(Channel channel, List<String> rows, String options)
      throws Exception {
    publishNewRows(channel, rows.subList(0, 1));
    FutureTask<Outcome> first = new FutureTask<>(() -> start(Choice.REPEAT, options));
    new Thread(first, "first start").start();
    Awaitility.await()
        .atMost(Duration.ofMinutes(5))
        .until(() -> first.isDone() || channel.messageCount(queue) == 0);
    if (first.isDone()) {
      throw new AssertionError("the Job has ended before the end message: " + first.get());
    }
    removeCoordinator();

    publishNewRows(channel, rows);
    publish(channel, persistent().headers(Map.of("gleaner-end", "true")), "");
    Outcome outcome = first.get();
    return replacesCoordinator() ? outcome : afterRestart(outcome, start(Choice.REPEAT, options));
  }

  /** Returns the second outcome, with the results that only the first coordinator has printed. */
  private static Outcome afterRestart(Outcome first, Outcome second) {
    StringBuilder printed = new StringBuilder(second.printed());
    first
        .printed()
        .lines()
        .filter(line -> !second.printed().contains(line))
        .forEach(line -> printed.append('\n').append(line));
    return new Outcome(second.code(), printed.toString(), second.messages(), second.folder());
  }

  private void publishNewRows(Channel channel, List<String> rows) throws Exception {
    for (; published < rows.size(); published++) {
      String[] fields = rows.get(published).split(",", -1);
      publish(
          channel,
          persistent().messageId("row-" + published),
          "{\"name\":\"%s\",\"size\":\"%s\"}".formatted(fields[0], fields[1]));
    }
  }

  private void publish(Channel channel, AMQP.BasicProperties.Builder properties, String body)
      throws Exception {
    channel.basicPublish("", queue, properties.build(), body.getBytes(UTF_8));
    channel.waitForConfirmsOrDie(Duration.ofMinutes(1).toMillis());
  }

  private static AMQP.BasicProperties.Builder persistent() {
    return MessageProperties.MINIMAL_PERSISTENT_BASIC.builder();
  }
}
