package io.gleaner.api;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.servers.InstalledRabbit;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A RabbitMQ that accepts connections, but cannot run a Job's queue. */
class BrokenBrokerFaultIT extends ClientFixture {
  @SuppressWarnings("NullAway.Init") // set before all tests
  private static InstalledRabbit rabbit;

  @BeforeAll
  static void start() {
    InstalledRabbit.assumeBefore312();
    rabbit = InstalledRabbit.start(Duration.ofMinutes(30));
  }

  @AfterAll
  static void stop() {
    if (rabbit != null) {
      rabbit.close();
    }
  }

  @Override
  URI broker() {
    return URI.create(rabbit.uri());
  }

  @Test
  void theLossOfItsSupervisorOfDeadLettersIsNotBlamedOnAPolicy() throws IOException {
    rabbit.ctl("eval", "supervisor:terminate_child(rabbit_sup, rabbit_fifo_dlx_sup).");

    assertThatThrownBy(() -> client.job(name).items(ids(1_001)).submit())
        .isInstanceOf(ServersUnavailableException.class)
        .hasMessageContaining("rabbit_fifo_dlx_sup")
        .hasMessageNotContaining("policy");
  }
}
