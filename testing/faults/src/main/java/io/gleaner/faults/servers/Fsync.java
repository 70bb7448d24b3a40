package io.gleaner.faults.servers;

import java.util.List;
import java.util.Locale;

/** When Redis syncs its append-only file to disk. */
public enum Fsync {
  /** Redis syncs before each reply. */
  ALWAYS,
  /** Redis syncs once a second. */
  EVERYSEC;

  /** Returns the options for redis-server, apart from its address and folder. */
  List<String> options(String secret) {
    return List.of(
        "--requirepass", secret,
        "--appendonly", "yes",
        "--appendfsync", name().toLowerCase(Locale.ROOT),
        "--maxmemory-policy", "noeviction",
        "--save", "");
  }
}
