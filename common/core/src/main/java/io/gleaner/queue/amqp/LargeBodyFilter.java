package io.gleaner.queue.amqp;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MetricsCollector;
import com.rabbitmq.client.impl.AMQConnection;
import com.rabbitmq.client.impl.ConnectionParams;
import com.rabbitmq.client.impl.Frame;
import com.rabbitmq.client.impl.FrameHandler;
import io.gleaner.queue.SourceQueue.LargeBody;
import io.gleaner.queue.SourceQueue.Overflow;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Takes large bodies out of the frames of a connection with one channel. The client library would
 * put each body together in memory, and a message can be larger than the heap. It is given such a
 * message without its body instead, once all of that has been stored. Only the thread that reads
 * the socket may use a filter.
 */
final class LargeBodyFilter {
  /** The offset in a content header of the body's size, which follows the class and the weight. */
  private static final int SIZE_OFFSET = 4;

  private static final Field FRAME_TYPE = typeField();

  private final Overflow overflow;
  private @Nullable Arriving arriving;
  private Optional<LargeBody> arrived = Optional.empty();

  private record Arriving(Frame header, long size, LargeBody body) {}

  LargeBodyFilter(Overflow overflow) {
    this.overflow = overflow;
  }

  /** Returns a new factory whose connections read through this filter. */
  ConnectionFactory newFactory() {
    return new ConnectionFactory() {
      @Override
      protected AMQConnection createConnection(
          ConnectionParams params, FrameHandler frames, MetricsCollector metrics) {
        return super.createConnection(params, filtered(frames), metrics);
      }
    };
  }

  /** Returns the body of the message that is being delivered, if it was taken out. */
  Optional<LargeBody> take() {
    Optional<LargeBody> body = arrived;
    arrived = Optional.empty();
    return body;
  }

  /** A proxy is needed because the other methods differ between the supported library versions. */
  private FrameHandler filtered(FrameHandler frames) {
    InvocationHandler calls =
        (proxy, method, arguments) -> {
          try {
            Object result = method.invoke(frames, arguments);
            return result instanceof Frame frame ? filter(frame) : result;
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        };
    return (FrameHandler)
        Proxy.newProxyInstance(
            FrameHandler.class.getClassLoader(), new Class<?>[] {FrameHandler.class}, calls);
  }

  /** Replaces each frame that it holds back with a heartbeat, which shows that the broker lives. */
  private Frame filter(Frame frame) throws IllegalAccessException {
    int type = FRAME_TYPE.getInt(frame);
    if (type == AMQP.FRAME_HEADER) {
      ByteBuffer header = ByteBuffer.wrap(frame.getPayload());
      long size = header.getLong(SIZE_OFFSET);
      if (size <= overflow.maxBytes()) {
        return frame;
      }
      header.putLong(SIZE_OFFSET, 0);
      arriving = new Arriving(frame, size, overflow.store().get());
      return heartbeat();
    }
    Arriving message = arriving;
    if (type != AMQP.FRAME_BODY || message == null) {
      return frame;
    }
    message.body.append(frame.getPayload());
    if (message.body.size() < message.size) {
      return heartbeat();
    }
    arriving = null;
    arrived = Optional.of(message.body);
    return message.header;
  }

  private static Frame heartbeat() {
    return new Frame(AMQP.FRAME_HEARTBEAT, 0, new byte[0]);
  }

  /** The supported library versions have no accessor in common. */
  private static Field typeField() {
    try {
      Field field = Frame.class.getDeclaredField("type");
      field.setAccessible(true);
      return field;
    } catch (NoSuchFieldException e) {
      throw new LinkageError("this version of amqp-client is not supported", e);
    }
  }
}
