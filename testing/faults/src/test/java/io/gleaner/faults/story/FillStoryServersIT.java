package io.gleaner.faults.story;

import io.gleaner.servers.Promised;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;

/** Plays the story with {@code fill}, two workers and {@code results}, on RabbitMQ. */
class FillStoryServersIT extends StoryContract {
  private static final Map<String, String> SERVERS =
      Map.of(
          "GLEANER_BROKER", System.getenv().getOrDefault("GLEANER_TEST_BROKER", ""),
          "GLEANER_LEDGER", System.getenv().getOrDefault("GLEANER_TEST_LEDGER", ""));

  private final String job = "story-" + UUID.randomUUID().toString().substring(0, 8);

  @BeforeAll
  static void requireServers() {
    if (SERVERS.containsValue("")) {
      Promised.missing("servers", "GLEANER_TEST_BROKER and GLEANER_TEST_LEDGER are not both set");
    }
  }

  @AfterEach
  void deleteJobs() throws Exception {
    shell("gleaner delete --force %s".formatted(job), SERVERS);
  }

  @Override
  protected Outcome start(Choice choice) throws Exception {
    // Only the messages of fill and results count, because nobody may be watching a worker.
    return shell(
        """
        job=%s
        gleaner fill --job $job --update --csv table.csv --max-attempts 1 %s || exit
        for worker in 1 2; do
          gleaner worker --job $job --output %s -- '%s' 2>>../workers.log &
        done
        wait
        gleaner results $job --follow
        """
            .formatted(job, choice.option(), OUTPUT, command(".")),
        SERVERS);
  }

  @Override
  protected boolean hasSeparateWorkers() {
    return true;
  }
}
