package io.gleaner.coordinator.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.embedded.EmbeddedServers;
import io.gleaner.ledger.redis.InstalledRedis;
import io.gleaner.ledger.redis.RedisKeyspace;
import io.gleaner.notation.JobName;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Upgrades on the embedded servers. */
class UpgradeIT extends UpgradeContract {
  private @Nullable Fixture fixture;
  private @Nullable InstalledRedis redis;

  @Override
  Fixture open(String release, String... scenarios) throws IOException {
    fixture = new Fixture(release, "embedded");
    return fixture;
  }

  /** Submitted Jobs need configured servers, so one Redis has their ledgers and their queues. */
  @Override
  Fixture openSubmitted(String release) throws IOException {
    Fixture stored = open(release);
    redis = stored.startRedis();
    stored.env.put("GLEANER_BROKER", redis.uri().toString());
    stored.env.put("GLEANER_LEDGER", redis.uri().toString());
    return stored;
  }

  @AfterEach
  void removeTheCopy() throws IOException {
    if (redis != null) {
      redis.close();
    }
    if (fixture != null) {
      fixture.close();
    }
  }

  @Test
  void aJobOfANewerVersionIsRefusedByEveryCommand() throws IOException {
    Fixture stored = open("0.1.0-2026-12-27");
    String job = stored.job("killed");
    StateFolder folder = StateFolder.of(new JobName(job), stored.env);
    try (EmbeddedServers servers = EmbeddedServers.start(folder, stored.env);
        RedisKeyspace keys = RedisKeyspace.connect(servers.endpoints().ledgerUri(), job, "test")) {
      keys.run("return {redis.call('HSET', KEYS[1], 'layout', 999)}", List.of("job"));
      assertThat(stored.gleaner(0, "status").out()).containsPattern(job + " +NewerVersion");
    }

    for (String command : List.of("status", "results", "dead-letters", "retry", "delete")) {
      assertThat(stored.gleaner(2, command + " %killed").err()).contains("by a newer version");
    }
    assertThat(stored.gleaner(2, "run --job %killed -p 1 -a ./slow.txt" + COMMAND).err())
        .contains("by a newer version");
    assertThat(folder.file("redis")).isNotEmptyDirectory();
  }

  @Test
  void tornFilesOfTheFirstReleaseLoseOnlyTheirEnds() throws IOException {
    Fixture stored = open("0.1.0-2026-11-28");
    Path folder = StateFolder.of(new JobName(stored.job("interrupted")), stored.env).path();
    try (Stream<Path> files = Files.list(folder)) {
      Path spool =
          files.filter(file -> file.toString().contains("/items-")).findAny().orElseThrow();
      byte[] bytes = Files.readAllBytes(spool);
      Files.write(spool, Arrays.copyOf(bytes, bytes.length - 1));
    }
    Path results = stored.file("interrupted.jsonl");
    Files.writeString(results, Files.readString(results) + "{\"index\":4,\"sta");
    stored.repair();

    // Without its last frame the spool is not known to be the whole input.
    stored.gleaner(2, RESUME_INTERRUPTED);
    stored.gleaner(0, RESUME_INTERRUPTED.replace(COMMAND, " -a ./mixed.txt" + COMMAND));

    assertThat(outputs(results))
        .containsExactlyInAnyOrderElementsOf(results("a b bad d slow f g h"));
  }

  @Test
  void anOldFileOfResultsWithAForeignLineIsLeftAsItIs() throws IOException {
    Fixture stored = open("0.1.0-2026-11-28");
    Path results = stored.file("interrupted.jsonl");
    String edited = Files.readString(results) + "my notes\n";
    Files.writeString(results, edited);

    assertThat(stored.gleaner(2, RESUME_INTERRUPTED).err()).contains("line 7 is not a result");
    assertThat(results).hasContent(edited);
  }
}
