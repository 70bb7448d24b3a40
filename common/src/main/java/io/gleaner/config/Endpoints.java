package io.gleaner.config;

import static io.gleaner.failure.GleanerException.refuseIf;

import io.gleaner.failure.GleanerException;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Where the two servers of a Job are. The URIs hold passwords; {@link #toString()} shows none.
 *
 * @param broker of RabbitMQ; or the same as the ledger's, whose Redis then has the queue too
 * @param ledger of a Redis, or its sentinels
 */
public record Endpoints(URI broker, URI ledger) {
  // Environment variables that hold the URIs, or name files which do.
  public static final String BROKER_VARIABLE = "GLEANER_BROKER";
  public static final String LEDGER_VARIABLE = "GLEANER_LEDGER";
  public static final String BROKER_FILE_VARIABLE = "GLEANER_BROKER_FILE";
  public static final String LEDGER_FILE_VARIABLE = "GLEANER_LEDGER_FILE";

  /** All that say where the servers are, with passwords: not for the programs that run items. */
  public static final Set<String> VARIABLES =
      Set.of(BROKER_VARIABLE, LEDGER_VARIABLE, BROKER_FILE_VARIABLE, LEDGER_FILE_VARIABLE);

  /**
   * In a Job's state folder: the URI of its running coordinator's Redis, with the password. A
   * killed coordinator leaves it behind: that it is there does not mean that the server is.
   */
  public static final String EMBEDDED_FILE = "redis.uri";

  /** A URI is short: a file larger than this was named by mistake. */
  private static final long LARGEST_FILE_BYTES = 64 * 1024;

  private static final List<String> BROKER_SCHEMES = List.of("amqp", "amqps");
  private static final List<String> LEDGER_SCHEMES =
      List.of("redis", "rediss", "redis-sentinel", "rediss-sentinel");

  /** From two texts; a configuration error if one of them is no URI of its server. */
  public static Endpoints of(String broker, String ledger) {
    return of(new Given("The broker's URI", broker), new Given("The ledger's URI", ledger));
  }

  private static Endpoints of(Given broker, Given ledger) {
    URI redis = ledger.uri(LEDGER_SCHEMES);
    return new Endpoints(
        broker.text.equals(ledger.text) ? redis : broker.uri(BROKER_SCHEMES), redis);
  }

  /**
   * What the user configured. For each of the two servers the first of these that is given counts:
   * the option, the option that names a file, the environment variable, the variable that names a
   * file. A variable that is set but empty counts as not set.
   *
   * @param options the command line's, by their names; null where one was not given
   * @return empty if neither server is configured: then the embedded ones are meant
   * @throws GleanerException configuration, if one is missing, cannot be read, or is no URI
   */
  public static Optional<Endpoints> find(
      Map<String, @Nullable String> options, Map<String, String> env) {
    Map<String, @Nullable String> all = new HashMap<>(env);
    all.values().removeIf(""::equals);
    all.putAll(options);
    @Nullable Given broker =
        first(all, "--broker", "--broker-file", BROKER_VARIABLE, BROKER_FILE_VARIABLE);
    @Nullable Given ledger =
        first(all, "--ledger", "--ledger-file", LEDGER_VARIABLE, LEDGER_FILE_VARIABLE);
    if (broker == null && ledger == null) {
      return Optional.empty();
    }
    if (broker == null || ledger == null) {
      String sentence =
          "Only the %s is configured, the %s is not: give both (add %s or set %s), or neither"
              + " to run on the embedded servers.";
      throw GleanerException.configuration(
          broker == null
              ? sentence.formatted("ledger", "broker", "--broker amqp://…", BROKER_VARIABLE)
              : sentence.formatted("broker", "ledger", "--ledger redis://…", LEDGER_VARIABLE));
    }
    return Optional.of(of(broker, ledger));
  }

  private static @Nullable Given first(Map<String, @Nullable String> all, String... sources) {
    for (String source : sources) {
      String text = all.get(source);
      if (text != null) {
        boolean file = source.endsWith("-file") || source.endsWith("_FILE");
        return file ? contentOf(source, text) : new Given(source, text);
      }
    }
    return null;
  }

  private static Given contentOf(String source, String file) {
    String named = "The file %s (%s) ".formatted(file, source);
    try {
      boolean large = Files.size(Path.of(file)) > LARGEST_FILE_BYTES;
      refuseIf(large, named + "is too large to hold just a URI.");
      String content = Files.readString(Path.of(file)).stripTrailing();
      return new Given("The content of %s (%s)".formatted(file, source), content);
    } catch (NoSuchFileException e) {
      throw GleanerException.configuration(named + "does not exist.", e);
    } catch (IOException | InvalidPathException e) {
      throw GleanerException.configuration(
          named + "cannot be read: check that it is a text file with read permission.", e);
    }
  }

  /** Those of the Job's running coordinator, by {@link #EMBEDDED_FILE}; empty if it has none. */
  // The cause of a syntax error is not passed on: it may quote the file, which holds a password.
  @SuppressWarnings("UnusedException")
  public static Optional<Endpoints> embedded(StateFolder folder) {
    Path file = folder.file(EMBEDDED_FILE);
    try {
      String redis = Files.readString(file);
      return Optional.of(of(redis, redis));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (GleanerException e) {
      throw GleanerException.configuration("The file %s is damaged: remove it.".formatted(file));
    } catch (IOException e) {
      throw GleanerException.configuration(
          "The file %s cannot be read: it belongs to the user who started the Job."
              .formatted(file));
    }
  }

  /**
   * What a Job's queue is called after. Each database of a Redis has Jobs of its own, which may
   * share a broker with those of the others; that of database 0 is called after the Job alone.
   */
  public String queueOf(JobName job) {
    String database = ledger.getRawPath().replaceFirst("^/0*", "");
    return database.isEmpty() ? job.value() : job.value() + ".db" + database;
  }

  /** Whether the ledger's Redis has the queue too, as the embedded one has. */
  public boolean brokerIsRedis() {
    return broker.equals(ledger);
  }

  /** Hosts and ports alone: whatever else a URI has may be secret. */
  @Override
  public String toString() {
    return "broker " + place(broker) + ", ledger " + place(ledger);
  }

  private static String place(URI server) {
    return server.getRawAuthority().replaceFirst(".*@", "");
  }

  /** What somebody said, and where. No sentence repeats a part of it that may be a secret. */
  private record Given(String source, String text) {
    /** Checks it; of the schemes that are allowed the usual one comes first. */
    // The cause is not passed on: its message repeats the text, password included.
    @SuppressWarnings("UnusedException")
    URI uri(List<String> schemes) {
      refuseIf(text.isBlank(), sentence("is empty", schemes));
      URI uri;
      try {
        uri = new URI(text);
      } catch (URISyntaxException e) {
        throw GleanerException.configuration(
            sentence("is not a URI" + encodingHint(text), schemes));
      }
      String scheme = String.valueOf(uri.getScheme()).toLowerCase(Locale.ROOT);
      refuseIf(!schemes.contains(scheme), sentence("has the wrong scheme", schemes));
      boolean noHost = uri.isOpaque() || uri.getRawAuthority() == null;
      refuseIf(noHost, sentence("names no host", schemes));
      // "amqp://user:a/b@host" parses, but as host "user": the password was cut at its slash.
      String rest = uri.getRawPath() + uri.getRawQuery() + uri.getRawFragment();
      boolean named = uri.getRawFragment() == null || scheme.endsWith("-sentinel");
      refuseIf(
          rest.indexOf('@') >= 0 || !named,
          sentence("cannot be understood" + encodingHint("@"), schemes));
      // Any port will do here: what is usual, the server's own client knows.
      refuseIf(
          Authority.parse(uri.getRawAuthority(), 1).isEmpty(),
          sentence(
              "names no valid host (a name or an address, then perhaps ':' and a port between 1 and"
                  + " 65535; several with commas between them)"
                  + encodingHint(text),
              schemes));
      return uri;
    }

    private static String encodingHint(String text) {
      return text.indexOf('@') < 0
          ? ""
          : " (special characters in a user name or password must be percent-encoded, as in %40)";
    }

    private String sentence(String wrong, List<String> schemes) {
      return "%s %s; it should look like %s://user:password@host:port or %s://…"
          .formatted(source, wrong, schemes.get(0), schemes.get(1));
    }
  }
}
