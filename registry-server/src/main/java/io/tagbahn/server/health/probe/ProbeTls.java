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

/** TLS for probes. Any certificate is accepted, because a probe sends no secrets and tests health, not identity. */
final class ProbeTls {

    private ProbeTls() {}

    /** Initialized lazily, because setting up TLS is slow. */
    private static final class Plain {
        static final SslContext CONTEXT = built(builder());
    }

    /** The context for HTTP/2, which is negotiated with ALPN. */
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
            throw new IllegalStateException("TLS is not available in this JVM", e);
        }
    }

    private static SslContextBuilder builder() {
        return SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .trustManager(InsecureTrustManagerFactory.INSTANCE)
                .endpointIdentificationAlgorithm(null);
    }

    /** Adds TLS at the front of the pipeline. The probe's timeout also covers the handshake. */
    static void addTo(Channel channel, ProbeInFlight probe, int port) {
        SslContext context = probe.probe instanceof HealthProbe.Grpc ? Http2.CONTEXT : Plain.CONTEXT;
        SslHandler handler = context.newHandler(channel.alloc(), probe.host, port);
        handler.setHandshakeTimeoutMillis(0);
        channel.pipeline().addFirst(handler);
    }
}
