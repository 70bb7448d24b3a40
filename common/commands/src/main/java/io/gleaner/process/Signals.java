package io.gleaner.process;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Installs handlers for signals by name. A shutdown hook cannot distinguish signals, so this uses
 * {@code sun.misc.Signal}, through reflection to avoid a compiler warning.
 */
public final class Signals {
  /** The signals with which batch schedulers announce that a job is about to be killed. */
  private static final List<String> SCHEDULER_WARNINGS = List.of("USR1", "USR2", "XCPU");

  private Signals() {}

  /**
   * Runs {@code handler} on a new thread for each signal of that name, such as "INT". Null restores
   * the system's default action. Returns false if this JVM cannot handle the signal.
   */
  public static boolean handle(String name, @Nullable Runnable handler) {
    return install(name, handler, /* unlessIgnored= */ false);
  }

  private static boolean install(String name, @Nullable Runnable handler, boolean unlessIgnored) {
    try {
      Class<?> type = Class.forName("sun.misc.Signal");
      Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
      Object adapter =
          handler == null
              ? handlerType.getField("SIG_DFL").get(null)
              : Proxy.newProxyInstance(
                  Signals.class.getClassLoader(),
                  new Class<?>[] {handlerType},
                  (proxy, method, arguments) -> {
                    // The JVM calls no method but handle().
                    handler.run();
                    return null;
                  });
      Object signal = type.getConstructor(String.class).newInstance(name);
      Method handle = type.getMethod("handle", type, handlerType);
      Object previous = handle.invoke(null, signal, adapter);
      if (unlessIgnored && handlerType.getField("SIG_IGN").get(null).equals(previous)) {
        handle.invoke(null, signal, previous);
      }
      return true;
    } catch (ReflectiveOperationException | IllegalArgumentException e) {
      return false;
    }
  }

  /**
   * Sends the named signal to this process, which must have a handler for it. Returns false if that
   * is not possible in this JVM.
   */
  public static boolean raise(String name) {
    try {
      Class<?> type = Class.forName("sun.misc.Signal");
      type.getMethod("raise", type)
          .invoke(null, type.getConstructor(String.class).newInstance(name));
      return true;
    } catch (ReflectiveOperationException | IllegalArgumentException e) {
      return false;
    }
  }

  /**
   * Makes SIGUSR1, SIGUSR2 and SIGXCPU, which batch schedulers send before they kill a job, act
   * like SIGTERM. A signal that was set to be ignored when this process started stays ignored.
   */
  public static void stopOnSchedulerWarnings() {
    for (String warning : SCHEDULER_WARNINGS) {
      install(warning, () -> raise("TERM"), /* unlessIgnored= */ true);
    }
  }
}
