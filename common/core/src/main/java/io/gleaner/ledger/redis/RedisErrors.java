package io.gleaner.ledger.redis;

import static io.gleaner.failure.GleanerException.behind;

import io.gleaner.endpoint.Authority.Host;
import io.gleaner.failure.GleanerException;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisCommandTimeoutException;
import io.lettuce.core.RedisException;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Translates the Redis client's exceptions into {@link GleanerException}s. The messages never
 * include text that could be a password.
 */
record RedisErrors(String where) {
  /** Matches an ACL denial inside a script, which Redis reports without the NOPERM code. */
  private static final Pattern NOT_PERMITTED_IN_SCRIPT =
      Pattern.compile("^ERR (ACL failure in script: |The user executing the script can't )");

  /**
   * Extracts the error code from a reply. Redis before 7.0 puts extra text in front of an error
   * that occurs inside a script.
   */
  private static final Pattern CODE =
      Pattern.compile("^(?:ERR Error running script.* -)?([A-Z]+)\\b");

  private static final Pattern MOVED = Pattern.compile("MOVED \\d+ \\??(.*):(\\d+)");

  /**
   * Matches the errors for a command that scripts may not call, or that a script calls but the
   * server does not have.
   */
  private static final Pattern NOT_IN_SCRIPTS =
      Pattern.compile("(?i)not allowed from script|unknown (\\w+ )?command called from");

  private static final Pattern UNKNOWN_COMMAND =
      Pattern.compile("(?i)^ERR (?:unknown |unsupported )?command ['`\"]?(\\w+)");

  private static final Set<String> RECONNECT_CODES = Set.of("READONLY", "UNBLOCKED", "NOSCRIPT");

  /** The text with which a replica rejects WAIT and WAITAOF. This error has no code of its own. */
  private static final String REJECTED_BY_REPLICA = "cannot be used with replica instances";

  GleanerException translate(Throwable thrown) {
    for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
      if (cause instanceof GleanerException known) {
        return known;
      } else if (cause instanceof RedisCommandExecutionException refused) {
        return answered(refused);
      } else if (cause instanceof SSLException && !closedDuringHandshake(cause)) {
        return configuration(
            "failed the TLS handshake (" + cause.getMessage() + "): check the certificate", cause);
      } else if (cause instanceof UnknownHostException) {
        return transientError("cannot be found: unknown host", cause);
      } else if (cause instanceof ConnectException) {
        return transientError("cannot be reached: connection refused or timed out", cause);
      } else if (cause instanceof TimeoutException) {
        return GleanerException.unreachable(where + " does not answer", cause);
      } else if (cause instanceof RedisCommandTimeoutException) {
        return translate(new TimeoutException(cause.getMessage()));
      } else if (cause instanceof IOException) {
        return GleanerException.unreachable("the connection to " + where + " broke", cause);
      }
    }
    Throwable cause = unwrapped(thrown);
    if (cause instanceof RedisException) {
      return GleanerException.unreachable("the connection to " + where + " broke", cause);
    }
    return GleanerException.permanent("a request to " + where + " failed: " + cause, cause);
  }

  /**
   * Returns true if a TLS handshake failed because the connection closed, as when the server stops.
   * The certificate is not at fault then.
   */
  private static boolean closedDuringHandshake(Throwable handshake) {
    return behind(handshake, EOFException.class) != null
        || behind(handshake, SocketException.class) != null;
  }

  static Throwable unwrapped(Throwable thrown) {
    Throwable cause = thrown.getCause();
    boolean wrapper = thrown instanceof CompletionException || thrown instanceof ExecutionException;
    return wrapper && cause != null ? unwrapped(cause) : thrown;
  }

  private GleanerException answered(RedisCommandExecutionException refused) {
    String code = code(refused);
    return switch (code) {
      case "NOAUTH" -> configuration("requires a password, but its URI has none", refused);
      case "WRONGPASS" -> configuration("does not accept this user and password", refused);
      case "NOPERM" ->
          configuration(
              "does not permit this user to do what the ledger needs ("
                  + refused.getMessage()
                  + "): grant the user the commands, keys and channels that docs/guides/security.md lists",
              refused);
      case "DENIED" ->
          configuration(
              "is in protected mode: set a password on it to allow connections from other machines",
              refused);
      case "OTHERVERSION" ->
          configuration(
              "has a Job of this name that another version of Gleaner has opened since this"
                  + " command started: run the command again, and use one version for the whole"
                  + " Job (see docs/reference/compatibility.md).",
              refused);
      case "NOSCRIPT" ->
          transientError("no longer has Gleaner's scripts loaded (SCRIPT FLUSH)", refused);
      case "LOADING" -> transientError("is still loading its data", refused);
      case "OOM" ->
          transientError("is out of memory: raise maxmemory, or remove other data", refused);
      case "MISCONF" -> transientError("cannot write to its disk (MISCONF)", refused);
      case "READONLY", "MASTERDOWN", "NOREPLICAS", "UNBLOCKED" ->
          transientError("does not accept writes at the moment (" + code + ")", refused);
      case "BUSY", "TRYAGAIN", "CLUSTERDOWN" -> transientError("is busy (" + code + ")", refused);
      case "MOVED", "ASK" ->
          transientError("has moved this Job's keys to another node (" + code + ")", refused);
      default -> withoutCode(String.valueOf(refused.getMessage()), refused);
    };
  }

  private GleanerException withoutCode(String message, Throwable refused) {
    if (NOT_IN_SCRIPTS.matcher(message).find()) {
      return configuration(
          "cannot keep a ledger: it forbids a command in Lua scripts, as Redis Enterprise, Redis"
              + " Cloud and Azure Managed Redis do with INFO. Without INFO a failover that loses"
              + " writes would go unnoticed. Use another Redis or Valkey (docs/guides/servers.md)",
          refused);
    }
    Matcher unknown = UNKNOWN_COMMAND.matcher(message);
    if (unknown.find()) {
      // Only the name is quoted: the rest of the reply repeats the arguments.
      return configuration(lacks(unknown.group(1).toUpperCase(Locale.ROOT)), refused);
    }
    if (message.equals("ERR max number of clients reached")) {
      return transientError("has no free connections", refused);
    }
    if (message.contains(REJECTED_BY_REPLICA)) {
      return transientError("has become a replica", refused);
    }
    if (message.startsWith("ERR SELECT is not allowed")) {
      return configuration(
          "is a cluster, which has no databases: remove the database number from the end"
              + " of its URI",
          refused);
    }
    if (message.equals("ERR DB index is out of range")) {
      return configuration(
          "has no database with that number: correct the number at the end of its URI", refused);
    }
    return GleanerException.permanent(where + " answered: " + message, refused);
  }

  private static String lacks(String command) {
    return "cannot keep a ledger: it has no command %s. Use a Redis or Valkey that has the commands in docs/guides/security.md"
        .formatted(command);
  }

  /** Returns true if the server lacks the command, or lets no script call it. */
  static boolean isUnsupported(Throwable thrown) {
    RedisCommandExecutionException refused = behind(thrown, RedisCommandExecutionException.class);
    String message = refused == null ? "" : String.valueOf(refused.getMessage());
    return UNKNOWN_COMMAND.matcher(message).find() || NOT_IN_SCRIPTS.matcher(message).find();
  }

  /** Returns the node to which a MOVED error redirects, or null for any other error. */
  static @Nullable Host movedTo(Throwable thrown, Host asked) {
    Matcher moved = MOVED.matcher(String.valueOf(unwrapped(thrown).getMessage()));
    if (!moved.matches()) {
      return null;
    }
    // A node that does not know its own host name leaves it out of the redirect.
    String name = moved.group(1).isEmpty() ? asked.name() : moved.group(1);
    return new Host(name, Integer.parseInt(moved.group(2)));
  }

  /** Returns true if the server wants a password, or another one. */
  static boolean refusesLogin(Throwable thrown) {
    RedisCommandExecutionException refused = behind(thrown, RedisCommandExecutionException.class);
    return refused != null && Set.of("NOAUTH", "WRONGPASS").contains(code(refused));
  }

  /** Returns true if the server refuses commands because it cannot write to its disk. */
  static boolean isDiskError(@Nullable Throwable thrown) {
    return hasCode(thrown, "MISCONF");
  }

  /** Returns true if the server has refused a command for lack of memory. */
  static boolean isOutOfMemory(@Nullable Throwable thrown) {
    return hasCode(thrown, "OOM");
  }

  static boolean requiresLogin(Throwable thrown) {
    return hasCode(thrown, "NOAUTH");
  }

  static boolean isMissingScript(@Nullable Throwable thrown) {
    return hasCode(thrown, "NOSCRIPT");
  }

  /** Returns true if another node of a cluster holds the keys. */
  static boolean isMoved(Throwable thrown) {
    return hasCode(thrown, "MOVED");
  }

  /** Returns true if a script has refused a Job because of its layout. */
  static boolean isOtherVersion(Throwable thrown) {
    return hasCode(thrown, "OTHERVERSION");
  }

  private static boolean hasCode(@Nullable Throwable thrown, String code) {
    RedisCommandExecutionException refused = behind(thrown, RedisCommandExecutionException.class);
    return refused != null && code(refused).equals(code);
  }

  /**
   * Returns true if the error means that the connection must be replaced. Either the node no longer
   * accepts writes, or the scripts were flushed and a new connection must load them again.
   */
  static boolean needsReconnect(@Nullable Throwable thrown) {
    return thrown != null
        && unwrapped(thrown) instanceof RedisCommandExecutionException refused
        && (RECONNECT_CODES.contains(code(refused))
            || String.valueOf(refused.getMessage()).contains(REJECTED_BY_REPLICA));
  }

  private static String code(Throwable refused) {
    String message = String.valueOf(refused.getMessage());
    Matcher code = CODE.matcher(message);
    return NOT_PERMITTED_IN_SCRIPT.matcher(message).find()
        ? "NOPERM"
        : code.find() ? code.group(1) : "";
  }

  private GleanerException configuration(String what, Throwable cause) {
    return GleanerException.configuration(where + " " + what, cause);
  }

  private GleanerException transientError(String what, Throwable cause) {
    return GleanerException.unreachable(where + " " + what, cause);
  }
}
