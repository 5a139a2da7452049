// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health.probe;

import io.netty.channel.Channel;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.tagbahn.model.HealthProbe;
import javax.net.ssl.SSLException;

/**
 * TLS of checks, which takes any certificate: a check tells nothing that others may not know, and it asks whether
 * something works, not who it is.
 */
final class ProbeTls {

    private ProbeTls() {}

    /** Made where it is needed: the first use of TLS takes a while. */
    private static final class Plain {
        static final SslContext CONTEXT = built(builder());
    }

    /** For HTTP/2, which has to be agreed upon in the handshake. */
    private static final class Http2 {
        static final SslContext CONTEXT = built(builder()
                .applicationProtocolConfig(new ApplicationProtocolConfig(
                        ApplicationProtocolConfig.Protocol.ALPN,
                        ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                        ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                        ApplicationProtocolNames.HTTP_2)));
    }

    private static SslContext built(SslContextBuilder builder) {
        try {
            return builder.build();
        } catch (SSLException e) {
            throw new IllegalStateException("every Java has TLS", e);
        }
    }

    private static SslContextBuilder builder() {
        return SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .trustManager(InsecureTrustManagerFactory.INSTANCE)
                .endpointIdentificationAlgorithm(null);
    }

    /** Puts TLS before whatever else the connection speaks. How long it may take is the check's affair. */
    static void addTo(Channel channel, ProbeInFlight probe, int port) {
        SslContext context = probe.probe instanceof HealthProbe.Grpc ? Http2.CONTEXT : Plain.CONTEXT;
        SslHandler handler = context.newHandler(channel.alloc(), probe.host, port);
        handler.setHandshakeTimeoutMillis(0);
        channel.pipeline().addFirst(handler);
    }
}
