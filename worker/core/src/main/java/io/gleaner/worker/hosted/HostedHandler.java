package io.gleaner.worker.hosted;

import io.gleaner.failure.GleanerException;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.Settings;
import io.gleaner.worker.handler.Handler;
import io.gleaner.worker.handler.SubmittedJob;
import io.gleaner.worker.handler.WorkHandler;
import io.gleaner.worker.handler.java.JavaHandler;
import io.gleaner.worker.handler.output.ExecSettings;
import io.gleaner.worker.handler.output.Outputs;
import io.gleaner.worker.setup.HandlerChoice;
import io.gleaner.worker.setup.HandlerSetup;
import io.gleaner.worker.setup.WorkerRun;
import java.io.PrintStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A handler object of the program in whose JVM the workers run. This class is thread-safe. */
public final class HostedHandler {
  /** The class path of code that is in no plain jar or folder, and so has no digest. */
  private static final String NO_LOCATION = "(in the caller's JVM)";

  private final WorkHandler handler;
  private final Function<SubmittedJob, WorkHandler> forSubmitted;
  private final Class<?> origin;
  private final List<Class<? extends Throwable>> waitOn;
  private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();
  private final List<JavaHandler> opened = new CopyOnWriteArrayList<>();

  /**
   * Wraps a handler, whose threads get the caller's context class loader.
   *
   * @param forSubmitted returns the handler for a submitted Job, whose results are ignored
   * @param origin the class of the user's object, which the handler may only call
   */
  public HostedHandler(
      WorkHandler handler, Function<SubmittedJob, WorkHandler> forSubmitted, Class<?> origin) {
    this(handler, forSubmitted, origin, List.of());
  }

  private HostedHandler(
      WorkHandler handler,
      Function<SubmittedJob, WorkHandler> forSubmitted,
      Class<?> origin,
      List<Class<? extends Throwable>> waitOn) {
    this.handler = handler;
    this.forSubmitted = forSubmitted;
    this.waitOn = waitOn;
    this.origin = origin;
  }

  /** Returns the same handler for another owner, which knows only its own stuck threads. */
  public HostedHandler copy() {
    return waitingOn(waitOn);
  }

  /** Returns a {@link #copy} whose exceptions of these types pause the Job. */
  public HostedHandler waitingOn(List<Class<? extends Throwable>> types) {
    return new HostedHandler(handler, forSubmitted, origin, List.copyOf(types));
  }

  /** Adds the settings by which a Job recognizes this handler, and a change of its code. */
  public Settings addTo(Settings settings) {
    // The names of lambdas and proxies end in numbers that differ from run to run.
    String name = origin.getName().replaceFirst("\\$\\$.*|.*(?=\\$Proxy\\d)", "");
    return settings
        .with(JobSettings.CLASSPATH, location().map(Path::toString).orElse(NO_LOCATION))
        .with(JobSettings.HANDLER, name.matches("\\$Proxy\\d+") ? "proxy" : name);
  }

  private Optional<Path> location() {
    URL url =
        Optional.ofNullable(origin.getProtectionDomain().getCodeSource())
            .map(CodeSource::getLocation)
            .orElse(null);
    try {
      URI uri = url == null || !url.getProtocol().equals("file") ? null : url.toURI();
      return Optional.ofNullable(uri).map(Path::of);
    } catch (URISyntaxException e) {
      return Optional.empty();
    }
  }

  /** Returns the choice for one worker with these settings. */
  public HandlerChoice choice(HandlerSettings settings) {
    return new Choice(this, settings);
  }

  /** Returns whether a thread still runs although it was told to stop. */
  public boolean isStuck() {
    return !stuckAttempts().isEmpty();
  }

  /** Throws if a thread has outlived its worker. */
  public void requireStopped() {
    List<String> stuck = stuckAttempts();
    if (!stuck.isEmpty()) {
      throw GleanerException.permanent(
          "The worker has stopped renewing its leases, so another may run an item that is still running here. End this JVM to stop it. "
              + String.join("; ", stuck));
    }
  }

  private List<String> stuckAttempts() {
    return opened.stream().flatMap(each -> each.stuckAttempts().stream()).toList();
  }

  /** Opens the handler without a guard process, which could not kill a thread. */
  record Choice(HostedHandler hosted, HandlerSettings settings) implements HandlerChoice {

    @Override
    public boolean isHosted() {
      return true;
    }

    @Override
    public HandlerSetup begin(WorkerRun run) {
      return (err, streams, outputs) -> open(run.who().id(), err, outputs);
    }

    private Handler open(String worker, PrintStream err, Outputs outputs) {
      JavaHandler java =
          JavaHandler.hosting(
                  hosted.handler,
                  hosted.loader,
                  ExecSettings.of(settings, worker, outputs),
                  err::println)
              .waitingOn(hosted.waitOn)
              .adaptedBy(hosted.forSubmitted);
      hosted.opened.removeIf(JavaHandler::isClosed);
      hosted.opened.add(java);
      return java.equipped(settings, err);
    }
  }
}
