package io.gleaner.api;

import io.gleaner.item.Bytes;
import io.gleaner.worker.handler.PermanentFailure;
import io.gleaner.worker.handler.SubmittedJob;
import io.gleaner.worker.handler.WorkHandler;
import io.gleaner.worker.hosted.HostedHandler;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Adapts the handler objects of the caller's program to the workers that run in it. */
final class HandlerObjects {
  private HandlerObjects() {}

  static HostedHandler of(WorkHandler handler) {
    return new HostedHandler(handler, job -> withParameters(job, handler), handler.getClass());
  }

  static <T> HostedHandler ofJson(Class<T> type, JsonHandler<? super T> handler) {
    Objects.requireNonNull(type);
    WorkHandler withoutResult =
        (context, item) -> {
          var _ = handler.handle(context, parse(item, type));
          return null;
        };
    return new HostedHandler(
        (context, item) -> result(handler.handle(context, parse(item, type))),
        job -> withParameters(job, withoutResult),
        handler.getClass());
  }

  private static WorkHandler withParameters(SubmittedJob job, WorkHandler handler) {
    return (context, item) -> handler.handle(new SubmittedContext(context, job.parameters()), item);
  }

  private static <T> T parse(Bytes item, Class<T> type) throws PermanentFailure {
    try {
      return Json.read(item.array(), type);
    } catch (IOException e) {
      throw new PermanentFailure("the item " + e.getMessage(), e.getCause());
    }
  }

  private static Bytes result(@Nullable Object value) throws PermanentFailure {
    try {
      return value == null ? Bytes.EMPTY : Bytes.utf8(Json.write(value) + "\n");
    } catch (IllegalArgumentException e) {
      // A retry would repeat the item's side effects, and fail in the same way.
      throw new PermanentFailure(String.valueOf(e.getMessage()), e.getCause());
    }
  }
}
