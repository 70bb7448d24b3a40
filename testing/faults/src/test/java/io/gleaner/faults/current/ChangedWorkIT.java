package io.gleaner.faults.current;

import io.gleaner.faults.current.Declaration.Effect;
import io.gleaner.faults.current.Declaration.Trial;
import java.util.stream.Stream;

/** Runs the first trial of each effect, as a sample for the default stages. */
class ChangedWorkIT extends ChangedWorkE2E {
  @Override
  Stream<Trial> trials() {
    return Stream.of(Effect.values())
        .flatMap(effect -> super.trials().filter(trial -> trial.effect() == effect).limit(1));
  }
}
