package io.gleaner.coordinator.gateway;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies what one connection receives to its peer, and stops reading while the peer cannot keep up.
 * The relays of both directions run on the same thread.
 */
// A failed write or close ends the connection, which channelInactive handles.
@SuppressWarnings("FutureReturnValueIgnored")
final class Relay extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(Relay.class);

  private final InetSocketAddress server;

  /** What the client sent together with the end of its handshake, before there was a peer. */
  private final List<Object> early = new ArrayList<>();

  private @Nullable Channel peer;

  private Relay(InetSocketAddress server, @Nullable Channel peer) {
    this.server = server;
    this.peer = peer;
  }

  /** Returns the relay for a client, which connects to the server after the TLS handshake. */
  static Relay to(InetSocketAddress server) {
    return new Relay(server, null);
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess()) {
      Channel client = context.channel();
      client.config().setAutoRead(false);
      ChannelFuture connecting =
          new Bootstrap()
              .group(client.eventLoop())
              .channel(NioSocketChannel.class)
              .handler(new Relay(server, client))
              .connect(server);
      connecting.addListener(done -> connected(client, connecting));
    }
  }

  private void connected(Channel client, ChannelFuture connection) {
    Channel upstream = connection.channel();
    if (!connection.isSuccess() || !client.isActive()) {
      client.close();
      upstream.close();
      return;
    }
    peer = upstream;
    early.forEach(upstream::write);
    early.clear();
    upstream.flush();
    client.config().setAutoRead(true);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    if (peer == null) {
      early.add(bytes);
    } else {
      peer.write(bytes);
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    if (peer != null) {
      peer.flush();
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (peer != null) {
      peer.config().setAutoRead(context.channel().isWritable());
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    early.forEach(ReferenceCountUtil::release);
    early.clear();
    if (peer != null) {
      peer.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    LOG.debug(
        "Closing the connection with {}: {}", context.channel().remoteAddress(), cause.toString());
    context.close();
  }
}
