package io.gleaner.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.constructors;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import io.gleaner.notation.KubernetesWord;
import io.gleaner.notation.Quantities;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.Timer;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The rules of the design. A rule about a package that does not exist passes. */
public final class ArchitectureRules {
  /** The packages of common that know neither I/O, nor threads, nor the time of the machine. */
  public static final List<String> PURE_IN_COMMON =
      List.of(
          "io.gleaner.item",
          "io.gleaner.ledger",
          // The port and its values; what talks to a broker is in io.gleaner.queue.amqp.
          "io.gleaner.queue",
          "io.gleaner.placeholder",
          "io.gleaner.retry",
          "io.gleaner.report",
          "io.gleaner.shell",
          "io.gleaner.failure");

  /** More methods than this and a port serves more than one role. */
  private static final int MOST_METHODS_OF_A_PORT = 8;

  private static final Pattern DESTRUCTIVE =
      Pattern.compile(
          "java\\.(io|nio\\.file)\\..*\\.(delete\\w*|move|renameTo|REPLACE_EXISTING|DELETE_ON_CLOSE)");

  /** The classes whose processes run long, get input, or must outlive the program. */
  private static final Set<String> OWN_PROCESSES =
      Set.of(
          "ShortProgram",
          "BatchQueue",
          "EmptyDirs",
          "EndNotice",
          "GleanerProcess",
          "MacOs",
          "ProcessRunner",
          "RedisProcess",
          "ShipmentReceiver",
          "SshProcess",
          "StepScheduler",
          "TrialJob",
          "SupervisedWorker",
          "ToolRun",
          "WorkerProgram");

  private static final JavaClasses MAIN_CLASSES =
      new ClassFileImporter().importPath(Path.of("target", "classes"));

  private ArchitectureRules() {}

  /** The classes of the module whose tests run now, without its tests and its dependencies. */
  public static JavaClasses mainClasses() {
    return MAIN_CLASSES;
  }

  /** Checks what holds for every module. */
  public static void checkEverywhere(JavaClasses classes) {
    Stream.of(
            // The harness believes no class of ours, and empties queues by itself.
            driverOnlyIn(
                "com.rabbitmq..",
                "io.gleaner.queue.amqp..",
                "io.gleaner.faults.servers..",
                "io.gleaner.benchmark.servers.."),
            driverOnlyIn(
                "io.lettuce..", "io.gleaner.ledger.redis..", "io.gleaner.benchmark.servers.."),
            noDriverIn("java.util.logging..", "slf4j is the one logger"),
            telling(),
            onlyDiskDeletes(),
            fewFoldersAreOwn(),
            fewClassesStartPrograms(),
            noCycles("io.gleaner.(**)"),
            noConstructorStartsAThread(),
            smallPorts())
        .forEach(rule -> rule.check(classes));
  }

  /**
   * Classes of these packages use only each other, values of the JDK, JSON, pcollections and
   * jspecify.
   */
  public static ArchRule pure(List<String> packages) {
    String[] own = packages.toArray(String[]::new);
    DescribedPredicate<JavaClass> allowed =
        resideInAnyPackage(own)
            .or(
                resideInAnyPackage(
                    "java.lang..",
                    "java.util",
                    "java.util.function",
                    "java.util.regex",
                    "java.util.stream",
                    "java.time..",
                    "java.nio.charset",
                    "java.math",
                    "org.pcollections",
                    "org.jspecify.annotations"))
            // Trees of JSON are values, and so are the records that they are bound to.
            .or(resideInAnyPackage("com.fasterxml.jackson.."))
            // Buffers in memory, and what those who write to them declare; what fills one from
            // outside is not here.
            .or(
                type(ByteBuffer.class)
                    .or(type(CharBuffer.class))
                    .or(type(StringWriter.class))
                    .or(type(ByteArrayOutputStream.class))
                    .or(type(IOException.class))
                    .or(type(UncheckedIOException.class)))
            // Times, rates, sizes and words as people write them.
            .or(type(Quantities.class).or(type(KubernetesWord.class)))
            // What a port's method promises; to make or to run one takes other classes.
            .or(type(CompletionStage.class))
            .and(
                DescribedPredicate.not(
                    type(Thread.class)
                        .or(type(ThreadLocal.class))
                        .or(type(Runtime.class))
                        .or(type(Process.class))
                        .or(type(ProcessBuilder.class))
                        .or(type(Random.class))
                        .or(type(Timer.class))));
    return classes()
        .that()
        .resideInAnyPackage(own)
        .should()
        .onlyDependOnClassesThat(
            allowed.or(arrayOrPrimitive()).as("are values: no I/O, no threads, no drivers"))
        .andShould(new NoHiddenInput())
        .allowEmptyShould(true)
        .because("pure packages are explored by tests, state by state: nothing may be hidden");
  }

  /** Nothing in {@code from} depends on anything in {@code to}. */
  public static ArchRule independent(String from, String to) {
    return noClasses()
        .that()
        .resideInAPackage(from)
        .should()
        .dependOnClassesThat()
        .resideInAPackage(to)
        .allowEmptyShould(true)
        .because("the coordinator launches a program or an image, and common serves both");
  }

  static ArchRule driverOnlyIn(String driver, String... adapters) {
    return noClasses()
        .that(DescribedPredicate.not(resideInAnyPackage(adapters)))
        .should()
        .dependOnClassesThat()
        .resideInAPackage(driver)
        .allowEmptyShould(true)
        .because("adapters translate a driver once, at the edge");
  }

  static ArchRule noDriverIn(String driver, String reason) {
    return noClasses()
        .should()
        .dependOnClassesThat()
        .resideInAPackage(driver)
        .allowEmptyShould(true)
        .because(reason);
  }

  static ArchRule onlyDiskDeletes() {
    return noClasses()
        .that()
        .resideOutsideOfPackages("io.gleaner.disk", "io.gleaner.faults..", "io.gleaner.benchmark..")
        .should()
        .accessTargetWhere(
            DescribedPredicate.describe(
                "the JDK deletes, moves or replaces a file",
                access ->
                    DESTRUCTIVE
                        .matcher(access.getTargetOwner().getName() + "." + access.getName())
                        .matches()))
        .allowEmptyShould(true)
        .because("OwnPath demands a proof that a file is Gleaner's");
  }

  static ArchRule fewClassesStartPrograms() {
    return noClasses()
        .that(
            DescribedPredicate.describe(
                "have no reason to start a process",
                type -> !OWN_PROCESSES.contains(type.getName().replaceAll(".*\\.|\\$.*", ""))))
        .and()
        .resideOutsideOfPackages("io.gleaner.faults..", "io.gleaner.benchmark..")
        .should()
        .callMethod(ProcessBuilder.class, "start")
        .allowEmptyShould(true)
        .because("ShortProgram gives a program a timeout, drains its pipes and stops its children");
  }

  static ArchRule fewFoldersAreOwn() {
    return classes()
        .that()
        .areAssignableTo("io.gleaner.disk.OwnFolder")
        .should()
        .haveNameMatching(".*\\.(Own|State|Attempt|Checkpoint)Folder")
        .allowEmptyShould(true)
        .because("everything in such a folder may be deleted without another proof");
  }

  static ArchRule telling() {
    return noClasses()
        .should()
        .resideInAnyPackage(
            "io.gleaner..util..",
            "io.gleaner..utils..",
            "io.gleaner..impl..",
            "io.gleaner..model..",
            "io.gleaner..manager..",
            "io.gleaner..helper..",
            "io.gleaner..helpers..")
        .allowEmptyShould(true)
        .because("a package is named by what it is about");
  }

  /** The slices that this ArchUnit pattern captures depend on each other in one direction only. */
  public static ArchRule noCycles(String slices) {
    return slices()
        .matching(slices)
        .should()
        .beFreeOfCycles()
        .allowEmptyShould(true)
        .because("a package that needs itself cannot be understood alone");
  }

  static ArchRule noConstructorStartsAThread() {
    return constructors()
        .should(new StartNoThread())
        .allowEmptyShould(true)
        .because("an object is whole before anything runs in it");
  }

  static ArchRule smallPorts() {
    return classes()
        .that()
        .areInterfaces()
        .and()
        .resideInAnyPackage(
            "io.gleaner.ledger",
            // The port and its values; what talks to a broker is in io.gleaner.queue.amqp.
            "io.gleaner.queue",
            "io.gleaner.coordinator.applied.objects",
            "io.gleaner.coordinator.launch",
            "io.gleaner.coordinator.backend")
        .should(new HaveAtMostMethods(MOST_METHODS_OF_A_PORT))
        .allowEmptyShould(true)
        .because("a port that grows is split by role");
  }

  private static DescribedPredicate<JavaClass> arrayOrPrimitive() {
    return DescribedPredicate.describe(
        "arrays of values",
        c -> c.isPrimitive() || (c.isArray() && c.getBaseComponentType().isPrimitive()));
  }

  /** Returns the classes of these packages in all modules on the class path, without the tests. */
  public static JavaClasses mainClassesIn(String... packages) {
    return new ClassFileImporter()
        .withImportOption(new ImportOption.DoNotIncludeTests())
        .withImportOption(location -> !location.contains("-tests.jar"))
        .importPackages(packages);
  }
}
