package io.gleaner.faults.compose;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.gleaner.servers.InstalledRabbit;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks on RabbitMQ what the logins of compose/make-secrets may do with each other's queues. */
class ProducerLoginServersIT {
  private static final String JOBS_QUEUE = "gleaner.fruits";

  @TempDir private Path secrets;

  @Test
  @Timeout(300)
  void aProducerReachesGleanerThroughItsOwnQueuesAndNoneOfAJobs() throws Exception {
    Process script = new ProcessBuilder("../../compose/make-secrets", secrets.toString()).start();
    assertThat(script.waitFor()).isZero();
    try (InstalledRabbit rabbit = InstalledRabbit.start(Duration.ofMinutes(30))) {
      rabbit.ctl("import_definitions", secrets.resolve("rabbitmq/definitions.json").toString());
      try (Connection job = awaitLogin(login(rabbit, "gleaner/broker-uri"));
          Connection intake = awaitLogin(login(rabbit, "gleaner/from-broker-uri"));
          Connection producer = awaitLogin(login(rabbit, "rabbitmq/producer-uri"))) {
        declare(job, JOBS_QUEUE);

        declare(producer, "job1");
        publish(producer, "", "job1", "apple");
        producer.createChannel().exchangeDeclare("shop", "direct");
        producer.createChannel().queueBind("job1", "shop", "sold");
        publish(producer, "shop", "sold", "banana");
        declare(intake, "job1");
        assertThat(take(intake, "job1")).isEqualTo("apple");
        assertThat(take(intake, "job1")).isEqualTo("banana");
        assertThatThrownBy(() -> publish(intake, "", "job1", "cherry"))
            .hasStackTraceContaining("ACCESS_REFUSED");

        publish(producer, "", JOBS_QUEUE, "stray");
        assertThat(job.createChannel().messageCount(JOBS_QUEUE)).isZero();
        assertThatThrownBy(() -> take(producer, JOBS_QUEUE)).hasStackTraceContaining("NOT_FOUND");
        ConnectionFactory inJobsHost = login(rabbit, "rabbitmq/producer-uri");
        inJobsHost.setVirtualHost("gleaner");
        assertThatThrownBy(inJobsHost::newConnection).hasStackTraceContaining("NOT_ALLOWED");
      }
    }
  }

  private ConnectionFactory login(InstalledRabbit rabbit, String file) throws Exception {
    String address = "127.0.0.1:" + URI.create(rabbit.uri()).getPort();
    ConnectionFactory login = new ConnectionFactory();
    login.setUri(Files.readString(secrets.resolve(file)).replace("rabbitmq:5672", address));
    return login;
  }

  /** RabbitMQ imports definitions in the background. */
  private static Connection awaitLogin(ConnectionFactory login) {
    return Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptions()
        .until(login::newConnection, Connection::isOpen);
  }

  private static void declare(Connection connection, String queue) throws Exception {
    connection.createChannel().queueDeclare(queue, true, false, false, Map.of());
  }

  private static void publish(Connection connection, String exchange, String key, String body)
      throws Exception {
    Channel channel = connection.createChannel();
    channel.confirmSelect();
    channel.basicPublish(exchange, key, null, body.getBytes(UTF_8));
    channel.waitForConfirmsOrDie(Duration.ofMinutes(1).toMillis());
  }

  private static String take(Connection connection, String queue) throws Exception {
    return new String(connection.createChannel().basicGet(queue, true).getBody(), UTF_8);
  }
}
