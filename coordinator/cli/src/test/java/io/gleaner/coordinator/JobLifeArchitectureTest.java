package io.gleaner.coordinator;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.targetOwner;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import io.gleaner.architecture.ArchitectureRules;
import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.cli.manage.JobList;
import io.gleaner.coordinator.items.fill.Filler;
import io.gleaner.coordinator.job.files.FolderLead;
import io.gleaner.coordinator.job.files.LastSeen;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.coordinator.lifecycle.JobHome;
import io.gleaner.coordinator.lifecycle.JobRun;
import io.gleaner.coordinator.lifecycle.PollingLoop;
import io.gleaner.coordinator.lifecycle.notify.EndNotice;
import io.gleaner.coordinator.results.collect.Collector;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Only {@link JobRun} opens, starts and ends a Job. Its three callers take no step themselves. */
@NullMarked
@Tag("slow")
class JobLifeArchitectureTest {
  private static final JavaClasses CLASSES =
      ArchitectureRules.mainClassesIn("io.gleaner.coordinator", "io.gleaner.api");

  /** The command line, the Java API and the manifest service, but not the homes of their Jobs. */
  private static final DescribedPredicate<JavaClass> CALLERS =
      resideInAnyPackage(
              "io.gleaner.coordinator.cli..",
              "io.gleaner.api",
              "io.gleaner.coordinator.runner",
              "io.gleaner.coordinator.applied..")
          .and(not(assignableTo(JobHome.class)));

  @Test
  void noCallerOpensLeadsOrDeletesAJob() {
    forbid(CALLERS, use(JobSession.class, "open|openAs|attach|lead|delete"));
    forbid(CALLERS, use(FolderLead.class, "take"));
    forbid(CALLERS, use(QueueAccess.class, "createFor"));
    // The list of Jobs adds the note to folders of releases that did not write one.
    forbid(CALLERS.and(not(type(JobList.class))), use(LastSeen.class, "write|remove"));
  }

  @Test
  void noCallerFillsPollsCollectsOrNotifiesByItself() {
    forbid(CALLERS, use(Filler.class, "<init>"));
    forbid(CALLERS, use(PollingLoop.class, "<init>"));
    forbid(CALLERS, use(Collector.class, ".*"));
    forbid(CALLERS, use(EndNotice.class, "<init>"));
  }

  @Test
  void onlyTheRunUsesAHomeOrStartsABackend() {
    DescribedPredicate<JavaClass> others = not(resideInAnyPackage(JobRun.class.getPackageName()));
    forbid(others, use(JobHome.class, "connect|forget"));
    // A backend may hand over to another one.
    forbid(
        others.and(not(assignableTo(WorkerBackend.class))),
        use(WorkerBackend.class, "prepare|start"));
  }

  /** Matches the calls of these methods, and the references to them. */
  private static DescribedPredicate<JavaAccess<?>> use(Class<?> type, String methods) {
    return targetOwner(assignableTo(type)).and(nameMatching(methods));
  }

  private static void forbid(
      DescribedPredicate<JavaClass> classes, DescribedPredicate<JavaAccess<?>> access) {
    noClasses()
        .that(classes)
        .should()
        .accessTargetWhere(access)
        .because("JobRun runs a Job, and JobAttachment reaches it from outside its run")
        .check(CLASSES);
  }
}
