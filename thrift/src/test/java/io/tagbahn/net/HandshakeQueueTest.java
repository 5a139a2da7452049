// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class HandshakeQueueTest {

    private static final String RECORD = "16030100020100";

    private final EmbeddedChannel loop = new EmbeddedChannel();
    private final List<EmbeddedChannel> connections = new ArrayList<>();
    private final List<Long> waits = new ArrayList<>();
    private long nowNanos;
    private final HandshakeQueue queue = new HandshakeQueue(loop.eventLoop(), () -> nowNanos, waits::add);

    @AfterEach
    void close() {
        connections.forEach(EmbeddedChannel::finishAndReleaseAll);
    }

    @Test
    void everyTurnReportsTheLongestWait() {
        send(connect(), RECORD);
        nowNanos = 70;
        send(connect(), RECORD);
        nowNanos = 100;

        loop.runPendingTasks();
        loop.runPendingTasks();

        assertThat(waits).containsExactly(100L, 100L);
    }

    @Test
    void waitOfAClientThatGivesUpIsReported() {
        EmbeddedChannel connection = connect();
        send(connection, RECORD);
        nowNanos = 100;

        connection.finishAndReleaseAll();

        assertThat(waits).containsExactly(100L);
    }

    @Test
    void slowClientWaitsOnlyFromItsLastByte() {
        EmbeddedChannel connection = connect();
        for (int i = 0; i < RECORD.length(); i += 2) {
            loop.runPendingTasks();
            nowNanos += 100;
            send(connection, RECORD.substring(i, i + 2));
        }
        assertThat(connection.inboundMessages()).isEmpty();
        nowNanos += 5;

        loop.runPendingTasks();

        assertThat(connection.inboundMessages()).hasSize(1);
        assertThat(waits).containsExactly(5L);
    }

    private EmbeddedChannel connect() {
        EmbeddedChannel connection = new EmbeddedChannel(queue.newGate(HandshakeQueue.Peer.CLIENT));
        connections.add(connection);
        return connection;
    }

    private static void send(EmbeddedChannel connection, String hex) {
        connection.writeInbound(Unpooled.wrappedBuffer(HexFormat.of().parseHex(hex)));
    }
}
