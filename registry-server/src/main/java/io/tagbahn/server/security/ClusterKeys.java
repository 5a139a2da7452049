// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.security;

import io.tagbahn.concurrent.Threads;
import io.tagbahn.net.ReloadedFiles;
import io.tagbahn.net.TlsIdentity;
import io.tagbahn.net.TlsProvider;
import io.tagbahn.text.Sha256;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import javax.crypto.SecretKey;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys of a running node, loaded from its key directory at startup and reloaded whenever a file changes.
 *
 * <p>If the files are unusable, for example while they are being replaced, the previous keys stay in use. A certificate
 * is loaded only with its matching key, so the files can be replaced one at a time.
 */
public final class ClusterKeys implements AutoCloseable {

    private static final Duration POLL = Duration.ofSeconds(2);
    private static final Duration EXPIRY_NOTICE = Duration.ofDays(30);

    private static final Logger log = LoggerFactory.getLogger(ClusterKeys.class);

    private final Path directory;
    private final String cluster;
    private final String node;
    private final InstantSource clock;
    private final ScheduledThreadPoolExecutor watch;
    private final LongAdder reloads = new LongAdder();
    private final ReloadedFiles<NodeKeys> keys;
    private Instant expiryWarnedAt = Instant.MIN;

    private ClusterKeys(Path directory, String cluster, String node, InstantSource clock) throws BadKeys {
        this.directory = directory;
        this.cluster = cluster;
        this.node = node;
        this.clock = clock;
        this.keys = new ReloadedFiles<>(
                "the cluster keys",
                NodeKeys.FILES.stream().map(directory::resolve).toList(),
                current -> NodeKeys.read(directory, cluster, node, current),
                log::warn);
        logLoaded("loaded");
        this.watch = new ScheduledThreadPoolExecutor(1, Threads.daemon("keys-watch"));
    }

    /**
     * Loads the keys and starts polling the directory for changes.
     *
     * @param node id of the node that uses the keys
     * @throws BadKeys if a file is missing or corrupt, or the certificate is not for this node
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the task ends with its executor
    public static ClusterKeys open(Path directory, String cluster, String node, InstantSource clock) throws BadKeys {
        ClusterKeys opened = new ClusterKeys(directory, cluster, node, clock);
        opened.watch.scheduleWithFixedDelay(opened::refresh, POLL.toMillis(), POLL.toMillis(), TimeUnit.MILLISECONDS);
        return opened;
    }

    /** Reloads the keys if their files have changed. Thread-safe. */
    synchronized void refresh() {
        NodeKeys previous = keys.current();
        if (keys.refresh()) {
            previous.releaseBoringSsl();
            reloads.increment();
            logLoaded("reloaded");
            identity().rotation().ifPresent(log::warn);
        }
        warnOfExpiry();
    }

    /** Reloads the keys even if their files seem unchanged. */
    public synchronized void reload() {
        keys.invalidate();
        refresh();
    }

    private void warnOfExpiry() {
        Instant ends = expiresAt();
        Instant now = clock.instant();
        if (identity().expiresSoon(EXPIRY_NOTICE, now) && now.isAfter(expiryWarnedAt.plus(Duration.ofDays(1)))) {
            expiryWarnedAt = now;
            log.warn(
                    "the certificate of node {} expires at {}; run 'tagbahn keys rotate' before "
                            + "then, or nodes cannot open connections to each other",
                    node,
                    ends);
        }
    }

    private void logLoaded(String action) {
        NodeKeys current = keys.current();
        log.info(
                "node {} {} the keys in {}: certificate {} valid until {}, {} gossip key(s), primary key {}; TLS uses {}",
                node,
                action,
                directory,
                current.name(),
                expiresAt(),
                current.packets().size(),
                fingerprint(current.packets().get(0)),
                current.accepting().implementation());
    }

    /** Returns a short hash that identifies a key without revealing it. */
    private static String fingerprint(SecretKey key) {
        return Sha256.of(key.getEncoded()).substring(0, 8);
    }

    /** Returns the current gossip keys, primary key first. */
    List<SecretKey> packetKeys() {
        return keys.current().packets();
    }

    /** Creates a cipher for this process's datagrams. */
    public PacketCipher packets(RandomGenerator random, LongSupplier ticker) {
        return new AesGcmPackets(this::packetKeys, cluster, random, ticker);
    }

    /** Returns the server side of TLS between nodes. */
    public TlsProvider accepting() {
        return new PeerTls(keys::current, false, cluster, Optional.empty());
    }

    /**
     * Returns the client side of TLS between nodes.
     *
     * @param expected id of the node to connect to, if known
     */
    public TlsProvider connecting(Optional<String> expected) {
        return new PeerTls(keys::current, true, cluster, expected);
    }

    /** Returns the client side of TLS for asking a seed's public port for its gossip address. */
    public TlsProvider seeking() {
        return SeedTls.of(() -> keys.current().seeking());
    }

    NodeKeys current() {
        return keys.current();
    }

    /** Returns the number of successful reloads. */
    public long reloads() {
        return reloads.sum();
    }

    /** Returns the number of failed reloads. */
    public long reloadsFailed() {
        return keys.failures();
    }

    /** Returns when the node's certificate or one of its issuers expires. */
    public Instant expiresAt() {
        return identity().expiresAt();
    }

    public TlsIdentity identity() {
        return keys.current().identity();
    }

    @Override
    public void close() {
        watch.shutdownNow();
        keys.current().releaseBoringSsl();
    }
}
