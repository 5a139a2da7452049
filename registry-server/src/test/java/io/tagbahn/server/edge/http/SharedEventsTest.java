// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.tagbahn.server.edge.http.Events.Data;
import io.tagbahn.server.edge.http.Events.Event;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class SharedEventsTest {

    private final UnpooledByteBufAllocator memory = new UnpooledByteBufAllocator(true);
    private final SharedEvents events = new SharedEvents(memory);
    private final AtomicInteger written = new AtomicInteger();
    private final List<ByteBuf> sent = new ArrayList<>();

    @AfterEach
    void everythingIsLetGoOf() {
        sent.forEach(ByteBuf::release);
        events.close();
        assertThat(memory.metric().usedDirectMemory()).isZero();
    }

    private ByteBuf send(String token, String told) {
        Data data = new Data(told, json -> {
            written.incrementAndGet();
            json.writeString(told);
        });
        ByteBuf bytes = events.bytes(new Event(token, Optional.of(data)), data);
        sent.add(bytes);
        return bytes;
    }

    private static String text(ByteBuf bytes) {
        return bytes.toString(StandardCharsets.UTF_8);
    }

    @Test
    void identicalEventIsEncodedOnceForAllReaders() {
        long one = send("w1", "a").readableBytes();
        for (int i = 0; i < 2_000; i++) {
            assertThat(text(send("w1", "a"))).isEqualTo("id: w1\nevent: change\ndata: \"a\"\n\n");
        }
        assertThat(written).hasValue(1);
        assertThat(memory.metric().usedDirectMemory()).isBetween(one, 10 * one);
    }

    @Test
    void readersConsumeTheBytesIndependently() {
        for (int i = 0; i < 3; i++) {
            ByteBuf bytes = send("w1", "a");
            assertThat(text(bytes)).endsWith("data: \"a\"\n\n");
            bytes.skipBytes(bytes.readableBytes());
        }
    }

    // Two subscribers with different queries or permissions can share a token but get different events.
    @Test
    void differentResultsWithOneTokenAreNotShared() {
        assertThat(text(send("w1", "a"))).endsWith("data: \"a\"\n\n");
        assertThat(text(send("w1", "b"))).endsWith("data: \"b\"\n\n");
        assertThat(text(send("w2", "a"))).startsWith("id: w2\n");
        assertThat(written).hasValue(3);
    }

    @Test
    void countLimitKeepsTheMostRecentlySent() {
        for (int i = 0; i < SharedEvents.EVENTS_MAX; i++) {
            send("w" + i, "a");
        }
        send("w0", "a");
        send("w-new", "a");
        assertThat(events.count()).isEqualTo(SharedEvents.EVENTS_MAX);
        int before = written.get();
        send("w0", "a");
        assertThat(written).hasValue(before);
        send("w1", "a");
        assertThat(written).hasValue(before + 1);
    }

    @Test
    void cachedBytesAreBounded() {
        String half = "x".repeat(SharedEvents.BYTES_MAX / 2);
        send("w1", half);
        send("w2", half);
        assertThat(events.count()).isEqualTo(1);
        send("w3", half + half);
        assertThat(events.count()).isEqualTo(1);
        assertThat(written).hasValue(3);
    }

    @Test
    void evictedEventIsReleasedWhileItsLastReadersFinish() {
        ByteBuf slow = send("w1", "a");
        send("w2", "a");
        events.sweep();
        assertThat(events.count()).isEqualTo(2);
        send("w2", "a");
        events.sweep();
        assertThat(events.count()).isEqualTo(1);
        assertThat(text(slow)).endsWith("data: \"a\"\n\n");
        events.sweep();
        assertThat(events.count()).isZero();
    }
}
