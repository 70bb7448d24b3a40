package io.gleaner.ledger.redis;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The ledger's Lua scripts. Each is in the file of the same name, which documents its keys,
 * arguments and result.
 */
@SuppressWarnings("ImmutableEnumChecker") // The field only caches a constant.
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
  TAKE_LISTED,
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

  private volatile @Nullable String text;

  /** Returns the script with its libraries. Most processes need few, so it is joined on demand. */
  String text() {
    String known = text;
    if (known == null) {
      known = LuaLoader.PACKAGED.load(name().toLowerCase(Locale.ROOT).replace('_', '-') + ".lua");
      text = known;
    }
    return known;
  }
}
