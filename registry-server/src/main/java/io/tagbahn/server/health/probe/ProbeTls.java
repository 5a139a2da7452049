// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health.probe;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.NetUtil;
import io.tagbahn.model.HealthProbe;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;

/** TLS for probes. Any certificate is accepted, because a probe sends no secrets and tests health, not identity. */
final class ProbeTls {

    private static final Pattern ALERT = Pattern.compile("Received fatal alert: (\\w+)");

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
    static void addTo(Channel channel, ProbeInFlight probe) {
        SslContext context = probe.probe instanceof HealthProbe.Grpc ? Http2.CONTEXT : Plain.CONTEXT;
        SslHandler handler = context.newHandler(channel.alloc());
        handler.setHandshakeTimeoutMillis(0);
        SSLParameters parameters = handler.engine().getSSLParameters();
        parameters.setServerNames(serverNames(probe));
        handler.engine().setSSLParameters(parameters);
        channel.pipeline().addFirst(handler, new HandshakeFailure(probe));
    }

    /** Returns the name for SNI. It has no port and no trailing dot, and is never an IP address (RFC 6066). */
    private static List<SNIServerName> serverNames(ProbeInFlight probe) {
        String host = probe.options.serverName().isEmpty() ? probe.authority() : probe.options.serverName();
        String name = host.replaceFirst("\\.?(:\\d*)?$", "");
        if (name.contains(":") || NetUtil.isValidIpV4Address(name)) {
            return List.of();
        }
        try {
            return List.of(new SNIHostName(name.getBytes(StandardCharsets.US_ASCII)));
        } catch (IllegalArgumentException e) {
            return List.of(); // not a DNS name
        }
    }

    /** Describes an error without repeating bytes that the server sent. */
    static String describe(SSLException error) {
        if (error instanceof NotSslRecordException) {
            return "TLS error: the port does not use TLS";
        }
        Matcher alert = ALERT.matcher(String.valueOf(error.getMessage()));
        if (!alert.find()) {
            return "TLS error: " + String.valueOf(error.getMessage()).replaceAll("[^ -~]", "?");
        }
        String cause = switch (alert.group(1)) {
            case "unrecognized_name" -> "the server does not know the host name; set hostHeader";
            case "certificate_required", "bad_certificate" -> "the server requires a client certificate";
            case "protocol_version" -> "the server supports neither TLS 1.2 nor 1.3";
            case "no_application_protocol" -> "the server does not support HTTP/2";
            default -> "the server rejected the handshake";
        };
        return "TLS error: " + cause + " (" + alert.group(1) + ")";
    }

    /** Reports a failed handshake before the protocol's handlers see only a closed connection. */
    private static final class HandshakeFailure extends ChannelInboundHandlerAdapter {
        private final ProbeInFlight probe;
        private boolean connected;

        HandshakeFailure(ProbeInFlight probe) {
            this.probe = probe;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            connected = true;
            context.fireChannelActive();
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (connected && event instanceof SslHandshakeCompletionEvent handshake && !handshake.isSuccess()) {
                if (handshake.cause() instanceof SSLException error) {
                    probe.broken(error);
                } else {
                    probe.failed("TLS error: the server closed the connection during the handshake");
                }
            }
            context.fireUserEventTriggered(event);
        }
    }
}
