package io.gleaner.queue.amqp;

import static io.gleaner.failure.GleanerException.behind;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.AuthenticationFailureException;
import com.rabbitmq.client.MalformedFrameException;
import com.rabbitmq.client.Method;
import com.rabbitmq.client.MissedHeartbeatException;
import com.rabbitmq.client.PossibleAuthenticationFailureException;
import com.rabbitmq.client.ProtocolVersionMismatchException;
import com.rabbitmq.client.ShutdownSignalException;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.ServerUnavailableException;
import java.io.EOFException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Translates the AMQP client's exceptions into errors that say what is wrong, where, and what to
 * do.
 */
final class AmqpErrors {
  /**
   * Matches "limit (10) is reached" and "limit of 10". The number is required because a user name
   * may also contain the word "limit".
   */
  private static final Pattern LIMIT = Pattern.compile("\\blimit (of )?\\(?[0-9]");

  /**
   * Matches the texts with which RabbitMQ, Qpid and LavinMQ say that a queue does not exist, as
   * opposed to their other 404 errors.
   */
  private static final Pattern NO_SUCH_QUEUE =
      Pattern.compile("\\bno queue |not found|does(n't| not) exist");

  /**
   * Explanations for exceptions whose own message is unhelpful. The first matching entry is used.
   */
  private static final List<Map.Entry<Class<? extends Exception>, String>> REASONS =
      List.of(
          Map.entry(MissedHeartbeatException.class, "it sent no heartbeat"),
          Map.entry(MalformedFrameException.class, "what it sends is not AMQP, whose port is 5672"),
          Map.entry(UnknownHostException.class, "unknown host"),
          Map.entry(NoRouteToHostException.class, "no route to host"),
          Map.entry(SocketTimeoutException.class, "timed out"),
          Map.entry(TimeoutException.class, "timed out"),
          Map.entry(EOFException.class, "it closed the connection"));

  /**
   * Translates a failure to connect. An unknown host name counts as transient, because in a new
   * cluster the name may appear later.
   */
  static GleanerException connectFailed(BrokerAddress address, Exception error) {
    return ServerUnavailableException.ifTransient(address.place(), whyNotConnected(address, error));
  }

  private static GleanerException whyNotConnected(BrokerAddress address, Exception error) {
    String broker = "The broker at " + address.place();
    String user = address.user();
    String why = reason(error);
    if (refusesLogin(error)) {
      return GleanerException.configuration(
          broker + " refuses the user " + user + ": check its name and password.", error);
    }
    if (behind(error, PossibleAuthenticationFailureException.class) != null) {
      // The broker did not explicitly reject the login. A broker that was frozen or is shutting
      // down can also close the connection at this point.
      return GleanerException.unreachable(
          ("%s closed the connection while authenticating the user %s. It may not be"
                  + " ready yet; if this continues, check the name and password.")
              .formatted(broker, user),
          error);
    }
    if (behind(error, ProtocolVersionMismatchException.class) != null) {
      return GleanerException.configuration(broker + " does not speak AMQP 0-9-1.", error);
    }
    // A broker that stops during the TLS handshake closes the connection. The certificate is not at
    // fault then.
    if (behind(error, SSLException.class) != null
        && behind(error, EOFException.class) == null
        && behind(error, SocketException.class) == null) {
      return GleanerException.configuration(
          ("%s failed the TLS handshake (%s): its certificate must be valid for this host"
                  + " name and known to Java's trust store.")
              .formatted(broker, why),
          error);
    }
    if (limited(error)) {
      return GleanerException.unreachable(
          broker + " takes no more connections: " + why + ".", error);
    }
    int code = code(error);
    if (code == AMQP.NOT_ALLOWED || code == AMQP.ACCESS_REFUSED || code == AMQP.NOT_FOUND) {
      return GleanerException.configuration(
          ("%s has no virtual host %s that the user %s may use (%s): correct the name, or"
                  + " grant access with: %s.")
              .formatted(broker, address.virtualHost(), user, why, permissionCommand(address)),
          error);
    }
    return GleanerException.unreachable(broker + " does not answer: " + why + ".", error);
  }

  static GleanerException requestFailed(BrokerAddress address, String what, Exception error) {
    if (error instanceof GleanerException translated) {
      return translated;
    }
    String message =
        "%s failed on the broker at %s: %s.".formatted(what, address.place(), reason(error));
    if (forbids(error)) {
      message +=
          " It needs configure, write and read permission on gleaner.* and amq.default: %s."
              .formatted(permissionCommand(address));
    }
    if (unavailable(error)) {
      message += " The queue still exists, but the node that keeps it is stopped or not answering.";
    }
    if (code(error) == AMQP.INTERNAL_ERROR) {
      message +=
          " If this continues, see the broker's log. A node whose rabbit_fifo_dlx_sup has crashed must be restarted.";
    }
    ErrorKind kind = unavailable(error) || limited(error) ? ErrorKind.TRANSIENT : kind(code(error));
    boolean connectionLost = code(error) == 0 || code(error) == AMQP.CONNECTION_FORCED;
    return connectionLost
        ? new ServerUnavailableException(address.place(), message, error)
        : new GleanerException(kind, message, error);
  }

  /**
   * Returns the error for an operation that the broker forbids. {@code permission} names the
   * missing permission: configure, write or read.
   */
  static GleanerException forbidden(
      BrokerAddress address, String permission, String what, Throwable error) {
    String why = reason(error);
    return GleanerException.configuration(
        "The user %s has no %s permission to %s on the broker at %s (%s). Grant it with: %s."
            .formatted(
                address.user(), permission, what, address.place(), why, permissionCommand(address)),
        error);
  }

  /** Returns a sentence without its full stop about a memory or disk alarm. */
  static String alarm(BrokerAddress address, String reason) {
    return "The broker at %s blocks publishers: %s".formatted(address.place(), reason);
  }

  static boolean refusesLogin(Throwable error) {
    return behind(error, AuthenticationFailureException.class) != null;
  }

  static boolean forbids(Throwable error) {
    return code(error) == AMQP.ACCESS_REFUSED;
  }

  /**
   * Returns the rabbitmqctl command that gives the user all permissions that Gleaner needs. The
   * command replaces the user's existing permissions in that virtual host.
   */
  private static String permissionCommand(BrokerAddress address) {
    return "rabbitmqctl set_permissions -p '%s' '%s' '^gleaner\\.' '^amq\\.default$' '^gleaner\\.'"
        .formatted(address.virtualHost(), address.user());
  }

  /** Returns true if the error says that a message is larger than RabbitMQ's max_message_size. */
  static boolean tooLarge(Throwable error) {
    return code(error) == AMQP.PRECONDITION_FAILED && reason(error).contains("message size");
  }

  /**
   * Returns true if the broker's limit on connections or channels is reached, which may be
   * temporary.
   */
  private static boolean limited(Throwable error) {
    return code(error) == AMQP.NOT_ALLOWED && LIMIT.matcher(reason(error)).find();
  }

  /** Returns true if the error says that the queue does not exist. */
  static boolean missing(Throwable error) {
    return code(error) == AMQP.NOT_FOUND && NO_SUCH_QUEUE.matcher(reason(error)).find();
  }

  /**
   * Returns true for a 404 error that does not clearly say that the queue is missing. RabbitMQ also
   * answers 404 for a queue whose node is down, stopping or slow, in words that vary between
   * versions. Waiting for a deleted queue does less harm than giving up on an intact one.
   */
  private static boolean unavailable(Throwable error) {
    return code(error) == AMQP.NOT_FOUND && !missing(error);
  }

  /** Returns a phrase for error messages that says why a connection or channel failed. */
  static String reason(Throwable error) {
    Closing closing = closing(error);
    if (closing != null) {
      return closing.code() + " " + closing.text();
    }
    for (Map.Entry<Class<? extends Exception>, String> known : REASONS) {
      if (behind(error, known.getKey()) != null) {
        return known.getValue();
      }
    }
    return GleanerException.rootMessage(error);
  }

  /**
   * Returns the AMQP reply code with which the connection or channel was closed, or 0 if the error
   * has none.
   */
  static int code(Throwable error) {
    Closing closing = closing(error);
    return closing == null ? 0 : closing.code();
  }

  private static @Nullable Closing closing(Throwable error) {
    ShutdownSignalException closed = behind(error, ShutdownSignalException.class);
    Method said = closed == null ? null : closed.getReason();
    if (said instanceof AMQP.Connection.Close close) {
      return new Closing(close.getReplyCode(), close.getReplyText());
    }
    return said instanceof AMQP.Channel.Close close
        ? new Closing(close.getReplyCode(), close.getReplyText())
        : null;
  }

  private static ErrorKind kind(int code) {
    return switch (code) {
      case AMQP.ACCESS_REFUSED, AMQP.NOT_ALLOWED, AMQP.NOT_IMPLEMENTED -> ErrorKind.CONFIGURATION;
      case AMQP.NOT_FOUND, AMQP.PRECONDITION_FAILED, AMQP.CONTENT_TOO_LARGE -> ErrorKind.PERMANENT;
      default -> ErrorKind.TRANSIENT;
    };
  }

  private record Closing(int code, String text) {}
}
