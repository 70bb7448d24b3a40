package io.gleaner.simulation.combination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.gleaner.failure.GleanerException;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.Setting;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the draws leave out no pair of features and no setting. */
class DrawTest {

  private static final List<Draw> DRAWS = Draw.coveringAllPairs();

  /** The settings that no draw has, by the reason why. */
  private static final Map<String, List<String>> EXCUSED =
      Map.of(
          "It only shapes the command line, input or environment of one attempt.",
          List.of(
              "--shell",
              "--quote",
              "-I",
              "--workdir",
              "--item-use",
              "--known-key",
              "--key-column",
              "--stdin",
              "--array-index",
              "--needs-array-index",
              "--env"),
          "It only decides how one attempt is stopped, or whether it has failed.",
          List.of("--warn-signal", "--linger", "--grace", "--max-result"),
          "The soak observes each attempt through its own process, which such a handler lacks.",
          List.of("--handler-classpath", "--handler", "--python"),
          "It is another way to state a size, a weight or a number of slots, which are drawn.",
          List.of("--item-default", "--largest-first", "--as-many-as-fit"),
          "It needs hosts with their own working folders, and threads share one.",
          List.of("--send", "--send-input", "--send-output", "--scratch-folder", "--run-folder"),
          "It has done its work before a worker takes its first item.",
          List.of("--software", "--container-file", "--editable-path"),
          "Only the backends for Slurm and Kubernetes set it.",
          List.of("--item-duration", "--least-size"),
          "It belongs to a run that ends early, which has no serial run to compare with.",
          List.of("--drain", "--max-failed-items", "--active-deadline"),
          "It is for a Job whose results nobody collects, and the soak checks the results.",
          List.of("--max-waiting-results", "--discard-results"),
          "The generated histories of RefreshHistoriesTest draw it.",
          List.of("--when-newer"));

  @Test
  void everySettingIsEitherDrawnOrExcused() {
    Set<String> drawn =
        Stream.concat(DRAWS.stream(), Draw.coveringContainers().stream())
            .map(DrawTest::options)
            .flatMap(it -> Stream.concat(it.ofRun().stream(), it.ofWorker(Host.LARGE, 1).stream()))
            .map(option -> option.split("=", 2)[0])
            .collect(Collectors.toSet());

    assertThat(Stream.concat(drawn.stream(), EXCUSED.values().stream().flatMap(List::stream)))
        .as("Give a new setting a place in DrawnOptions, or a reason in EXCUSED")
        .containsExactlyInAnyOrderElementsOf(
            JobSettings.all().stream().map(Setting::flag).toList());
  }

  @Test
  void everyPairEitherMeetsInADrawOrIsRefused() {
    for (Set<Feature> pair : Feature.pairs()) {
      boolean refused = Feature.REFUSED.contains(pair);
      GleanerException refusal =
          catchThrowableOfType(GleanerException.class, () -> options(new Draw(0, pair)).job(1));

      assertThat(refusal != null).as("%s is refused: %s", pair, refusal).isEqualTo(refused);
      assertThat(DRAWS.stream().anyMatch(draw -> draw.covers(pair)))
          .as("%s meets", pair)
          .isEqualTo(!refused);
    }
  }

  @Test
  void aRateMeetsWorkersThatShareAMachine() {
    assertThat(DRAWS).anyMatch(draw -> draw.has(Feature.RATE) && draw.hasTwoWorkers(Host.LARGE));
  }

  private static DrawnOptions options(Draw draw) {
    return new DrawnOptions(draw, Path.of("/soak"));
  }
}
