package io.gleaner.ledger.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Tests which kind of barrier is chosen for a server, and which servers support none. */
class DurabilityTest {
  private static final DurabilityPolicy DEFAULT = DurabilityPolicy.DEFAULT;
  private static final DurabilityPolicy NOTHING = DurabilityPolicy.parse("none");

  private static ServerFacts aof(String version, String fsync) {
    return new ServerFacts("id", version, true, fsync, false, 0, "noeviction", 0, false);
  }

  private static ServerFacts evicting(long maxMemory, String policy) {
    return new ServerFacts("id", "7.0.15", true, "always", false, maxMemory, policy, 0, false);
  }

  private static void refused(ServerFacts facts, DurabilityPolicy policy, String why) {
    GleanerException thrown =
        catchThrowableOfType(GleanerException.class, () -> Durability.of(facts, policy));
    assertThat(thrown).as("%s", facts).isNotNull().hasMessageContaining(why);
    assertThat(thrown.kind()).isEqualTo(ErrorKind.CONFIGURATION);
  }

  @Test
  void below72AServerThatSyncsBeforeItAnswersNeedsNoMore() {
    assertThat(Durability.of(aof("6.2.0", "always"), DEFAULT)).isEqualTo(Durability.ANSWER);
    assertThat(Durability.of(aof("7.1.9", "always"), DEFAULT)).isEqualTo(Durability.ANSWER);
  }

  @Test
  void below72ASyncOnceASecondIsWatchedForTwoIntervals() {
    assertThat(Durability.of(aof("7.0.15", "everysec"), DEFAULT))
        .isEqualTo(Durability.TWO_INTERVALS);
  }

  @Test
  void from72OnWaitaofIsUsedApartFromTheCallsWhereItTakesTime() {
    assertThat(Durability.of(aof("7.2.0", "always"), DEFAULT)).isEqualTo(Durability.WAITAOF);
    assertThat(Durability.of(aof("8.0.2", "everysec"), DEFAULT))
        .isEqualTo(Durability.WAITAOF_SEPARATE_CONNECTION);
    assertThat(Durability.of(aof("10.0", ""), DEFAULT))
        .isEqualTo(Durability.WAITAOF_SEPARATE_CONNECTION);
  }

  @Test
  void anUnknownSyncIsRefusedBelow72() {
    refused(aof("7.0.15", ""), DEFAULT, "CONFIG GET");
  }

  @Test
  void aSyncThatIsLeftToTheSystemIsRefused() {
    refused(aof("7.0.15", "no"), DEFAULT, "appendfsync is no");
    refused(aof("8.0.2", "no"), DEFAULT, "appendfsync is no");
    assertThat(Durability.of(aof("8.0.2", "no"), NOTHING)).isEqualTo(Durability.VOLATILE);
  }

  @Test
  void aSyncThatPausesIsRefusedBelow72() {
    ServerFacts pausing =
        new ServerFacts("id", "7.0.15", true, "always", true, 0, "noeviction", 0, false);
    refused(pausing, DEFAULT, "no-appendfsync-on-rewrite");
  }

  @Test
  void withoutAnAppendOnlyFileSomebodyMustSayWhatMakesAWriteDurable() {
    ServerFacts none = new ServerFacts("id", "8.0.2", false, "", false, 0, "noeviction", 2, false);
    refused(none, DEFAULT, "append-only");
    refused(none, DEFAULT, "?durability=");
    assertThat(Durability.of(none, NOTHING)).isEqualTo(Durability.VOLATILE);
    for (String said : List.of("appendonly", "replicas:2")) {
      assertThat(Durability.of(none, DurabilityPolicy.parse(said)))
          .as(said)
          .isEqualTo(Durability.ANSWER);
    }
  }

  @Test
  void theAdviceFollowsTheReplicasThatAreOnline() {
    assertThat(advice(false, 0)).containsExactly("none");
    assertThat(advice(false, 2)).containsExactly("replicas:1");
    assertThat(advice(true, 0)).containsExactly("appendonly", "none");
    assertThat(advice(true, 1)).containsExactly("appendonly", "replicas:1");
  }

  /** Returns the values of durability that are offered for a server that hides its settings. */
  private static List<String> advice(boolean appendOnly, int replicas) {
    ServerFacts facts =
        new ServerFacts("id", "7.0.15", appendOnly, "", false, 0, "noeviction", replicas, false);
    return Pattern.compile("durability=(\\S+)")
        .matcher(Durability.problems(facts, DEFAULT).toString())
        .results()
        .map(found -> found.group(1))
        .toList();
  }

  @Test
  void whoSaysAppendonlyIsBelievedOnlyWhereTheServerShowsNothing() {
    DurabilityPolicy said = DurabilityPolicy.parse("appendonly");
    assertThat(Durability.of(aof("7.0.15", ""), said)).isEqualTo(Durability.ANSWER);
    assertThat(Durability.of(aof("8.0.2", "everysec"), said))
        .isEqualTo(Durability.WAITAOF_SEPARATE_CONNECTION);
    refused(aof("8.0.2", "no"), said, "appendfsync is no");
  }

  @Test
  void aReplicaIsWaitedForWhereThereIsOneAndSoManyAsWereAskedForWhereverTheyAre() {
    assertThat(DEFAULT.wanted(0)).isZero();
    assertThat(DEFAULT.wanted(3)).isEqualTo(1);
    assertThat(DurabilityPolicy.parse("replicas:2").wanted(0)).isEqualTo(2);
    assertThat(DurabilityPolicy.parse("appendonly").wanted(3)).isZero();
    assertThat(NOTHING.wanted(3)).isZero();
  }

  @Test
  void aServerThatMayEvictTheLedgerIsRefused() {
    refused(evicting(1 << 20, "allkeys-lru"), NOTHING, "allkeys-lru");
    assertThat(Durability.of(evicting(0, "allkeys-lru"), DEFAULT)).isEqualTo(Durability.ANSWER);
    assertThat(Durability.of(evicting(1 << 20, "volatile-lru"), DEFAULT))
        .isEqualTo(Durability.ANSWER);
  }

  @Test
  void aServerThatIsTooOldIsRefused() {
    refused(aof("6.0.16", "always"), NOTHING, "6.2");
    refused(aof("unknown", "always"), NOTHING, "6.2");
    assertThat(Durability.of(aof("7.2.4-rc1", "always"), DEFAULT)).isEqualTo(Durability.WAITAOF);
  }

  @Test
  void aServerThatLoadsItsDataIsAskedAgainWhateverItSaysOfItsFile() {
    Map<String, String> loading =
        Map.of("redis_version", "8.0.2", "aof_enabled", "0", "loading", "1");
    GleanerException thrown =
        catchThrowableOfType(
            GleanerException.class, () -> ServerFacts.of(loading, Map.of("appendfsync", "always")));
    assertThat(thrown).isNotNull().hasMessageContaining("still loading");
    assertThat(thrown.kind()).isEqualTo(ErrorKind.TRANSIENT);
  }

  @Test
  void aReplicaIsNoPlaceForALedger() {
    Map<String, String> replica = Map.of("run_id", "id", "role", "slave", "aof_enabled", "1");
    GleanerException thrown =
        catchThrowableOfType(GleanerException.class, () -> ServerFacts.of(replica, Map.of()));
    assertThat(thrown).isNotNull().hasMessageContaining("give the address of its primary");
    assertThat(thrown.kind()).isEqualTo(ErrorKind.TRANSIENT);
  }

  @Test
  void theFactsComeFromInfoAndFromTheConfigurationWhereItMayBeRead() {
    Map<String, String> info =
        Map.of(
            "run_id", "id",
            "redis_version", "7.0.15",
            "aof_enabled", "1",
            "maxmemory", "77",
            "maxmemory_policy", "allkeys-lfu",
            "slave0", "ip=10.0.0.2,port=6379,state=online,offset=1,lag=0",
            "slave1", "ip=10.0.0.3,port=6379,state=wait_bgsave,offset=0,lag=0");
    Map<String, String> config =
        Map.of("appendfsync", "everysec", "no-appendfsync-on-rewrite", "yes");
    assertThat(ServerFacts.of(info, config))
        .isEqualTo(
            new ServerFacts("id", "7.0.15", true, "everysec", true, 77, "allkeys-lfu", 1, false));
    assertThat(ServerFacts.of(info, Map.of()).fsync()).isEmpty();
  }
}
