package io.gleaner.coordinator;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import io.gleaner.architecture.ArchitectureRules;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Of all modules of the coordinator but the one for clusters, which has its own. */
@NullMarked
@Tag("slow")
class CliArchitectureTest {
  private static final List<String> PURE =
      Stream.concat(
              ArchitectureRules.PURE_IN_COMMON.stream(),
              Stream.of(
                  "io.gleaner.coordinator.backend.sharing",
                  "io.gleaner.coordinator.controller.job",
                  "io.gleaner.coordinator.controller.job.spec",
                  "io.gleaner.coordinator.controller.cronjob",
                  "io.gleaner.coordinator.plan",
                  "io.gleaner.coordinator.applied.objects",
                  "io.gleaner.coordinator.watch.statistics"))
          .toList();

  private static final JavaClasses CLASSES =
      ArchitectureRules.mainClassesIn("io.gleaner.coordinator");

  @Test
  void everyRuleOfTheDesignHolds() {
    ArchitectureRules.checkEverywhere(CLASSES);
  }

  @Test
  void theTopFoldersDependOneWay() {
    ArchitectureRules.noCycles("io.gleaner.coordinator.(*)..").check(CLASSES);
  }

  @Test
  void thePureCoreStaysPure() {
    ArchitectureRules.pure(PURE).check(CLASSES);
  }

  @Test
  void onlyThoseWhoHostOrStartAWorkerKnowIt() {
    JavaClasses others =
        CLASSES.that(
            DescribedPredicate.not(
                JavaClass.Predicates.resideInAnyPackage(
                    "io.gleaner.coordinator.cli.backend.local",
                    "io.gleaner.coordinator.inprocess",
                    "io.gleaner.coordinator.replica",
                    "io.gleaner.coordinator.runner",
                    "io.gleaner.coordinator.spi")));
    ArchitectureRules.independent("io.gleaner.coordinator..", "io.gleaner.worker..").check(others);
  }

  @Test
  void aRunKnowsNoParticularBackend() {
    for (String run : List.of("cli.run", "lifecycle", "control")) {
      for (String backend :
          List.of("backend.kubernetes", "backend.local", "backend.slurm..", "backend.ssh")) {
        ArchitectureRules.independent(
                "io.gleaner.coordinator." + run, "io.gleaner.coordinator." + backend)
            .check(CLASSES);
      }
    }
  }
}
