// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.tagbahn.concurrent.Scheduler;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.NetSocket;

/** Copies bytes both ways between the client and the instance, after an upgrade such as the WebSocket handshake. */
final class Tunnel {

    private final Exchange exchange;
    private final ProxyLoop loop;
    private Scheduler.Scheduled flushLimit = () -> {};
    private int openSides = 2;

    private Tunnel(Exchange exchange, ProxyLoop loop) {
        this.exchange = exchange;
        this.loop = loop;
    }

    /** Completes the handshake. Must run in the handler of the 101 response, before further bytes are read. */
    static void open(Exchange exchange, ProxyLoop loop, HttpClientResponse response, HttpServerRequest request) {
        ConnectionGuard guard = ConnectionGuard.of(request);
        NetSocket instance = response.netSocket().pause();
        request.response()
                .putHeader(HttpHeaders.CONNECTION, HttpHeaders.UPGRADE)
                .putHeader("Upgrade", response.headers().getAll(HttpHeaders.UPGRADE));
        request.toNetSocket()
                .onComplete(
                        client -> {
                            // Without a handler, the start of a drain would close the socket. Zero means close now.
                            client.shutdownHandler(grace -> {
                                if (grace.isZero()) {
                                    guard.closeWhenFlushed();
                                }
                            });
                            Tunnel tunnel = new Tunnel(exchange, loop);
                            tunnel.copy(client, instance);
                            tunnel.copy(instance, client);
                            guard.halfClose.upgraded();
                        },
                        failure -> exchange.abort());
    }

    private void copy(NetSocket from, NetSocket to) {
        Backpressure flow = new Backpressure(loop, from, to, exchange.pausedTunnel(), exchange::abort);
        from.exceptionHandler(ProxyLoop::connectionFailed)
                .handler(flow::write)
                .closeHandler(closed -> {
                    // The close is reported ahead of the bytes that a pause has queued.
                    flow.stop();
                    from.handler(to::write).resume();
                    loop.execute(() -> sideClosed(to));
                })
                .resume();
    }

    private void sideClosed(NetSocket other) {
        if (--openSides == 0) {
            flushLimit.cancel();
            exchange.finish(101, false);
        } else {
            flushLimit = loop.after(loop.limits.stallTimeout(), exchange::abort);
            other.end();
        }
    }
}
