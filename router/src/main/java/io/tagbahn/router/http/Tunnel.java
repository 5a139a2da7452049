// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.tagbahn.concurrent.Scheduler;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.NetSocket;
import java.util.ArrayList;
import java.util.List;

/** Copies bytes both ways between the client and the instance, after a WebSocket handshake. */
final class Tunnel {

    private final Exchange exchange;
    private final ProxyLoop loop;
    private final List<Backpressure> flows = new ArrayList<>(2);

    private Tunnel(Exchange exchange, ProxyLoop loop) {
        this.exchange = exchange;
        this.loop = loop;
    }

    /** Completes the handshake. Must run in the handler of the 101 response, before further bytes are read. */
    static void open(Exchange exchange, ProxyLoop loop, HttpClientResponse response, HttpServerRequest request) {
        NetSocket instance = response.netSocket().pause();
        request.response()
                .putHeader(HttpHeaders.CONNECTION, HttpHeaders.UPGRADE)
                .putHeader(HttpHeaders.UPGRADE, HttpHeaders.WEBSOCKET);
        request.toNetSocket()
                .onComplete(
                        client -> {
                            Tunnel tunnel = new Tunnel(exchange, loop);
                            // The exchange ends with the client's connection, at the latest when a drain is over.
                            client.shutdownHandler(draining -> {});
                            client.closeHandler(closed -> tunnel.close(instance));
                            tunnel.copy(client, instance);
                            tunnel.copy(instance, client);
                        },
                        failure -> exchange.clientGone());
    }

    private void copy(NetSocket from, NetSocket to) {
        Backpressure flow = new Backpressure(loop, from, to, exchange::clientStalled);
        flows.add(flow);
        from.exceptionHandler(ProxyLoop::connectionFailed)
                .handler(flow::write)
                .endHandler(done -> {
                    flow.stop();
                    to.end();
                })
                .resume();
    }

    private void close(NetSocket instance) {
        flows.forEach(Backpressure::stop);
        Scheduler.Scheduled limit = loop.after(loop.limits.stallTimeout(), () -> exchange.finish(101, false));
        instance.handler(null).resume().end().onComplete(flushed -> {
            limit.cancel();
            exchange.finish(101, false);
        });
    }
}
