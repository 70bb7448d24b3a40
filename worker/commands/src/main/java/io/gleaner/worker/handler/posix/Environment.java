package io.gleaner.worker.handler.posix;

import com.sun.jna.NativeLibrary;
import com.sun.jna.Platform;
import com.sun.jna.Pointer;
import io.gleaner.item.Bytes;
import io.gleaner.process.CallerEnvironment;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * A process environment as raw {@code NAME=value} bytes. {@link System#getenv} is not enough,
 * because it loses bytes that are invalid in the current encoding.
 */
public record Environment(List<Bytes> entries) {
  private static final Map<String, String> EXPORTED = new ConcurrentHashMap<>();

  static {
    NativeLibraryFolder.choose();
  }

  /** Copies the list of entries. */
  public Environment {
    entries = List.copyOf(entries);
  }

  /**
   * Adds variables to the environment {@linkplain #ofThisProcess of this process}. This takes the
   * place of setenv(3), which is not safe in a process with threads.
   */
  public static void export(Map<String, String> variables) {
    variables.forEach((name, value) -> EXPORTED.put(name, Bytes.utf8(value).latin1()));
  }

  /** Returns the environment with which the user started this process, and what was exported. */
  public static Environment ofThisProcess() {
    NativeLibrary process = NativeLibrary.getProcess();
    Pointer variable =
        Platform.isMac()
            ? process.getFunction("_NSGetEnviron").invokePointer(new Object[0])
            : process.getGlobalVariableAddress("environ");
    Pointer array = variable.getPointer(0);
    Pointer[] entries = array == null ? new Pointer[0] : array.getPointerArray(0);
    // Decode as ISO-8859-1, which maps each byte to one character and so loses nothing.
    Map<String, String> variables = new LinkedHashMap<>();
    for (Pointer entry : entries) {
      String[] parts = entry.getString(0, "ISO-8859-1").split("=", 2);
      if (parts.length == 2) {
        variables.putIfAbsent(parts[0], parts[1]);
      }
    }
    CallerEnvironment.restore(variables);
    variables.putAll(EXPORTED);
    List<Bytes> restored = new ArrayList<>();
    variables.forEach((name, value) -> restored.add(Bytes.latin1(name + "=" + value)));
    return new Environment(restored);
  }

  /** Returns the variables as text. */
  public Map<String, String> toMap() {
    Map<String, String> variables = new LinkedHashMap<>();
    entries.stream()
        .map(entry -> entry.text().split("=", 2))
        .forEach(parts -> variables.putIfAbsent(parts[0], parts[1]));
    return variables;
  }

  /** Returns the value of the first variable with this name, decoded as ISO-8859-1. */
  Optional<String> value(String name) {
    return entries.stream()
        .filter(entry -> nameOf(entry).equals(name))
        .map(entry -> entry.latin1().substring(name.length()).replaceFirst("^=", ""))
        .findFirst();
  }

  /** Returns an environment with only the variables whose names match the predicate. */
  public Environment filter(Predicate<String> names) {
    return new Environment(entries.stream().filter(entry -> names.test(nameOf(entry))).toList());
  }

  private static String nameOf(Bytes entry) {
    return entry.latin1().split("=", 2)[0];
  }
}
