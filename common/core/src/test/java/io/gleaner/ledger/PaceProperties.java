package io.gleaner.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.ledger.LedgerReply.Exchanged;
import io.gleaner.notation.Quantities;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks the model's rate limit over a simulated minute in which workers are late, die and are
 * replaced.
 */
class PaceProperties {
  private static final long SECOND = 1_000_000;
  private static final long MINUTE = 60 * SECOND;
  private static final long COMMAND_MICROS = 5_000;
  private static final int SEEDS = 20;

  private final LedgerRules rules = LedgerRules.whole();
  private LedgerState state = LedgerState.NOTHING;
  private long now;
  private long claims;

  @ParameterizedTest
  @CsvSource({
    "5/s,300,1,0",
    "5/s,300,4,0",
    "5/s,300,8,0",
    "5/s,300,16,0",
    "5/s,300,16,3",
    "5/s,300,200,0",
    "100/s,6000,4,2",
    "1/s,60,1,0",
    "1/s,60,50,10",
    "20/m,20,16,1"
  })
  void noSecondHasMoreThanOneStartBeyondTheRateAndNearlyNoneIsMissed(
      String rate, int inAMinute, int workers, int deaths) {
    long step = Quantities.stepMicros(rate);
    for (int seed = 1; seed <= SEEDS; seed++) {
      String which = "seed " + seed;
      List<Long> starts = starts(new Random(seed), step, workers, deaths);
      assertThat(mostInASecond(starts)).as(which).isLessThanOrEqualTo(inAMinute / 60 + 1);
      assertThat(starts.size()).as(which).isGreaterThanOrEqualTo(inAMinute * 95 / 100);
      assertThat(claims).as(which).isLessThan(2L * inAMinute + 61L * workers);
    }
  }

  /** Simulates one minute, and returns the start times of the attempts in microseconds. */
  private List<Long> starts(Random random, long step, int workers, int deaths) {
    state = LedgerState.NOTHING;
    now = 1_700_000_000 * SECOND;
    claims = 0;
    ask(new LedgerRequest.Open("uid", Specs.paced(Specs.of("p"), step)));
    long from = now;
    long[] turns = new long[workers];
    // The workers start either together, or one after another as on a small machine.
    long spread = random.nextInt(3) == 0 ? 10_000 : 15 * SECOND;
    for (int w = 0; w < workers; w++) {
      turns[w] = from + (w == 0 ? 0 : random.nextLong(spread));
    }
    List<Long> starts = new ArrayList<>();
    Deque<Long> dying = new ArrayDeque<>();
    for (int i = 0; i < deaths; i++) {
      dying.add(from + (i + 1) * MINUTE / (deaths + 1));
    }
    long index = 0;
    while (true) {
      int next = 0;
      for (int w = 0; w < workers; w++) {
        next = turns[w] < turns[next] ? w : next;
      }
      now = Math.max(now, turns[next]);
      if (now >= from + MINUTE) {
        return starts;
      }
      if (!dying.isEmpty() && now >= dying.peek()) {
        // The worker dies before its turn, and another starts in its place.
        dying.remove();
        turns[next] = now + SECOND;
        continue;
      }
      claims++;
      Claim claim = new Claim(index++, 0, null, false);
      LedgerReply reply = ask(new LedgerRequest.Exchange("w" + next, List.of(), List.of(claim)));
      ClaimOutcome outcome = ((Exchanged) reply).claims().get(0);
      long wait = COMMAND_MICROS;
      if (outcome instanceof ClaimOutcome.TooSoon tooSoon) {
        wait = tooSoon.waitMillis() * 1_000;
      } else {
        starts.add(now);
      }
      // A timer is seldom exact, and now and then the machine is busy.
      int late = random.nextInt(50) == 0 ? 30_000 : 2_000;
      turns[next] = now + wait + 1 + random.nextInt(late);
    }
  }

  private LedgerReply ask(LedgerRequest request) {
    LedgerRules.Applied applied =
        rules.apply(state, state.uid, request, new RedisInstance("run", now));
    state = applied.state();
    return applied.reply();
  }

  private static int mostInASecond(List<Long> starts) {
    int most = 0;
    int from = 0;
    for (int to = 0; to < starts.size(); to++) {
      while (starts.get(to) - starts.get(from) >= SECOND) {
        from++;
      }
      most = Math.max(most, to - from + 1);
    }
    return most;
  }
}
