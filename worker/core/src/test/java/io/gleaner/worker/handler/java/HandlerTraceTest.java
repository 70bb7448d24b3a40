package io.gleaner.worker.handler.java;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HandlerTraceTest {
  /** Plays the user's handler class, which is therefore in the package org.junit.jupiter.api. */
  private static final Class<?> HANDLER = Test.class;

  private static final String WORKER = JavaHandler.class.getName();

  @Test
  void theInnermostFrameOfTheHandlersPackageComesLast() {
    Throwable thrown =
        thrownIn(
            "com.library.Parser", "org.junit.jupiter.api.sub.Helper", HANDLER.getName(), WORKER);

    assertThat(HandlerTrace.format(thrown, HANDLER))
        .contains("at com.library.Parser.run(")
        .endsWith("\nthrown at org.junit.jupiter.api.sub.Helper.run(File.java:7)");
  }

  @Test
  void aTraceAndItsCausesEndAtTheHandler() {
    Throwable thrown = thrownIn("com.example.Export", WORKER, "java.lang.Thread");
    thrown.initCause(
        thrownIn("com.library.Parser", "com.example.Export", WORKER).initCause(thrown));

    assertThat(HandlerTrace.format(thrown, HANDLER))
        .isEqualTo(
            """
            java.lang.Exception: failed
            \tat com.example.Export.run(File.java:7)
            Caused by: java.lang.Exception: failed
            \tat com.library.Parser.run(File.java:7)
            \t... 1 more
            Caused by: [CIRCULAR REFERENCE: java.lang.Exception: failed]
            thrown at com.example.Export.run(File.java:7)\
            """);
  }

  @Test
  void aLongTraceKeepsItsRootCause() {
    String[] frames = Collections.nCopies(300, "org.framework.Proxy").toArray(String[]::new);
    Throwable middle = thrownIn(frames).initCause(new IllegalStateException("no such table"));

    assertThat(HandlerTrace.format(thrownIn(frames).initCause(middle), HANDLER))
        .startsWith("java.lang.Exception: failed")
        .contains("\nCaused by: java.lang.IllegalStateException: no such table")
        .hasSizeLessThanOrEqualTo(4096);
  }

  @Test
  void aHandleMethodInheritedFromAnotherPackageIsNamed() {
    Throwable thrown =
        thrownIn("com.library.Parser", "com.example.Base", WORKER, "java.lang.Thread");

    assertThat(HandlerTrace.format(thrown, HANDLER))
        .endsWith("\nthrown at com.example.Base.run(File.java:7)");
  }

  @Test
  void noFrameIsNamedIfTheExceptionHasNoneOfTheUsers() {
    assertThat(HandlerTrace.format(thrownIn(), HANDLER)).isEqualTo("java.lang.Exception: failed");
    assertThat(HandlerTrace.format(thrownIn("com.library.Pool", "java.lang.Thread"), HANDLER))
        .doesNotContain("thrown at");
  }

  private static Throwable thrownIn(String... classNames) {
    Exception thrown = new Exception("failed");
    thrown.setStackTrace(
        Stream.of(classNames)
            .map(name -> new StackTraceElement(name, "run", "File.java", 7))
            .toArray(StackTraceElement[]::new));
    return thrown;
  }
}
