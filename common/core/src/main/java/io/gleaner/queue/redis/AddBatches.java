package io.gleaner.queue.redis;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Adds messages to a queue with one call at a time. Messages that arrive during a call share the
 * next one, because a call costs much more than a message. They keep their order, and none is sent
 * after a call has failed. Thread-safe.
 */
final class AddBatches {
  private final Function<List<byte[]>, CompletableFuture<List<?>>> call;
  private List<byte[]> waiting = new ArrayList<>();
  private CompletableFuture<List<?>> nextReply = new CompletableFuture<>();
  private boolean calling;

  /** Creates batches for {@code call}, which is given the fields of one or more messages. */
  AddBatches(Function<List<byte[]>, CompletableFuture<List<?>>> call) {
    this.call = call;
  }

  /** Adds a message, and returns the reply to the call that carries it. */
  CompletableFuture<List<?>> add(List<byte[]> fields) {
    CompletableFuture<List<?>> reply;
    synchronized (this) {
      waiting.addAll(fields);
      reply = nextReply;
      if (calling) {
        return reply;
      }
      calling = true;
    }
    sendWaiting();
    return reply;
  }

  private void sendWaiting() {
    List<byte[]> batch;
    CompletableFuture<List<?>> reply;
    synchronized (this) {
      calling = !waiting.isEmpty();
      if (!calling) {
        return;
      }
      batch = waiting;
      reply = nextReply;
      waiting = new ArrayList<>();
      nextReply = new CompletableFuture<>();
    }
    var _ =
        CompletableFuture.completedFuture(batch)
            .thenCompose(call)
            .whenComplete((answer, error) -> {
              if (error == null) {
                reply.complete(answer);
                sendWaiting();
              } else {
                reply.completeExceptionally(error);
                nextReply().completeExceptionally(error);
              }
            });
  }

  private synchronized CompletableFuture<List<?>> nextReply() {
    return nextReply;
  }
}
