package io.gleaner.benchmark;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.lang.syntax.ArchRuleDefinition;
import io.gleaner.architecture.ArchitectureRules;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@NullMarked
@Tag("slow")
class BenchmarkArchitectureTest {
  private final JavaClasses classes = ArchitectureRules.mainClasses();

  @Test
  void everyRuleOfTheDesignHolds() {
    ArchitectureRules.checkEverywhere(classes);
  }

  @Test
  void onlyTheCodeInsideWorkersUsesClassesOfTheMeasuredProgram() {
    ArchRuleDefinition.noClasses()
        .that()
        .resideOutsideOfPackage("io.gleaner.benchmark.crowd")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "io.gleaner.api..",
            "io.gleaner.item..",
            "io.gleaner.ledger..",
            "io.gleaner.queue..",
            "io.gleaner.worker..",
            "io.gleaner.coordinator..")
        .because("it is measured as a user starts it")
        .check(classes);
  }
}
