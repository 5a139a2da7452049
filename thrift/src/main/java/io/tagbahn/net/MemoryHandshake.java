// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.net;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/** A TLS handshake between two channels in memory. */
public final class MemoryHandshake {

    private MemoryHandshake() {}

    /** Completes the handshake on the calling thread, and closes both engines. */
    public static void complete(SSLEngine connecting, SSLEngine accepting) throws SSLException {
        SslHandler handler = new SslHandler(connecting);
        EmbeddedChannel client = new EmbeddedChannel(handler);
        EmbeddedChannel server = new EmbeddedChannel(new SslHandler(accepting));
        try {
            while (!client.outboundMessages().isEmpty()) {
                deliver(client, server);
                deliver(server, client);
            }
            if (!handler.handshakeFuture().isSuccess()) {
                throw new SSLException("the handshake did not finish");
            }
        } catch (DecoderException e) {
            throw new SSLException("the handshake failed", e);
        } finally {
            client.finishAndReleaseAll();
            server.finishAndReleaseAll();
        }
    }

    private static void deliver(EmbeddedChannel from, EmbeddedChannel to) {
        for (Object bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
            to.writeInbound(bytes);
        }
    }
}
