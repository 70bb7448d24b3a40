package io.gleaner.worker.handler.java;

import static io.gleaner.failure.GleanerException.refuseIf;

import io.gleaner.failure.GleanerException;
import io.gleaner.worker.handler.WorkHandler;
import java.io.IOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Jars and folders of classes that hold users' handlers; its classes stay loaded until closed. */
record HandlerClassPath(String text, URLClassLoader loader) implements AutoCloseable {
  /** Opens a class path; classes of the worker itself come first. */
  static HandlerClassPath open(List<Path> entries) {
    String text = entries.stream().map(Path::toString).collect(Collectors.joining(":"));
    URL[] urls = new URL[entries.size()];
    for (int i = 0; i < urls.length; i++) {
      Path entry = entries.get(i);
      refuseIf(
          !Files.isReadable(entry),
          "the handler class path has " + entry + ", which does not exist or cannot be read");
      try {
        urls[i] = entry.toUri().toURL();
      } catch (MalformedURLException e) {
        throw GleanerException.configuration("not a place for classes: " + entry, e);
      }
    }
    ClassLoader parent = WorkHandler.class.getClassLoader();
    return new HandlerClassPath(text, new URLClassLoader("handlers", urls, parent));
  }

  /** The handler of that name, or the only one there is; else a configuration error. */
  WorkHandler find(@Nullable String name) {
    Class<?> type = name == null ? null : classNamed(name);
    if (type != null && WorkHandler.class.isAssignableFrom(type)) {
      return instantiate(type.asSubclass(WorkHandler.class));
    }
    List<WorkHandler> all = loadAll();
    refuseIf(
        all.isEmpty(),
        "no handler was found in %s; a jar or folder with one names its class in META-INF/services/%s"
            .formatted(text, WorkHandler.class.getName()));
    List<WorkHandler> named =
        all.stream().filter(one -> name == null || one.name().equals(name)).toList();
    if (named.size() == 1) {
      return named.get(0);
    }
    String names = all.stream().map(WorkHandler::name).sorted().collect(Collectors.joining(", "));
    refuseIf(name == null, "there are several handlers in " + text + "; name one of " + names);
    String found = named.isEmpty() ? "no handler" : "more than one handler";
    throw GleanerException.configuration(
        found + " of the name " + name + " in " + text + "; there are " + names);
  }

  @Override
  public void close() {
    try {
      loader.close();
    } catch (IOException e) {
      throw GleanerException.unreachable("cannot close " + text, e);
    }
  }

  private @Nullable Class<?> classNamed(String name) {
    try {
      return Class.forName(name, /* initialize= */ false, loader);
    } catch (ClassNotFoundException | LinkageError e) {
      // It may be the name of a registered handler.
      return null;
    }
  }

  /** Creates a handler that was named by its class, and so need not be registered as a service. */
  private WorkHandler instantiate(Class<? extends WorkHandler> type) {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(loader);
    try {
      return type.getConstructor().newInstance();
    } catch (ReflectiveOperationException | LinkageError e) {
      Throwable reason = e.getCause() == null ? e : e.getCause();
      throw GleanerException.configuration(
          "the handler %s cannot be created: %s.".formatted(type.getName(), reason), e);
    } finally {
      thread.setContextClassLoader(before);
    }
  }

  private List<WorkHandler> loadAll() {
    List<WorkHandler> all = new ArrayList<>();
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    // As it will be when they run: also for the threads that they start here.
    thread.setContextClassLoader(loader);
    try {
      ServiceLoader.load(WorkHandler.class, loader).forEach(all::add);
      return all;
    } catch (ServiceConfigurationError | LinkageError e) {
      Throwable reason = e.getCause() == null ? e : e.getCause();
      throw GleanerException.configuration(
          "a handler in " + text + " cannot be loaded: " + e.getMessage() + " (" + reason + ")", e);
    } finally {
      thread.setContextClassLoader(before);
    }
  }
}
