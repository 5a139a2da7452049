// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.security;

import io.tagbahn.net.RateLimitedLog;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.slf4j.LoggerFactory;

/** Passes datagrams through unencrypted, for clusters without keys. */
public final class PlainPackets extends PacketCipher {

    private final RateLimitedLog warning;

    public PlainPackets(LongSupplier ticker) {
        this.warning = new RateLimitedLog(LoggerFactory.getLogger(PlainPackets.class), Duration.ofMinutes(1), ticker);
    }

    @Override
    public int overheadBytes() {
        return 0;
    }

    @Override
    public byte[] seal(byte[] packet) {
        return packet;
    }

    @Override
    public Optional<byte[]> open(byte[] bytes) {
        if (bytes.length > 0 && bytes[0] == SEALED) {
            count(PacketCounter.SEALED_ELSEWHERE);
            warning.warn("dropping encrypted datagrams because this node has no keys; set cluster.keys-dir");
            return Optional.empty();
        }
        count(PacketCounter.TAKEN);
        return Optional.of(bytes);
    }
}
