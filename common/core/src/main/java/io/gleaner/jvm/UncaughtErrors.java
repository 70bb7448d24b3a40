package io.gleaner.jvm;

import io.gleaner.failure.ExitCode;
import java.util.function.Consumer;

/**
 * Halts the program when one of its threads dies of an uncaught exception, such as an
 * OutOfMemoryError, because the other threads would otherwise wait for it forever. Threads started
 * by a user's Java handler are exempt, except for errors of the JVM itself.
 */
public final class UncaughtErrors {
  private UncaughtErrors() {}

  /**
   * Installs the default handler for uncaught exceptions. It passes a message for the user to
   * {@code reporter} and then halts the JVM with exit code 1.
   */
  public static void onUncaughtErrors(Consumer<String> reporter) {
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
      if (isHandlerThread(thread) && !(error instanceof VirtualMachineError)) {
        // Print the exception as the JVM would, and continue. The user's handler is responsible
        // for its own threads.
        System.err.print("Exception in thread \"" + thread.getName() + "\" ");
        error.printStackTrace();
        return;
      }
      try {
        reporter.accept(message(thread, error));
        if (!(error instanceof OutOfMemoryError)) {
          error.printStackTrace();
        }
      } finally {
        // No cleanup is needed: the guard process kills running commands, and the leases
        // expire.
        Runtime.getRuntime().halt(ExitCode.ERROR.code());
      }
    });
  }

  /**
   * Passes an error to the current thread's uncaught exception handler. Use this where a library
   * would otherwise catch the error and hide it.
   */
  public static void say(Error error) {
    Thread thread = Thread.currentThread();
    thread.getUncaughtExceptionHandler().uncaughtException(thread, error);
  }

  /**
   * Returns whether a user's Java handler started the thread. Handlers have their own class loader,
   * which their threads inherit as the context class loader.
   */
  private static boolean isHandlerThread(Thread thread) {
    ClassLoader loader = thread.getContextClassLoader();
    return loader != null && !loader.equals(UncaughtErrors.class.getClassLoader());
  }

  private static String message(Thread thread, Throwable error) {
    return error instanceof OutOfMemoryError
        ? "out of memory ("
            + error.getMessage()
            + "). Finished items are kept. Give Java more memory, for example with"
            + " GLEANER_JAVA_OPTS=-Xmx2g, or use smaller items and results."
        : "internal error in thread " + thread.getName() + ": " + error + ". Please report it.";
  }
}
