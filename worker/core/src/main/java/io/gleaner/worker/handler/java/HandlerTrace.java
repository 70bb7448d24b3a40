package io.gleaner.worker.handler.java;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Formats a Java handler's exception as the standard error of its attempt.
 *
 * <p>Reports of a failed item quote the last line of its standard error. The last line of a plain
 * stack trace is a frame of the thread pool, so a line that names the user's code is appended.
 */
final class HandlerTrace {
  private static final int MAX_LENGTH = 4 * 1024;

  /** This class stands between the worker and the handler objects of the Java API. */
  private static final String ADAPTER = "io.gleaner.api.HandlerObjects";

  private HandlerTrace() {}

  /**
   * Returns the stack trace down to the handler, truncated if it is long, followed by a line such
   * as {@code thrown at Shout.handle(Shout.java:8)}. That line is omitted if the exception has no
   * frame of user code.
   */
  static String format(Throwable thrown, Class<?> handlerClass) {
    StringWriter text = new StringWriter();
    Trimmed.of(thrown, new IdentityHashMap<>()).printStackTrace(new PrintWriter(text));
    String trace = text.toString().stripTrailing();
    String lastLine =
        userFrame(List.of(thrown.getStackTrace()), handlerClass)
            .map(frame -> "\nthrown at " + describe(frame))
            .orElse("");
    int room = Math.max(0, MAX_LENGTH - lastLine.length());
    return shortened(trace, room) + lastLine;
  }

  /** Describes a thread's stack in a clause that names the user's code first, as it may be cut. */
  static String inOneLine(List<StackTraceElement> stack, Class<?> handlerClass) {
    return userFrame(stack, handlerClass).map(frame -> "in " + describe(frame) + ", ").orElse("")
        + "with this stack: "
        + calledByWorker(stack)
            .map(frame ->
                frame.getClassName().replaceFirst(".*\\.", "") + "." + frame.getMethodName())
            .collect(Collectors.joining(", "));
  }

  /** Returns a thread's stack as a stack trace shows it, with a newline before each frame. */
  static String inLines(List<StackTraceElement> stack) {
    return calledByWorker(stack)
        .map(frame -> "\n\tat " + describe(frame))
        .collect(Collectors.joining());
  }

  /** Returns the frames down to the user's handler. */
  private static Stream<StackTraceElement> calledByWorker(List<StackTraceElement> stack) {
    return stack.stream().takeWhile(frame -> !isCaller(frame));
  }

  private static boolean isCaller(StackTraceElement frame) {
    return frame.getClassName().equals(JavaHandler.class.getName())
        || frame.getClassName().equals(ADAPTER);
  }

  /** A copy of an exception and its causes that prints like them, but without Gleaner's frames. */
  private static final class Trimmed extends Exception {
    private static final long serialVersionUID = 1;

    private Trimmed(String heading) {
      super(heading);
    }

    /** The {@code copies} made so far end a cycle of causes. */
    static Trimmed of(Throwable thrown, IdentityHashMap<Throwable, Trimmed> copies) {
      Trimmed known = copies.get(thrown);
      if (known != null) {
        return known;
      }
      Trimmed copy = new Trimmed(thrown.toString());
      copies.put(thrown, copy);
      copy.setStackTrace(
          calledByWorker(List.of(thrown.getStackTrace())).toArray(StackTraceElement[]::new));
      Throwable cause = thrown.getCause();
      if (cause != null && !cause.equals(thrown)) {
        copy.initCause(of(cause, copies));
      }
      for (Throwable suppressed : thrown.getSuppressed()) {
        copy.addSuppressed(of(suppressed, copies));
      }
      return copy;
    }

    @Override
    @SuppressWarnings("OverrideThrowableToString") // The original's class must be printed.
    public String toString() {
      return String.valueOf(getMessage());
    }
  }

  /** Cuts a long trace, but keeps the beginning of its root cause, which comes last. */
  private static String shortened(String trace, int room) {
    if (trace.length() <= room) {
      return trace;
    }
    int root = trace.lastIndexOf("\nCaused by: ");
    if (root <= room / 2) {
      return trace.substring(0, room);
    }
    int endOfLine = trace.lastIndexOf('\n', room / 2);
    String kept =
        trace.substring(0, endOfLine > 0 ? endOfLine : room / 2)
            + "\n\t..."
            + trace.substring(root);
    return kept.substring(0, Math.min(kept.length(), room));
  }

  /**
   * Returns the innermost frame in the handler's package or a subpackage, which skips the JDK and
   * libraries. If there is none, as with an inherited {@code handle} method, returns the frame that
   * the worker called.
   */
  private static Optional<StackTraceElement> userFrame(
      List<StackTraceElement> all, Class<?> handlerClass) {
    List<StackTraceElement> called = calledByWorker(all).toList();
    boolean calledByWorker = !called.isEmpty() && called.size() < all.size();
    return called.stream()
        .filter(frame -> isInPackage(frame.getClassName(), handlerClass.getPackageName()))
        .findFirst()
        .or(() -> calledByWorker ? Optional.of(called.getLast()) : Optional.empty());
  }

  private static boolean isInPackage(String className, String packageName) {
    return packageName.isEmpty()
        ? !className.contains(".")
        : className.startsWith(packageName + ".");
  }

  /** Formats a frame without the names of its class loader and module. */
  private static String describe(StackTraceElement frame) {
    return new StackTraceElement(
            frame.getClassName(), frame.getMethodName(), frame.getFileName(), frame.getLineNumber())
        .toString();
  }
}
