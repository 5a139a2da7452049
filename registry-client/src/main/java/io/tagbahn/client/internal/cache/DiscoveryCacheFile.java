// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.cache;

import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.internal.cache.DiscoveryCache.CachedResult;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.RegistryException;
import io.tagbahn.text.Causes;
import io.tagbahn.text.DurableFiles;
import io.tagbahn.text.FileState;
import io.tagbahn.text.Sha256;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Persists cached discovery results across restarts. Layout: magic number, format version, CRC-32C of the body, body
 * ({@link ThriftCacheCodec}).
 *
 * <p>The file is replaced atomically. A file that is unreadable, corrupt or of another version is logged, ignored and
 * later overwritten. Version 1 holds only results of the default namespace. Any other result makes the file version 2,
 * which clients that do not know namespaces ignore. The body ends with a digest of the writer's token, because a token
 * can choose the namespace.
 */
public final class DiscoveryCacheFile {

    private static final int MAGIC = 0x5442_4b41;
    private static final int VERSION_PLAIN = 1;
    private static final int VERSION_SCOPED = 2;
    private static final long UNUSABLE_TOKEN = -1;
    private static final int HEAD_BYTES = 2 * Integer.BYTES + Long.BYTES;
    private static final Logger log = LoggerFactory.getLogger(DiscoveryCacheFile.class);

    private final Path path;
    private final long bytesMax;
    private final InstantSource clock;
    private final RegistryClientConfig config;
    private volatile Optional<FileState> known = Optional.empty();

    /** @param bytesMax maximum file size for reading and writing */
    public DiscoveryCacheFile(Path path, long bytesMax, InstantSource clock, RegistryClientConfig config) {
        this.path = path;
        this.bytesMax = bytesMax;
        this.clock = clock;
        this.config = config;
    }

    List<CachedResult<?>> read() {
        try {
            if (!Files.exists(path)) {
                return List.of();
            }
            if (Files.size(path) > bytesMax) {
                throw new IOException("file size must be at most " + bytesMax + " bytes, got " + Files.size(path));
            }
            ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(path));
            if (bytes.remaining() < HEAD_BYTES || bytes.getInt() != MAGIC) {
                throw new IOException("not a discovery cache file");
            }
            int version = bytes.getInt();
            if (version != VERSION_PLAIN && version != VERSION_SCOPED) {
                throw new IOException("unsupported format version " + version + ", expected at most " + VERSION_SCOPED);
            }
            long sum = bytes.getLong();
            if (sum != sum(bytes.duplicate())) {
                throw new IOException("checksum mismatch");
            }
            DataInputStream in =
                    new DataInputStream(new ByteArrayInputStream(bytes.array(), bytes.position(), bytes.remaining()));
            List<CachedResult<?>> results = ThriftCacheCodec.fromBytes(in, clock.millis(), tokenDigest());
            known = Optional.of(FileState.of(path));
            return results.stream().<CachedResult<?>>map(this::forThisClient).toList();
        } catch (IOException e) {
            log.warn("ignoring discovery cache file {}: {}", path, Causes.reason(e));
            return List.of();
        }
    }

    /** A plain result belongs to the default namespace, so it gets the key that this client uses there. */
    private CachedResult<?> forThisClient(CachedResult<?> cached) {
        return ThriftCacheCodec.isPlain(cached)
                ? cached.scoped(config.namespace().map(named -> Namespace.DEFAULT), config.fallback())
                : cached;
    }

    /** Returns the first 64 bits of the SHA-256 hash of the current token, if there is one. */
    private long tokenDigest() {
        try {
            Optional<String> token = config.token().token();
            return token.isEmpty()
                    ? ThriftCacheCodec.NO_TOKEN
                    : Long.parseUnsignedLong(Sha256.of(token.get()), 0, 16, 16);
        } catch (RegistryException e) {
            return UNUSABLE_TOKEN; // calls report the error
        }
    }

    /** Replaces the file. On failure, the old file is unchanged. */
    void write(List<CachedResult<?>> results) throws IOException {
        byte[] body = ThriftCacheCodec.toBytes(results, clock.millis(), tokenDigest());
        if (body.length + (long) HEAD_BYTES > bytesMax) {
            throw new IOException("cached results take " + body.length + " bytes; the file size limit is " + bytesMax);
        }
        byte[] whole = ByteBuffer.allocate(HEAD_BYTES + body.length)
                .putInt(MAGIC)
                .putInt(results.stream().allMatch(ThriftCacheCodec::isPlain) ? VERSION_PLAIN : VERSION_SCOPED)
                .putLong(sum(ByteBuffer.wrap(body)))
                .put(body)
                .array();
        if (known.isPresent()) {
            // The directory was there, so its absence is not a mistake in the setting.
            DurableFiles.createDirectories(
                    Objects.requireNonNull(path.toAbsolutePath().getParent()));
        }
        DurableFiles.replacePrivate(path, DurableFiles.Content.of(whole));
        known = Optional.of(FileState.of(path));
    }

    /** Returns true if the file has been removed or changed since it was last read or written. */
    boolean wasAltered() {
        return known.filter(state -> !state.equals(FileState.of(path))).isPresent();
    }

    private static long sum(ByteBuffer bytes) {
        CRC32C sum = new CRC32C();
        sum.update(bytes);
        return sum.getValue();
    }
}
