package io.gleaner.worker.handler.classpath;

import static io.gleaner.failure.GleanerException.refuseIf;

import io.gleaner.failure.ExitCause;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.HostException;
import io.gleaner.worker.handler.WorkHandler;
import io.gleaner.worker.handler.java.JavaHandler;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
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

/**
 * The jars and class directories that contain the user's handlers, with the class loader for them.
 */
public record HandlerClassPath(String text, ClassLoader loader) {

  public static HandlerClassPath open(List<Path> entries) {
    return new HandlerClassPath(textOf(entries), HandlerLoader.of(urlsOf(entries)));
  }

  /** Throws a configuration error if the class path cannot have the handler. It runs no code. */
  public static void check(List<Path> entries, @Nullable String name) {
    String services = "META-INF/services/" + WorkHandler.class.getName();
    try (URLClassLoader files = new URLClassLoader(urlsOf(entries))) {
      refuseIf(
          files.getResource(services) == null
              && (name == null || files.getResource(name.replace('.', '/') + ".class") == null),
          "%s has neither the class of --handler nor the file %s"
              .formatted(textOf(entries), services));
    } catch (IOException e) {
      throw GleanerException.unreachable("cannot close " + textOf(entries), e);
    }
  }

  /** Returns whether a handler could not be created because its own constructor has thrown. */
  public static boolean isFromConstructor(GleanerException error) {
    return error.getCause() instanceof InvocationTargetException
        || error.getCause() instanceof ExceptionInInitializerError
        || (error.getCause() instanceof ServiceConfigurationError listed
            && listed.getCause() != null);
  }

  private static String textOf(List<Path> entries) {
    return entries.stream().map(Path::toString).collect(Collectors.joining(":"));
  }

  private static URL[] urlsOf(List<Path> entries) {
    URL[] urls = new URL[entries.size()];
    for (int i = 0; i < urls.length; i++) {
      Path entry = entries.get(i);
      if (!Files.isReadable(entry)) {
        throw new HostException(
            ExitCause.MISSING_FILE,
            "--handler-classpath contains " + entry + ", which does not exist or cannot be read");
      }
      try {
        urls[i] = entry.toUri().toURL();
      } catch (MalformedURLException e) {
        throw GleanerException.configuration("invalid --handler-classpath entry: " + entry, e);
      }
    }
    return urls;
  }

  /**
   * Returns the handler with this name, or the only handler if {@code name} is null. Throws a
   * configuration error unless exactly one matches.
   */
  public WorkHandler find(@Nullable String name) {
    Class<?> type = name == null ? null : classNamed(name);
    if (type != null && WorkHandler.class.isAssignableFrom(type)) {
      return instantiate(type.asSubclass(WorkHandler.class));
    }
    List<WorkHandler> all = loadAll();
    refuseIf(
        all.isEmpty(),
        "no handler was found in %s; list the handler's class in the file META-INF/services/%s"
            .formatted(text, WorkHandler.class.getName()));
    List<WorkHandler> named =
        all.stream().filter(one -> name == null || one.name().equals(name)).toList();
    if (named.size() == 1) {
      all.remove(named.get(0));
      all.forEach(JavaHandler::closeIfPossible);
      return named.get(0);
    }
    String names = all.stream().map(WorkHandler::name).sorted().collect(Collectors.joining(", "));
    refuseIf(
        name == null,
        "there are several handlers in " + text + "; use --handler to choose one of " + names);
    String found = named.isEmpty() ? "no handler" : "more than one handler";
    throw GleanerException.configuration(
        found + " named " + name + " in " + text + "; the handlers are " + names);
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
    // Construct handlers under the context class loader that they will run with, so that threads
    // started by their constructors inherit it.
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
