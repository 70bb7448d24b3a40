package io.gleaner;

import com.tngtech.archunit.core.domain.JavaClasses;
import io.gleaner.architecture.ArchitectureRules;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@NullMarked
@Tag("slow")
class CommonArchitectureTest {
  private final JavaClasses classes = ArchitectureRules.mainClassesIn("io.gleaner");

  @Test
  void everyRuleOfTheDesignHolds() {
    ArchitectureRules.checkEverywhere(classes);
  }

  @Test
  void thePureCoreStaysPure() {
    ArchitectureRules.pure(ArchitectureRules.PURE_IN_COMMON).check(classes);
  }

  @Test
  void commonKnowsNeitherTheWorkerNorTheCoordinator() {
    ArchitectureRules.independent("io.gleaner..", "io.gleaner.worker..").check(classes);
    ArchitectureRules.independent("io.gleaner..", "io.gleaner.coordinator..").check(classes);
  }
}
