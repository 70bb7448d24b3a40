package io.gleaner.api;

import io.gleaner.item.Bytes;
import io.gleaner.worker.handler.PermanentFailure;
import io.gleaner.worker.handler.SubmittedJob;
import io.gleaner.worker.handler.WorkHandler;
import io.gleaner.worker.hosted.HostedHandler;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Adapts the handler objects of the caller's program to the workers that run in it.
 *
 * @param json reads the items and parameters of submitted Jobs
 */
record HandlerObjects(Json json) {
  /** For workers without a client. */
  static final HandlerObjects STANDARD = new HandlerObjects(Json.STANDARD);

  HostedHandler of(WorkHandler handler) {
    return new HostedHandler(handler, job -> withParameters(job, handler), handler.getClass());
  }

  <T> HostedHandler ofJson(Class<T> type, JsonHandler<? super T> handler) {
    Objects.requireNonNull(type);
    return new HostedHandler(
        (context, item) ->
            result(handler.handle(context, readOrFailForGood(Json.SORTED, item, type))),
        job -> withParameters(job, withoutResult(job, type, handler)),
        handler.getClass());
  }

  private <T> WorkHandler withoutResult(
      SubmittedJob job, Class<T> type, JsonHandler<? super T> handler) {
    boolean isOf070 = job.spec().isSubmittedBy070();
    return (context, item) -> {
      T value =
          isOf070 ? readOrFailForGood(Json.OF_070, item, type) : readOrFailAttempt(item, type);
      handler.handle(context, value);
      return null;
    };
  }

  private WorkHandler withParameters(SubmittedJob job, WorkHandler handler) {
    Parameters parameters = Parameters.stored(job.name(), job.parameters(), json);
    return (context, item) -> handler.handle(new SubmittedContext(context, parameters), item);
  }

  /** Another replica may have a newer version of the type, and so gets a chance. */
  private <T> T readOrFailAttempt(Bytes item, Class<T> type) {
    try {
      return json.read(item, type);
    } catch (IOException e) {
      // As a cause, the IOException could match the worker's waitOn, and pause the Job for ever.
      var failure = new IllegalArgumentException("The item " + e.getMessage());
      failure.addSuppressed(Objects.requireNonNullElse(e.getCause(), e));
      throw failure;
    }
  }

  private static <T> T readOrFailForGood(Json json, Bytes item, Class<T> type)
      throws PermanentFailure {
    try {
      return json.read(item, type);
    } catch (IOException e) {
      throw new PermanentFailure("the item " + e.getMessage(), e.getCause());
    }
  }

  private static Bytes result(@Nullable Object value) throws PermanentFailure {
    try {
      return value == null ? Bytes.EMPTY : Bytes.utf8(Json.SORTED.write(value).text() + "\n");
    } catch (IllegalArgumentException e) {
      // A retry would repeat the item's side effects, and fail in the same way.
      throw new PermanentFailure(String.valueOf(e.getMessage()), e.getCause());
    }
  }
}
