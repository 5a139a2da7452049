// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.function.Consumer;

/** Reports a connection's first bytes, before the handlers that follow see them, and then removes itself. */
final class FirstRead extends ChannelInboundHandlerAdapter {

    private final Consumer<ByteBuf> listener;

    /** @param listener may add handlers after this one; must not consume the bytes */
    FirstRead(Consumer<ByteBuf> listener) {
        this.listener = listener;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        listener.accept((ByteBuf) message);
        context.fireChannelRead(message);
        context.pipeline().remove(this);
    }
}
