package io.gleaner.worker.handler.classpath;

import io.gleaner.process.HandlerLogging;
import io.gleaner.worker.handler.WorkHandler;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.Enumeration;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Loads a handler's classes. The worker's own classes take precedence, except that a handler that
 * brings SLF4J and a backend for it gets those, so that its appenders and encoders work.
 *
 * <p>It is never closed, because shutdown hooks load classes until the process ends.
 */
final class HandlerLoader extends URLClassLoader {
  private static final String CONFIGURATION = "logback.xml";
  private static final String SERVICES = "META-INF/services/";

  /** Whether Gleaner has set up this process's logging. Otherwise the user has. */
  private static final boolean CONTROLS_LOGGING = releaseLoggingProvider();

  static {
    registerAsParallelCapable();
  }

  private final boolean hasOwnLogging;

  private HandlerLoader(URL[] urls) {
    super("handlers", urls, WorkHandler.class.getClassLoader());
    hasOwnLogging =
        CONTROLS_LOGGING
            && ModuleLayer.boot().findModule("java.xml").isPresent()
            && has("org/slf4j/LoggerFactory.class")
            && (has(SERVICES + "org.slf4j.spi.SLF4JServiceProvider")
                || has("org/slf4j/impl/StaticLoggerBinder.class"));
  }

  /** Returns a loader whose classes can log and can connect to their databases. */
  static HandlerLoader of(URL[] urls) {
    HandlerLoader loader = new HandlerLoader(urls);
    if (CONTROLS_LOGGING) {
      HandlerLogging.configure(loader.hasOwnLogging ? null : loader.findResource(CONFIGURATION));
    }
    loader.registerJdbcDrivers();
    return loader;
  }

  /** Removes the property that names Gleaner's provider, which a handler's SLF4J would obey. */
  private static boolean releaseLoggingProvider() {
    LoggerFactory.getILoggerFactory();
    return System.getProperties().remove("slf4j.provider", "io.gleaner.process.ProgramLogging");
  }

  /** The JDK looks for drivers only once, so it would miss those of a worker's later Jobs. */
  private void registerJdbcDrivers() {
    if (has(SERVICES + "java.sql.Driver")) {
      try {
        ServiceLoader.load(loadClass("java.sql.Driver"), this).forEach(driver -> {});
      } catch (ClassNotFoundException | ServiceConfigurationError | LinkageError e) {
        // The handler gets a better error if it uses that driver.
      }
    }
  }

  private boolean has(String resource) {
    return super.findResource(resource) != null;
  }

  private boolean isOwnLogging(String name) {
    return hasOwnLogging && Stream.of("org.slf4j.", "ch.qos.logback.").anyMatch(name::startsWith);
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (!isOwnLogging(name)) {
      return super.loadClass(name, resolve);
    }
    synchronized (getClassLoadingLock(name)) {
      Class<?> loaded = findLoadedClass(name);
      return loaded != null ? loaded : findClass(name);
    }
  }

  @Override
  public Enumeration<URL> getResources(String name) throws IOException {
    boolean isOwn = isOwnLogging(name.replace(SERVICES, "").replace('/', '.'));
    return isOwn ? findResources(name) : super.getResources(name);
  }

  @Override
  public @Nullable URL findResource(String name) {
    URL found = super.findResource(name);
    return found == null && hasOwnLogging && name.equals(CONFIGURATION)
        ? HandlerLoader.class.getResource("default-" + CONFIGURATION)
        : found;
  }
}
