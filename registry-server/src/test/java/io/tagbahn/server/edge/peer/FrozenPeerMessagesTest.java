// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.thrift.peer.Gossip;
import io.tagbahn.thrift.peer.Lookups;
import io.tagbahn.thrift.peer.Peer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.thrift.TBase;
import org.apache.thrift.TException;
import org.junit.jupiter.api.Test;

/**
 * Pins the bytes of the messages between nodes in protocol version 1. A change that fails a test here prevents old and
 * new builds from sharing a cluster.
 */
class FrozenPeerMessagesTest {

    private static final String FROZEN = "peer-messages-1.txt";

    /** The messages added since the last release. */
    private static final String ADDED = "peer-messages-1-added.txt";

    /** The number of alternatives in a union. */
    private static final int VARIANTS = 3;

    /** The messages by class name and variant. A class has several variants only if they differ. */
    static Map<String, Class<?>> messages() {
        Map<String, Class<?>> messages = new LinkedHashMap<>();
        Stream.of(Peer.class, Gossip.class, Lookups.class)
                .flatMap(service -> Arrays.stream(service.getDeclaredClasses()))
                .filter(each -> TBase.class.isAssignableFrom(each)
                        && (each.getSimpleName().endsWith("_args")
                                || each.getSimpleName().endsWith("_result")))
                .sorted(Comparator.comparing(Class::getSimpleName))
                .forEach(each -> {
                    byte[] first = AnyMessage.bytes(AnyMessage.filled(each, 0));
                    messages.put(each.getSimpleName() + " 0", each);
                    for (int variant = 1; variant < VARIANTS; variant++) {
                        if (!Arrays.equals(first, AnyMessage.bytes(AnyMessage.filled(each, variant)))) {
                            messages.put(each.getSimpleName() + " " + variant, each);
                        }
                    }
                });
        return messages;
    }

    private static Map<String, byte[]> frozen() throws IOException {
        Map<String, byte[]> frozen = read(ADDED);
        frozen.putAll(read(FROZEN));
        return frozen;
    }

    private static Map<String, byte[]> read(String file) throws IOException {
        Map<String, byte[]> frozen = new LinkedHashMap<>();
        try (InputStream in = Objects.requireNonNull(FrozenPeerMessagesTest.class.getResourceAsStream(file), file)) {
            for (String line : new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(each -> !each.startsWith("#"))
                    .toList()) {
                int end = line.lastIndexOf(' ');
                frozen.put(line.substring(0, end), AnyMessage.bytes(line.substring(end + 1)));
            }
        }
        return frozen;
    }

    @Test
    void everyMessageIsPinned() throws IOException {
        Map<String, byte[]> frozen = frozen();
        List<String> missing = messages().entrySet().stream()
                .filter(message -> !frozen.containsKey(message.getKey()))
                .map(message -> line(message.getKey(), message.getValue()))
                .toList();
        assertThat(missing).as("lines to add to %s for new messages", ADDED).isEmpty();
    }

    static String line(String name, Class<?> type) {
        int variant = Integer.parseInt(name.substring(name.indexOf(' ') + 1));
        return name + " " + AnyMessage.hex(AnyMessage.bytes(AnyMessage.filled(type, variant)));
    }

    @Test
    void pinnedBytesDecodeAsBefore() throws IOException, TException {
        Map<String, Class<?>> messages = messages();
        for (Map.Entry<String, byte[]> each : frozen().entrySet()) {
            assertThat(messages).as("messages that are understood").containsKey(each.getKey());
            byte[] again = AnyMessage.bytes(
                    AnyMessage.read(Objects.requireNonNull(messages.get(each.getKey())), each.getValue()));
            assertThat(AnyMessage.says(AnyMessage.fields(again), AnyMessage.fields(each.getValue())))
                    .as(
                            "%s: %s was said, and %s is understood",
                            each.getKey(), AnyMessage.hex(each.getValue()), AnyMessage.hex(again))
                    .isTrue();
        }
    }

    @Test
    void unknownFieldsFromANewerNodeAreSkipped() throws IOException, TException {
        Map<String, Class<?>> messages = messages();
        for (Map.Entry<String, byte[]> each : frozen().entrySet()) {
            Class<?> type = Objects.requireNonNull(messages.get(each.getKey()));
            byte[] more = AnyMessage.withLaterFields(each.getValue());
            assertThat(AnyMessage.read(type, more)).as(each.getKey()).isEqualTo(AnyMessage.read(type, each.getValue()));
        }
    }
}
