package io.gleaner.ledger.redis;

import io.gleaner.config.PackagedFile;
import io.gleaner.item.Bytes;
import java.util.HashMap;
import java.util.Map;

/**
 * The ledger's Lua scripts. Each is the concatenation of the listed files, the last of which
 * documents the script's arguments and result.
 */
enum LuaScript {
  OPEN("prelude", "spec", "open"),
  LEAD("prelude", "request", "discards", "lead"),
  LEADING(
      "prelude",
      "discards",
      "items",
      "hosts",
      "placements",
      "backlog",
      "spec",
      "result-heads",
      "leading"),
  REGISTER("prelude", "hosts", "register"),
  SEEK_STRAGGLER("prelude", "request", "discards", "items", "seek-straggler"),
  EXCHANGE(
      "prelude",
      "request",
      "holder",
      "discards",
      "items",
      "hosts",
      "placements",
      "host-outcomes",
      "exchange"),
  COMMIT_CHUNK(
      "prelude",
      "request",
      "holder",
      "discards",
      "items",
      "hosts",
      "placements",
      "host-outcomes",
      "commit-chunk"),
  TAKE_OFFERS("prelude", "request", "hosts", "placements", "take-offers"),
  TAKE_ITEMS(
      "prelude", "request", "discards", "items", "hosts", "placements", "backlog", "take-items"),
  RENEW("prelude", "request", "holder", "discards", "items", "renew"),
  RELEASE("prelude", "request", "holder", "discards", "items", "release"),
  CANCEL("prelude", "request", "discards", "items", "cancel"),
  LEAVE("prelude", "request", "discards", "items", "leave"),
  RECOVER("prelude", "discards", "items", "recover"),
  SUMMARY("prelude", "hosts", "summary"),
  RESULTS("prelude", "result-heads", "results"),
  BODIES("prelude", "bodies"),
  STREAMS("streams"),
  BARRIER("barrier");

  private final String text;

  LuaScript(String... parts) {
    StringBuilder all = new StringBuilder();
    for (String part : parts) {
      all.append(Parts.READ.computeIfAbsent(part, Parts::read));
    }
    text = all.toString();
  }

  byte[] text() {
    // The scripts are ASCII, and encoding them as Latin-1 is a plain copy that does not inspect
    // each character.
    return Bytes.latin1(text).array();
  }

  private static final class Parts {
    static final Map<String, String> READ = new HashMap<>();

    static String read(String part) {
      return PackagedFile.text(LuaScript.class, part + ".lua");
    }
  }
}
