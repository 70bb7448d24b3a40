package io.gleaner.ledger.redis;

import io.gleaner.item.Bytes;
import io.gleaner.ledger.ByteStreams;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A Job's streams of bytes in Redis, on the connection of its ledger. */
final class RedisByteStreams implements ByteStreams {
  private final Link link;
  private final JobKeys jobKeys;
  private final Supplier<String> uid;

  RedisByteStreams(Link link, JobKeys jobKeys, Supplier<String> uid) {
    this.link = link;
    this.jobKeys = jobKeys;
    this.uid = uid;
  }

  @Override
  public CompletionStage<State> append(
      String name, long offset, Bytes piece, String note, long bound) {
    check(name, piece);
    return send(call("append", name).number(offset).blob(piece.array()).text(note).number(bound))
        .thenApply(RedisByteStreams::state);
  }

  @Override
  public CompletionStage<State> feed(String name, Bytes piece, long capacity) {
    check(name, piece);
    return send(call("feed", name).blob(piece.array()).number(capacity))
        .thenApply(RedisByteStreams::state);
  }

  @Override
  public CompletionStage<Slice> read(String name, long from, int maxBytes) {
    return send(call("read", name).number(from).number(maxBytes))
        .thenApply(in -> new Slice(in.number(), joined(in.all(ReplyFields::blob))));
  }

  @Override
  public CompletionStage<State> drop(String name, long through) {
    return send(call("drop", name).number(through)).thenApply(RedisByteStreams::state);
  }

  @Override
  public CompletionStage<Portion> consume(String name, long dropThrough, long from, int count) {
    return send(call("consume", name).number(dropThrough).number(from).number(count))
        .thenApply(in -> new Portion(in.number(), joined(in.all(ReplyFields::blob))));
  }

  @Override
  public CompletionStage<State> remove(String name) {
    return send(call("remove", name)).thenApply(RedisByteStreams::state);
  }

  @Override
  public CompletionStage<List<State>> list(String prefix, String after, int max) {
    return send(call("list", prefix).text(after).number(max))
        .thenApply(in -> in.all(each -> state(each.array())));
  }

  private static void check(String name, Bytes piece) {
    if (piece.size() > MAX_PIECE_BYTES || name.indexOf('/') < 1 || name.contains(" ")) {
      throw new IllegalArgumentException("cannot append " + piece.size() + " bytes to " + name);
    }
  }

  private ScriptCall call(String command, String name) {
    return new ScriptCall(LuaScript.STREAMS, uid.get()).text(command).text(name);
  }

  private CompletionStage<ReplyFields> send(ScriptCall call) {
    byte[][] keys =
        Stream.of("job", "streams", "pieces").map(jobKeys::named).toArray(byte[][]::new);
    return link.call(it -> it.script(call.script().text(), keys, call.arguments()))
        .thenApply(ReplyFields::new);
  }

  private static State state(ReplyFields in) {
    return new State(in.text(), in.number(), in.number(), in.text());
  }

  private static Bytes joined(List<byte[]> pieces) {
    if (pieces.size() == 1) {
      return Bytes.wrap(pieces.get(0));
    }
    ByteBuffer all = ByteBuffer.allocate(pieces.stream().mapToInt(piece -> piece.length).sum());
    pieces.forEach(all::put);
    return Bytes.wrap(all.array());
  }
}
