// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.disk;

import io.tagbahn.server.node.InvalidConfig;
import io.tagbahn.server.node.config.NodeSettings;
import io.tagbahn.text.Causes;
import io.tagbahn.text.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node's directory for persistent state, locked by one process at a time. */
public final class DataDirectory implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(DataDirectory.class);

    private static final String LOCK = "lock";
    private static final String NODE_ID = "node-id";

    private final Path path;
    private final FileChannel lockFile;
    private final FileLock lock;
    private final Optional<Instant> lastUse;
    private final DiskWriter writer = new DiskWriter();

    private DataDirectory(Path path, FileChannel lockFile, FileLock lock) {
        this.path = path;
        this.lockFile = lockFile;
        this.lock = lock;
        this.lastUse = Files.exists(path.resolve(NODE_ID))
                ? Optional.of(Instant.ofEpochMilli(file(NODE_ID).toFile().lastModified()))
                : Optional.empty();
    }

    /**
     * Creates the directory if needed, and locks it.
     *
     * @throws UncheckedIOException if it cannot be created or another node has locked it
     */
    public static DataDirectory open(Path path) {
        try {
            DurableFiles.createDirectories(path);
            FileChannel file =
                    FileChannel.open(path.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            FileLock lock = tryLock(file);
            if (lock == null) {
                file.close();
                throw new IOException("data directory " + path.toAbsolutePath()
                        + " is in use by another node; give each node its own node.data-dir");
            }
            return new DataDirectory(path, file, lock);
        } catch (IOException e) {
            throw new UncheckedIOException(message(path, e), e);
        }
    }

    private static String message(Path path, IOException e) {
        String message = String.valueOf(e.getMessage());
        return message.startsWith("data directory") ? message : "data directory " + path + ": " + Causes.reason(e);
    }

    private static @Nullable FileLock tryLock(FileChannel file) throws IOException {
        try {
            return file.tryLock();
        } catch (OverlappingFileLockException e) {
            return null; // locked by another node in this JVM
        }
    }

    /** Returns the last time at which an earlier process is known to have run here, or empty if the node is new. */
    public Optional<Instant> lastUse() {
        return lastUse;
    }

    /** Records a time for the next process's {@link #lastUse}. A failure only leaves an earlier time in place. */
    public void markUsed(Instant now) {
        try {
            Files.setLastModifiedTime(file(NODE_ID), FileTime.from(now));
        } catch (IOException e) {
            log.debug("cannot set the modification time of {}", file(NODE_ID), e);
        }
    }

    public DiskWriter writer() {
        return writer;
    }

    public Path file(String name) {
        return path.resolve(name);
    }

    /**
     * Returns the stored node id, storing one first if the directory is new.
     *
     * @param wanted the configured id; if empty, a new directory gets a random one
     * @throws InvalidConfig if the directory belongs to a different node
     */
    public String nodeId(Optional<String> wanted, RandomGenerator random) {
        Path file = file(NODE_ID);
        try {
            if (Files.exists(file)) {
                String stored = Files.readString(file, StandardCharsets.UTF_8).strip();
                if (!NodeSettings.isNodeId(stored)) {
                    throw new UncheckedIOException(
                            "data directory " + path.toAbsolutePath() + ": " + NODE_ID
                                    + " is damaged and contains no valid id; restore it, or delete it to start as a new node",
                            new IOException(file.toString()));
                }
                if (wanted.isPresent() && !wanted.get().equals(stored)) {
                    throw NodeSettings.ID.invalid(
                            wanted.get(), "data directory " + path.toAbsolutePath() + " belongs to node " + stored);
                }
                return stored;
            }
            String id = wanted.orElseGet(() -> String.format("node-%016x", random.nextLong()));
            replace(file, id + "\n");
            return id;
        } catch (IOException e) {
            throw new UncheckedIOException(message(path, e), e);
        }
    }

    /** Replaces a file atomically: it always has either the complete old text or the complete new text. */
    static void replace(Path file, String text) throws IOException {
        DurableFiles.replace(file, DurableFiles.Content.of(text));
    }

    @Override
    public void close() {
        try {
            if (lockFile.isOpen()) {
                writer.close();
                lock.release();
                lockFile.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(message(path, e), e);
        }
    }
}
