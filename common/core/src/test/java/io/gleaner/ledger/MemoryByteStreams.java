package io.gleaner.ledger;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Stands in for the streams in Redis. Every call completes before it returns. */
public final class MemoryByteStreams implements ByteStreams {
  private final BooleanSupplier reachable;
  private final NavigableMap<String, Stream> streams = new TreeMap<>();
  private long mostWaiting;

  /** Creates streams that can always be reached. */
  public MemoryByteStreams() {
    this(() -> true);
  }

  MemoryByteStreams(BooleanSupplier reachable) {
    this.reachable = reachable;
  }

  /** Loses all streams, as a crash of Redis may. */
  public synchronized void clear() {
    streams.clear();
  }

  /** Returns an action that gives the streams their present content again, as a backup does. */
  public synchronized Runnable snapshot() {
    NavigableMap<String, Stream> saved = new TreeMap<>();
    streams.forEach((name, stream) -> saved.put(name, stream.copy()));
    return () -> {
      synchronized (this) {
        streams.clear();
        saved.forEach((name, stream) -> streams.put(name, stream.copy()));
      }
    };
  }

  /** Returns the largest number of bytes that were ever waiting in the streams of one kind. */
  public synchronized long mostWaiting() {
    return mostWaiting;
  }

  @Override
  public CompletionStage<State> append(
      String name, long offset, Bytes piece, String note, long bound) {
    return answer(() -> {
      boolean grows = piece.size() > 0 || !streams.containsKey(name);
      if (offset == state(name).end() && !(grows && waiting(name) >= bound)) {
        Stream stream = streams.computeIfAbsent(name, _ -> new Stream());
        if (piece.size() > 0) {
          stream.pieces.put(offset, piece);
        }
        stream.end += piece.size();
        stream.note = note;
        mostWaiting = Math.max(mostWaiting, waiting(name));
      }
      return state(name);
    });
  }

  @Override
  public CompletionStage<State> feed(String name, Bytes piece, long capacity) {
    return answer(() -> {
      Stream stream = streams.computeIfAbsent(name, _ -> new Stream());
      if (piece.size() > 0) {
        stream.pieces.put(stream.end, piece);
      }
      stream.end += piece.size();
      while (stream.end - stream.start() > capacity) {
        stream.pieces.pollFirstEntry();
      }
      return state(name);
    });
  }

  @Override
  public CompletionStage<Slice> read(String name, long from, int maxBytes) {
    return answer(() -> {
      Stream stream = streams.getOrDefault(name, new Stream());
      long first = Math.max(from, stream.start());
      ByteArrayOutputStream all = new ByteArrayOutputStream();
      Bytes piece;
      while (all.size() < maxBytes && (piece = stream.pieces.get(first + all.size())) != null) {
        all.writeBytes(piece.array());
      }
      return new Slice(first, Bytes.wrap(all.toByteArray()));
    });
  }

  @Override
  public CompletionStage<State> drop(String name, long through) {
    return answer(() -> {
      streams.getOrDefault(name, new Stream()).drop(through);
      return state(name);
    });
  }

  @Override
  public CompletionStage<Portion> consume(String name, long dropThrough, long from, int count) {
    return answer(() -> {
      Stream stream = streams.getOrDefault(name, new Stream());
      stream.drop(dropThrough);
      ByteArrayOutputStream all = new ByteArrayOutputStream();
      if (from >= stream.start()) {
        stream.pieces.forEach((at, piece) -> {
          long first = Math.max(from, at);
          long end = Math.min(from + count, at + piece.size());
          if (first < end) {
            all.write(piece.array(), (int) (first - at), (int) (end - first));
          }
        });
      }
      return new Portion(stream.end, Bytes.wrap(all.toByteArray()));
    });
  }

  @Override
  public CompletionStage<State> remove(String name) {
    return answer(() -> {
      State before = state(name);
      streams.remove(name);
      return before;
    });
  }

  @Override
  public CompletionStage<List<State>> list(String prefix, String after, int max) {
    return answer(() ->
        streams.tailMap(after, false).keySet().stream()
            .filter(name -> name.startsWith(prefix))
            .limit(max)
            .map(this::state)
            .toList());
  }

  private State state(String name) {
    Stream stream = streams.getOrDefault(name, new Stream());
    return new State(name, stream.start(), stream.end, stream.note);
  }

  private long waiting(String name) {
    String kind = name.substring(0, name.indexOf('/') + 1);
    return streams.entrySet().stream()
        .filter(each -> each.getKey().startsWith(kind))
        .mapToLong(each -> STREAM_OVERHEAD + each.getValue().end - each.getValue().start())
        .sum();
  }

  private <T> CompletionStage<T> answer(Supplier<T> call) {
    if (!reachable.getAsBoolean()) {
      return CompletableFuture.failedFuture(
          GleanerException.unreachable("the ledger cannot be reached", null));
    }
    synchronized (this) {
      return CompletableFuture.completedFuture(call.get());
    }
  }

  private static final class Stream {
    final NavigableMap<Long, Bytes> pieces = new TreeMap<>();
    long end;
    String note = "";

    Stream copy() {
      Stream copy = new Stream();
      copy.pieces.putAll(pieces);
      copy.end = end;
      copy.note = note;
      return copy;
    }

    void drop(long through) {
      pieces.entrySet().removeIf(piece -> piece.getKey() + piece.getValue().size() <= through);
    }

    long start() {
      return pieces.isEmpty() ? end : pieces.firstKey();
    }
  }
}
