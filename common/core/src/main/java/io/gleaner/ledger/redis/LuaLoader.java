package io.gleaner.ledger.redis;

import io.gleaner.jvm.PackagedFile;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Joins a Lua script with the libraries that it includes, because a script in Redis cannot load
 * files. See docs/internals/architecture.md for the form of the files.
 *
 * <p>Lua allows 200 local variables in one function. Each library therefore gets a block of its
 * own, and only its table stays in scope after that block.
 */
final class LuaLoader {
  /** Loads the scripts among this package's resources. */
  static final LuaLoader PACKAGED = new LuaLoader(path -> PackagedFile.text(LuaLoader.class, path));

  private static final String LOCAL = "local ";
  private static final String INCLUDE = " = include('";

  private final UnaryOperator<String> files;
  private final Map<String, Source> libraries = new HashMap<>();

  /** Creates a loader that gets a file's text by applying {@code files} to its relative path. */
  LuaLoader(UnaryOperator<String> files) {
    this.files = files;
  }

  /** Returns the script in a file, preceded by each library that it needs. */
  synchronized String load(String path) {
    Source script = parse(path);
    Map<String, String> parts = new LinkedHashMap<>();
    addIncludes(script, parts, new HashSet<>());
    parts.put(path, script.code());
    return String.join("", parts.values());
  }

  private void addIncludes(Source source, Map<String, String> parts, Set<String> begun) {
    for (String name : source.includes()) {
      if (begun.add(name)) {
        Source library = libraries.computeIfAbsent(name, this::library);
        addIncludes(library, parts, begun);
        parts.put(name, library.code());
      } else if (!parts.containsKey(name)) {
        throw new IllegalStateException("lib/" + name + ".lua is part of a cycle of includes");
      }
    }
  }

  /** Splits a file into the names that it includes and the code after the last include. */
  private Source parse(String path) {
    String text = files.apply(path).replace("\r\n", "\n");
    List<String> includes = new ArrayList<>();
    int at = 0;
    while (text.startsWith("--", at) && text.indexOf('\n', at) >= 0) {
      at = text.indexOf('\n', at) + 1;
    }
    while (text.startsWith(LOCAL, at)) {
      int endOfTable = text.indexOf(' ', at + LOCAL.length());
      if (!text.startsWith(INCLUDE, endOfTable)) {
        break;
      }
      int start = endOfTable + INCLUDE.length();
      String name = text.substring(start, text.indexOf('\'', start));
      String line = LOCAL + tableOf(name) + INCLUDE + name + "')\n";
      if (!text.startsWith(line, at)) {
        throw new IllegalStateException(path + " must write its include as: " + line.strip());
      }
      includes.add(name);
      at += line.length();
    }
    return new Source(includes, text.substring(at).stripLeading());
  }

  private Source library(String name) {
    String path = "lib/" + name + ".lua";
    Source source = parse(path);
    String table = tableOf(name);
    String first = LOCAL + table + " = {}";
    String last = "return " + table + "\n";
    String code = source.code();
    if (!code.startsWith(first) || !code.endsWith(last)) {
      throw new IllegalStateException(
          path + " must begin with \"" + first + "\" and end with \"" + last.strip() + "\"");
    }
    String body = code.substring(first.length(), code.length() - last.length());
    // Redis builds the table anew on every call. Lua reserves one slot for each field of a
    // constructor, which saves it from resizing the table as the members are added.
    int members = count(body, "\nfunction ") + count(body, "\n" + table + ".");
    String declaration = LOCAL + table + " = {" + "_ = nil, ".repeat(members) + "}\n";
    return new Source(source.includes(), declaration + "do" + body + "end\n");
  }

  private static int count(String text, String part) {
    int count = 0;
    for (int at = text.indexOf(part); at >= 0; at = text.indexOf(part, at + 1)) {
      count++;
    }
    return count;
  }

  /** Returns the name of a library's table, such as DeadLetters for dead-letters. */
  private static String tableOf(String name) {
    StringBuilder table = new StringBuilder();
    for (String word : name.split("-", -1)) {
      table.append(Character.toUpperCase(word.charAt(0))).append(word.substring(1));
    }
    return table.toString();
  }

  private record Source(List<String> includes, String code) {}
}
