// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.disk;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.concurrent.ThreadScheduler;
import io.tagbahn.server.node.InvalidConfig;
import io.tagbahn.server.node.config.NodeSettings;
import io.tagbahn.text.Causes;
import io.tagbahn.text.DurableFiles;
import io.tagbahn.text.FileState;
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
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's directory for persistent state, locked by one process at a time. Its files are checked against a
 * {@link Manifest} at the start, and written again from memory if something removes or changes them later.
 */
public final class DataDirectory implements AutoCloseable {

    static final String NODE_ID = "node-id";

    private static final Logger log = LoggerFactory.getLogger(DataDirectory.class);

    private static final String LOCK = "lock";
    private static final Duration WATCH_INTERVAL = Duration.ofSeconds(1);

    /** How closely a file is examined. */
    enum Depth {
        /** The content is read only if the attributes have changed. */
        ATTRIBUTES,
        CONTENT
    }

    /** A file that can be written again from memory. */
    interface Watched {
        void restoreIfAltered(Depth depth);
    }

    private final Path path;
    private final Manifest manifest;
    private final Optional<Instant> lastUse;
    private final DiskWriter writer = new DiskWriter();
    private final Queue<Watched> watched = new ConcurrentLinkedQueue<>();
    private final ThreadScheduler timer = new ThreadScheduler("disk-watch", ThreadScheduler.OnClose.REJECT);

    /** Held during a check of the files, and guards {@link #closed}. */
    private final Object watching = new Object();

    private boolean closed;

    @GuardedBy("this")
    private FileChannel lock;

    @GuardedBy("this")
    private String lockIdentity;

    @GuardedBy("this")
    private String id = "";

    private DataDirectory(Path path, FileChannel lock, Manifest manifest) {
        this.path = path;
        this.lock = lock;
        this.lockIdentity = FileState.of(file(LOCK)).identity();
        this.manifest = manifest;
        this.lastUse = Files.exists(path.resolve(NODE_ID))
                ? Optional.of(Instant.ofEpochMilli(file(NODE_ID).toFile().lastModified()))
                : Optional.empty();
    }

    /**
     * Creates the directory if needed, locks it, and checks its files.
     *
     * @throws UncheckedIOException if it cannot be created, another node has locked it, or it has lost data
     */
    public static DataDirectory open(Path path) {
        try {
            FileChannel lock = lock(path);
            Manifest manifest = Manifest.open(path);
            try {
                StartupCheck.run(path, manifest);
            } catch (UncheckedIOException e) {
                lock.close();
                throw e;
            }
            DataDirectory directory = new DataDirectory(path, lock, manifest);
            directory.timer.after(WATCH_INTERVAL, directory::keepWatch);
            return directory;
        } catch (IOException e) {
            throw new UncheckedIOException(message(path, e), e);
        }
    }

    /** Returns a channel that holds the lock until it is closed. */
    private static FileChannel lock(Path path) throws IOException {
        DurableFiles.createDirectories(path);
        FileChannel file = FileChannel.open(path.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (tryLock(file) == null) {
            file.close();
            throw new InUse(path);
        }
        return file;
    }

    private static final class InUse extends IOException {

        InUse(Path path) {
            super("data directory " + path.toAbsolutePath()
                    + " is in use by another node; give each node its own node.data-dir");
        }
    }

    private static String message(Path path, IOException e) {
        return e instanceof InUse ? String.valueOf(e.getMessage()) : "data directory " + path + ": " + Causes.reason(e);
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
        StoredFile file = stored(NODE_ID, DiskWriter.Content.MEMBERS);
        try {
            Optional<byte[]> content = file.read();
            String found = content.map(DataDirectory::idIn)
                    .or(() -> wanted)
                    .orElseGet(() -> String.format("node-%016x", random.nextLong()));
            if (content.isEmpty()) {
                file.replace(found + "\n");
            } else if (!NodeSettings.isNodeId(found)) {
                throw new UncheckedIOException(
                        "data directory " + path.toAbsolutePath() + ": " + NODE_ID
                                + " is damaged and contains no valid id; restore it, or delete it to start as a new node",
                        new IOException(file.path().toString()));
            } else if (wanted.isPresent() && !wanted.get().equals(found)) {
                throw NodeSettings.ID.invalid(
                        wanted.get(), "data directory " + path.toAbsolutePath() + " belongs to node " + found);
            } else {
                file.adopt(content.get());
            }
            synchronized (this) {
                id = found;
            }
            return found;
        } catch (IOException e) {
            throw new UncheckedIOException(message(path, e), e);
        }
    }

    private static String idIn(byte[] content) {
        return new String(content, StandardCharsets.UTF_8).strip();
    }

    Manifest manifest() {
        return manifest;
    }

    /** Returns a file that is watched from now on. Call once for each name. */
    StoredFile stored(String name, DiskWriter.Content kind) {
        StoredFile file = new StoredFile(this, name, kind);
        watch(file);
        return file;
    }

    void watch(Watched file) {
        watched.add(file);
    }

    /**
     * Call before each write of a file. Creates its directory, and takes the lock again if that has been removed.
     *
     * @throws IOException if another node has taken over the directory
     */
    synchronized void prepareFor(String name) throws IOException {
        if (!lock.isOpen()) {
            throw new IOException("the node has stopped");
        }
        if (!FileState.of(file(LOCK)).identity().equals(lockIdentity)) {
            if (Files.exists(file(NODE_ID))) {
                String owner = idIn(Files.readAllBytes(file(NODE_ID)));
                if (NodeSettings.isNodeId(owner) && !owner.equals(id)) {
                    throw new InUse(path);
                }
            }
            FileChannel removed = lock;
            lock = lock(path);
            lockIdentity = FileState.of(file(LOCK)).identity();
            removed.close();
            log.warn("{} was removed while the node was running; locked the directory again", file(LOCK));
        }
        if (name.equals(AccessFiles.NAME)) {
            TokenInbox.createPrivateDirectory(file(TokenInbox.FOLDER));
        } else if (OntologyFolder.holds(name)) {
            DurableFiles.createDirectories(file(OntologyFolder.NAME));
        }
    }

    private void keepWatch() {
        synchronized (watching) {
            if (!closed) {
                timer.after(WATCH_INTERVAL, this::keepWatch);
                restoreAltered(Depth.ATTRIBUTES);
            }
        }
    }

    private void restoreAltered(Depth depth) {
        if (depth == Depth.CONTENT) {
            manifest.checkContent();
        }
        writer.writeUnlessRetrying(DiskWriter.Content.MANIFEST, manifest.file(), () -> {
            prepareFor(Manifest.NAME);
            manifest.save();
        });
        watched.forEach(file -> file.restoreIfAltered(depth));
    }

    /** Checks the content of all files, since this is the last chance to write them from memory. Then unlocks. */
    @Override
    public void close() {
        synchronized (watching) {
            if (closed) {
                return;
            }
            closed = true;
            timer.close();
            restoreAltered(Depth.CONTENT);
        }
        writer.close();
        manifest.close();
        synchronized (this) {
            try {
                lock.close();
            } catch (IOException e) {
                throw new UncheckedIOException(message(path, e), e);
            }
        }
    }
}
