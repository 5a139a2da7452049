// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.tagbahn.net.EventLoops;
import io.tagbahn.net.MemoryHandshake;
import io.tagbahn.net.ThrowawayTls;
import io.tagbahn.rpc.codec.BufferProtocol;
import java.io.IOException;
import java.security.GeneralSecurityException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.apache.thrift.TBase;
import org.apache.thrift.TException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the steps of a call without a peer, so that the JVM loads their code before any deadline runs. Nothing is sent. */
public final class RpcWarmUp {

    private static final Logger log = LoggerFactory.getLogger(RpcWarmUp.class);

    private static volatile boolean tlsLoaded;

    private RpcWarmUp() {}

    /** Creates a socket channel and closes it unconnected. */
    public static void createChannel(EventLoops loops) {
        loops.hostLookup().getResolver(loops.group().next());
        new Bootstrap()
                .group(loops.group())
                .channel(NioSocketChannel.class)
                .handler(new ChannelInboundHandlerAdapter())
                .register()
                .addListener(ChannelFutureListener.CLOSE);
    }

    /** Encodes a struct, and decodes it into itself. */
    public static void encodeAndDecode(TBase<?, ?> struct, RpcClientConfig config) throws TException {
        BufferProtocol protocol = BufferProtocol.of(config.form().compact(), config.message());
        ByteBuf buffer = ByteBufAllocator.DEFAULT.directBuffer();
        try {
            protocol.writeTo(buffer);
            struct.write(protocol);
            protocol.writeMessageEnd();
            protocol.readFrom(buffer);
            struct.read(protocol);
        } finally {
            protocol.done();
            buffer.release();
        }
    }

    /** Loads the code for both ends of a TLS connection, unless that has been done. A failure leaves it to the first connection. */
    public static void loadTls() {
        if (tlsLoaded) {
            return;
        }
        try {
            handshake();
        } catch (GeneralSecurityException | IOException | RuntimeException e) {
            log.info("cannot warm up TLS, so the first connection will take longer: {}", e.toString());
        }
        tlsLoaded = true;
    }

    /** Completes a TLS handshake between two channels in memory. */
    private static void handshake() throws GeneralSecurityException, IOException {
        SSLContext context = ThrowawayTls.newContext();
        SSLEngine connecting = context.createSSLEngine(ThrowawayTls.HOST, 0);
        connecting.setUseClientMode(true);
        // The first check of a host name parses all of the JDK's root certificates.
        SSLParameters parameters = connecting.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        connecting.setSSLParameters(parameters);
        SSLEngine accepting = context.createSSLEngine();
        accepting.setUseClientMode(false);
        MemoryHandshake.complete(connecting, accepting);
    }
}
