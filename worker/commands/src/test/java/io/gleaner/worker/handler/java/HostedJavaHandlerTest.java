package io.gleaner.worker.handler.java;

import io.gleaner.worker.handler.classpath.HandlerClassPath;
import io.gleaner.worker.handler.output.ExecSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Repeats the tests of a loaded handler for an object that the caller has created. */
class HostedJavaHandlerTest extends JavaHandlerTest {
  @Override
  JavaHandler open(
      Path classes, @Nullable String name, ExecSettings settings, Consumer<String> unstoppable) {
    HandlerClassPath classPath = HandlerClassPath.open(List.of(classes));
    return JavaHandler.hosting(
        classPath.find(name),
        classPath.loader(),
        settings,
        report -> unstoppable.accept(report.lines().findFirst().orElseThrow()));
  }
}
