// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.security;

import io.tagbahn.net.RateLimitedLog;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import org.slf4j.LoggerFactory;

/**
 * Encrypts datagrams with AES-256-GCM. The format is {@code 0xE1 | 12-byte nonce | ciphertext | 16-byte tag}.
 *
 * <p>The associated data is the first byte and the cluster name, so two clusters that share a key reject each other's
 * packets. The first key of the key ring encrypts; all keys are tried for decryption.
 *
 * <p>A nonce is an 8-byte random prefix and a 4-byte packet counter. Each process picks a prefix at startup and
 * whenever the counter is exhausted. Among n prefixes under one key, the probability of a collision is below n² / 2^65,
 * or 3 in 10^8 for a million starts. Fully random nonces would allow only 2^32 packets per key (NIST SP 800-38D), which
 * 1,000 idle members send in a week, and a counter on disk could be lost. The receiver uses prefix and counter as
 * sender and sequence number for replay protection.
 */
public final class AesGcmPackets extends PacketCipher {

    static final int NONCE_BYTES = 12;
    static final int TAG_BYTES = 16;
    static final int OVERHEAD_BYTES = 1 + NONCE_BYTES + TAG_BYTES;

    /** Longer datagrams are dropped without decryption; members send at most 1,400 bytes. */
    static final int SEALED_BYTES_MAX = 2_048;

    /** Highest counter value under one nonce prefix. */
    private static final long COUNTER_MAX = 0xFFFF_FFFFL;

    private final Supplier<List<SecretKey>> keys;
    private final byte[] associated;
    private final RandomGenerator random;
    private final Cipher sealing;
    private final Cipher opening;
    private final ReplayWindow window = new ReplayWindow();
    private final RateLimitedLog warning;
    private long noncePrefix;
    private long counter;

    /**
     * Creates a cipher with a new nonce prefix.
     *
     * @param keys supplies the current key ring, primary key first
     * @param random must be cryptographically strong
     */
    public AesGcmPackets(Supplier<List<SecretKey>> keys, String cluster, RandomGenerator random, LongSupplier ticker) {
        this(keys, cluster, random, ticker, 0);
    }

    /** Starts the packet counter at {@code counter}, for tests. */
    AesGcmPackets(
            Supplier<List<SecretKey>> keys, String cluster, RandomGenerator random, LongSupplier ticker, long counter) {
        this.keys = keys;
        byte[] name = cluster.getBytes(StandardCharsets.UTF_8);
        this.associated =
                ByteBuffer.allocate(1 + name.length).put(SEALED).put(name).array();
        this.random = random;
        this.sealing = cipher();
        this.opening = cipher();
        this.warning = new RateLimitedLog(LoggerFactory.getLogger(AesGcmPackets.class), Duration.ofMinutes(1), ticker);
        this.noncePrefix = random.nextLong();
        this.counter = counter;
    }

    private static Cipher cipher() {
        try {
            return Cipher.getInstance("AES/GCM/NoPadding");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM does not provide AES-GCM", e);
        }
    }

    @Override
    public int overheadBytes() {
        return OVERHEAD_BYTES;
    }

    @Override
    public byte[] seal(byte[] packet) {
        if (counter > COUNTER_MAX) {
            noncePrefix = random.nextLong();
            counter = 0;
        }
        byte[] sealed = new byte[packet.length + OVERHEAD_BYTES];
        ByteBuffer.wrap(sealed).put(SEALED).putLong(noncePrefix).putInt((int) counter);
        counter++;
        try {
            sealing.init(
                    Cipher.ENCRYPT_MODE,
                    keys.get().get(0),
                    new GCMParameterSpec(TAG_BYTES * Byte.SIZE, sealed, 1, NONCE_BYTES));
            sealing.updateAAD(associated);
            sealing.doFinal(packet, 0, packet.length, sealed, 1 + NONCE_BYTES);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot encrypt a packet of " + packet.length + " bytes", e);
        }
        return sealed;
    }

    @Override
    public Optional<byte[]> open(byte[] bytes) {
        if (bytes.length < OVERHEAD_BYTES || bytes.length > SEALED_BYTES_MAX || bytes[0] != SEALED) {
            count(PacketCounter.UNSEALED);
            warning.warn("dropping unencrypted datagrams; the sender is a node without "
                    + "cluster.keys-dir or is not a cluster member");
            return Optional.empty();
        }
        Optional<byte[]> packet = keys.get().stream()
                .map(key -> open(bytes, key))
                .flatMap(Optional::stream)
                .findFirst();
        if (packet.isEmpty()) {
            count(PacketCounter.UNOPENED);
            warning.warn("dropping datagrams that no key in cluster.keys-dir decrypts; the sender "
                    + "has other keys or is not a member of this cluster");
            return packet;
        }
        ByteBuffer nonce = ByteBuffer.wrap(bytes, 1, NONCE_BYTES);
        if (!window.take(nonce.getLong(), Integer.toUnsignedLong(nonce.getInt()))) {
            count(PacketCounter.REPLAYED);
            return Optional.empty();
        }
        count(PacketCounter.TAKEN);
        return packet;
    }

    private Optional<byte[]> open(byte[] bytes, SecretKey key) {
        try {
            opening.init(Cipher.DECRYPT_MODE, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, bytes, 1, NONCE_BYTES));
            opening.updateAAD(associated);
            return Optional.of(opening.doFinal(bytes, 1 + NONCE_BYTES, bytes.length - 1 - NONCE_BYTES));
        } catch (AEADBadTagException e) {
            return Optional.empty();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot decrypt a packet of " + bytes.length + " bytes", e);
        }
    }
}
