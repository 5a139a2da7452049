// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.tagbahn.net.TlsContext;
import io.vertx.core.net.SSLEngineOptions;
import io.vertx.core.spi.tls.SslContextFactory;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;

/**
 * Makes Vert.x take each accepted connection's engine from the current {@link TlsContext}. Vert.x's own reloading cannot change
 * between BoringSSL and the JDK, and keeps old contexts in a cache.
 */
final class ListenerEngines extends SSLEngineOptions {

    private final Supplier<TlsContext> current;

    ListenerEngines(Supplier<TlsContext> current) {
        this.current = current;
    }

    @Override
    public SSLEngineOptions copy() {
        return new ListenerEngines(current);
    }

    @Override
    public SslContextFactory sslContextFactory() {
        return CurrentContext::new;
    }

    private final class CurrentContext extends SslContext {
        @Override
        public boolean isClient() {
            return false;
        }

        @Override
        public SSLEngine newEngine(ByteBufAllocator allocator) {
            return current.get().newEngine();
        }

        @Override
        public SSLEngine newEngine(ByteBufAllocator allocator, String peerHost, int peerPort) {
            return newEngine(allocator);
        }

        @Override
        @SuppressWarnings("deprecation") // Netty has deprecated the type, but still requires the method.
        public io.netty.handler.ssl.ApplicationProtocolNegotiator applicationProtocolNegotiator() {
            return () -> ProxyTls.APPLICATION_PROTOCOLS;
        }

        @Override
        public List<String> cipherSuites() {
            throw new UnsupportedOperationException("the cipher suites depend on the engine");
        }

        @Override
        public SSLSessionContext sessionContext() {
            throw new UnsupportedOperationException("the session context depends on the engine");
        }
    }
}
