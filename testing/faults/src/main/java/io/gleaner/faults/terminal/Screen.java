package io.gleaner.faults.terminal;

import io.gleaner.faults.process.ProcFs;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/** Records a terminal's output with timestamps. This class is thread-safe. */
public final class Screen {
  private final List<Shown> all = new ArrayList<>();

  /** Records the terminal's output until it is closed. */
  void watch(InputStream shown) {
    byte[] buffer = new byte[1 << 16];
    try {
      for (int n = shown.read(buffer); n >= 0; n = shown.read(buffer)) {
        // Decode as Latin-1, because a read may end in the middle of a UTF-8 character.
        String text = new String(buffer, 0, n, StandardCharsets.ISO_8859_1);
        synchronized (this) {
          all.add(new Shown(ProcFs.uptimeMillis(), text));
        }
      }
    } catch (IOException closed) {
      // The terminal is closed, which is the same as the end of its output.
      return;
    }
  }

  /** Returns the output since the given uptime. Only ASCII characters are decoded correctly. */
  public synchronized String since(long millis) {
    StringBuilder text = new StringBuilder();
    all.stream().filter(one -> one.at() >= millis).forEach(one -> text.append(one.text()));
    return text.toString();
  }

  /** Returns when the output since the given uptime first matched the pattern. */
  public synchronized OptionalLong firstSince(long millis, Pattern sought) {
    StringBuilder text = new StringBuilder();
    for (Shown one : all) {
      if (one.at() >= millis) {
        text.append(one.text());
        if (sought.matcher(text).find()) {
          return OptionalLong.of(one.at());
        }
      }
    }
    return OptionalLong.empty();
  }

  /** Returns all output with its timestamps, for someone who investigates a violation. */
  public synchronized String transcript() {
    StringBuilder text = new StringBuilder();
    for (Shown one : all) {
      text.append("%n[%.2f] ".formatted(one.at() / 1000.0)).append(one.text());
    }
    return text.append('\n').toString();
  }

  private record Shown(long at, String text) {}
}
