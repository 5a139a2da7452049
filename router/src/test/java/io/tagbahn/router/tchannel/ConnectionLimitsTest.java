// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.tchannel;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.tagbahn.router.tchannel.codec.ErrorCode;
import io.tagbahn.router.tchannel.codec.Fragmenter;
import io.tagbahn.router.tchannel.codec.Frame;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class ConnectionLimitsTest extends RouterFixture {

    private static final int BUFFER_BYTES = 8 << 20;
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(2);

    private InetSocketAddress router(int connectionsMax, int callsMax, int bufferBytes, Duration stallTimeout) {
        var limits = new TChannelConfig.Limits(connectionsMax, callsMax, bufferBytes, stallTimeout);
        return router(new TChannelConfig(ANY_PORT, List.of(), false, TChannelConfig.LEASE_DEFAULT, limits));
    }

    @Test
    void protocolViolationsCloseOnlyTheirConnection() throws IOException {
        InetSocketAddress router = router();
        Peer bystander = caller(router);
        byte[] versionThree = Peer.encode(Peer.init(false, "0.0.0.0:0"));
        versionThree[17] = 3;
        byte[] unknownType = Peer.encode(new Frame.Ping(2, false));
        unknownType[2] = 0x42;

        assertFatal(Peer.connect(router), Peer.bytes("GET / HTTP/1.1\r\n\r\n"), "expected a TChannel init");
        assertFatal(Peer.connect(router), Peer.encode(bystander.request("x", 1, new byte[0])), "init");
        assertFatal(Peer.connect(router), versionThree, "version must be 2");
        assertFatal(Peer.connect(router), Peer.encode(new Frame.Init(1, false, Map.of())), "host_port");
        assertFatal(caller(router), Peer.encode(Peer.init(false, "0.0.0.0:0")), "unexpected init");
        assertFatal(caller(router), unknownType, "unknown frame type");
        assertFatal(caller(router), new byte[] {0, 15, 3}, "at least 16");
        assertFatal(caller(router), Peer.encode(bystander.request("x", 0, new byte[0])), "ttl");
        assertFatal(
                caller(router),
                Peer.encode(new Frame.Continuation(9, false, Peer.args("", new byte[0]))),
                "unknown call");
        Peer repeating = caller(router);
        byte[] unfinished = Peer.encode(firstFrame(repeating));
        repeating.send(unfinished);
        assertFatal(repeating, unfinished, "already in use");

        bystander.expectSilence();
    }

    private static void assertFatal(Peer peer, byte[] sent, String messagePart) throws IOException {
        try (peer) {
            peer.send(sent);
            peer.expectFatal(messagePart);
        }
    }

    /** Returns the start of a request that waits for its other frames. */
    private static Frame.Part firstFrame(Peer peer) {
        return Fragmenter.split(peer.request("hyperbahn", Peer.PATIENCE_MILLIS, new byte[100_000]))
                .get(0);
    }

    @Tag("slow")
    @Test
    void stalledHandshakesAndFramesAreRefused() throws IOException {
        InetSocketAddress router = router(10, 10, BUFFER_BYTES, STALL_TIMEOUT);
        Peer silent = closing(Peer.connect(router));
        Peer idle = caller(router);
        Peer halting = caller(router);
        halting.send(new byte[] {0, 100, 3});

        silent.expectFatal("no handshake");
        halting.expectFatal("frame was not completed");
        idle.expectSilence();
    }

    @Test
    void connectionsAndCallsAreLimited() throws IOException {
        InetSocketAddress router = router(1, 1, BUFFER_BYTES, PATIENCE);
        Peer caller = caller(router);
        caller.send(firstFrame(caller));

        caller.expectError(caller.call("any", ""), ErrorCode.BUSY, "maximum of 1 calls");
        closing(Peer.connect(router)).expectFatal("maximum of 1 connections");
    }

    @Test
    void unfinishedRequestsAreLimitedPerConnectionAndInTotal() throws IOException {
        InetSocketAddress router = router(100, 100, 4 * Frame.BYTES_MAX, PATIENCE);
        Peer largest = caller(router);
        largest.send(firstFrame(largest));
        largest.send(firstFrame(largest));
        Frame.Part third = firstFrame(largest);
        largest.send(third);
        largest.expectError(third.id(), ErrorCode.BUSY, "fill its buffer");

        for (int i = 0; i < 14; i++) {
            Peer other = caller(router);
            other.send(firstFrame(other));
            other.expectSilence();
        }

        largest.expectFatal("buffers are full");
    }

    @Test
    void messagesLargerThanTheBuffersFlowWithBackpressure() throws IOException {
        byte[] body = new byte[3 * BUFFER_BYTES];
        registered("bulk").serve((peer, request) -> peer.respond(request, 0, request.body()));
        Peer caller = caller(router(10, 10, BUFFER_BYTES, PATIENCE));

        caller.sendSplit(caller.request("bulk", Peer.PATIENCE_MILLIS, body));

        assertThat(caller.readMessage().body().length).isEqualTo(body.length);
    }

    @Test
    void slowReaderIsDisconnectedWhileOthersUseTheSameInstance() throws IOException {
        byte[] flood = new byte[4 * BUFFER_BYTES];
        registered("flood")
                .serve((peer, request) ->
                        peer.respond(request, 0, request.body().length == 0 ? flood : request.body()));
        InetSocketAddress router = router(10, 10, BUFFER_BYTES, PATIENCE);
        Peer slow = caller(router);
        Peer other = caller(router);
        slow.call("flood", "");
        slow.read();

        other.call("flood", "hello");

        assertThat(other.readMessage().text()).isEqualTo("hello");
        assertThat(slow.readUntilClosed()).isLessThan(flood.length - BUFFER_BYTES);
    }

    @Tag("slow")
    @Test
    void instanceThatStopsReadingIsDisconnectedAndItsCallerCarriesOn() throws IOException {
        Backend backend = registered("deaf");
        Peer caller = caller(router(10, 10, BUFFER_BYTES, STALL_TIMEOUT));
        caller.call("deaf", "");
        Peer instance = backend.accept();
        instance.respond(instance.readMessage(), 0, new byte[0]);
        caller.readMessage();

        int id = caller.sendSplit(caller.request("deaf", Peer.PATIENCE_MILLIS, new byte[4 * BUFFER_BYTES]));

        caller.expectError(id, ErrorCode.NETWORK, "closed");
        caller.expectSilence();
        assertThatIOException().isThrownBy(instance::readMessage);
    }
}
