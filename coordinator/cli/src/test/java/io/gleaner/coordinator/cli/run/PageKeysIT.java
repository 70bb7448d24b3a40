package io.gleaner.coordinator.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.cli.run.SharedJob.Outcome;
import io.gleaner.ledger.redis.InstalledRedis;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class PageKeysIT {
  private static final Pattern KEY = Pattern.compile("#key=(\\w+)");

  @Test
  void eachJobHasItsOwnKeyWhichANamedJobKeeps(@TempDir Path home) {
    try (InstalledRedis redis = InstalledRedis.start()) {
      SharedJob jobs = SharedJob.on(redis, home);
      String first = key(jobs, "--job=one");

      assertThat(key(jobs, "--job=one --refresh --redo-all")).isEqualTo(first);
      assertThat(key(jobs, "--job=two")).isNotEqualTo(first);
      assertThat(jobs.gleaner("delete one").code()).isZero();
      assertThat(key(jobs, "--job=one")).isNotEqualTo(first);
    }
  }

  private static String key(SharedJob jobs, String options) {
    Outcome run = jobs.gleaner("run --ui -p 1 %s -- echo ::: a".formatted(options));
    Matcher key = KEY.matcher(run.err());
    assertThat(key.find()).as(run.err()).isTrue();
    return key.group(1);
  }
}
