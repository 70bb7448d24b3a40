package io.gleaner.ledger.redis;

import io.gleaner.item.Bytes;
import java.util.Locale;

/**
 * The ledger's Lua scripts. Each is in the file of the same name, which documents its keys,
 * arguments and result.
 */
enum LuaScript {
  OPEN,
  LEAD,
  LEADING,
  SUBMITTED,
  REGISTER,
  SEEK_STRAGGLER,
  EXCHANGE,
  COMMIT_CHUNK,
  TAKE_OFFERS,
  TAKE_ITEMS,
  TAKE_TURN,
  RENEW,
  RELEASE,
  CANCEL,
  LEAVE,
  RECOVER,
  SUMMARY,
  RESULTS,
  BODIES,
  STREAMS,
  BARRIER;

  private final String text =
      LuaLoader.PACKAGED.load(name().toLowerCase(Locale.ROOT).replace('_', '-') + ".lua");

  byte[] text() {
    // The scripts are ASCII, and encoding them as Latin-1 is a plain copy that does not inspect
    // each character.
    return Bytes.latin1(text).array();
  }
}
