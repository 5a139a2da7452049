// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.disk;

import io.tagbahn.text.DurableFiles;
import io.tagbahn.text.FileState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file of the data directory that is always replaced as a whole. It keeps a copy of its content in memory, from which
 * it is written again if something removes or changes it. Thread-safe.
 */
final class StoredFile implements DataDirectory.Watched {

    private static final Logger log = LoggerFactory.getLogger(StoredFile.class);

    private final DataDirectory directory;
    private final String name;
    private final Path path;
    private final DiskWriter.Content kind;

    private Fingerprint fingerprint = Fingerprint.ABSENT;
    private FileState state = FileState.MISSING;
    private byte @Nullable [] copy;

    StoredFile(DataDirectory directory, String name, DiskWriter.Content kind) {
        this.directory = directory;
        this.name = name;
        this.path = directory.file(name);
        this.kind = kind;
    }

    Path path() {
        return path;
    }

    /** Takes what was read from the disk at the start as the file's content. */
    synchronized void adopt(byte[] content) {
        remember(content, Fingerprint.of(content));
        directory.manifest().put(name, fingerprint, fingerprint);
    }

    private void remember(byte[] content, Fingerprint ofContent) {
        copy = content;
        fingerprint = ofContent;
        state = FileState.of(path);
    }

    /** Returns the content, which the caller must not change, or empty if the file does not exist. */
    synchronized Optional<byte[]> read() throws IOException {
        if (copy != null) {
            return Optional.of(copy);
        }
        try {
            return Optional.of(Files.readAllBytes(path));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    /** Reads a text file at the start, and {@linkplain #adopt adopts} its content. */
    synchronized Optional<List<String>> loadLines() throws IOException {
        Optional<byte[]> content = read();
        if (content.isEmpty()) {
            return Optional.empty();
        }
        String text = StandardCharsets.UTF_8
                .newDecoder()
                .decode(ByteBuffer.wrap(content.get()))
                .toString();
        if (copy == null) {
            adopt(content.get());
        }
        return Optional.of(text.lines().toList());
    }

    /** Stops protecting a file that has turned out to be invalid, so that an operator can move it away. */
    synchronized void disown() {
        copy = null;
        fingerprint = Fingerprint.ABSENT;
        directory.manifest().put(name, fingerprint, fingerprint);
    }

    /** Returns the size of the copy in memory. */
    synchronized int copyBytes() {
        return copy == null ? 0 : copy.length;
    }

    /** Frees the copy in memory. Damage to the file can then only be reported. */
    synchronized void dropCopy() {
        copy = null;
    }

    void replace(String text) throws IOException {
        replace(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Replaces the file atomically and durably. */
    void replace(byte[] content) throws IOException {
        replace(content, true);
    }

    /** Like {@link #replace}, for a change without which nothing is lost. The earlier content stays acceptable. */
    void tidy(String text) throws IOException {
        replace(text.getBytes(StandardCharsets.UTF_8), false);
    }

    private synchronized void replace(byte[] content, boolean confirm) throws IOException {
        Fingerprint next = Fingerprint.of(content);
        directory.prepareFor(name);
        try {
            DurableFiles.replace(path, channel -> {
                DurableFiles.Content.of(content).writeTo(channel);
                directory.manifest().expect(name, next);
            });
            if (confirm) {
                directory.manifest().confirm(name, next);
            }
        } catch (IOException e) {
            // The caller may abandon the change. A file that had earlier content gets it back from the copy.
            if (fingerprint.isAbsent() && Files.isRegularFile(path)) {
                directory.manifest().put(name, Fingerprint.ABSENT, next);
                Files.deleteIfExists(path);
            }
            throw e;
        }
        remember(content, next);
    }

    @Override
    public void restoreIfAltered(DataDirectory.Depth depth) {
        if (!isIntact(depth)) {
            directory.writer().writeUnlessRetrying(kind, path, this::restore);
        }
    }

    private synchronized boolean isIntact(DataDirectory.Depth depth) {
        FileState now = FileState.of(path);
        if (fingerprint.isAbsent()
                || (depth == DataDirectory.Depth.ATTRIBUTES
                        && now.equals(state)
                        && now.bytes() == fingerprint.bytes())) {
            return true;
        }
        try {
            if (now.bytes() == fingerprint.bytes() && fingerprint.begins(path)) {
                state = now;
                return true;
            }
        } catch (IOException e) {
            log.debug("cannot read {}", path, e);
        }
        state = FileState.MISSING;
        return false;
    }

    private synchronized void restore() throws IOException {
        if (isIntact(DataDirectory.Depth.ATTRIBUTES)) {
            return;
        }
        if (copy == null) {
            throw new IOException("the file was removed or damaged, and is too large to be kept in memory;"
                    + " put it back, or upload the ontology again");
        }
        replace(copy);
        log.warn("{} was removed or changed while the node was running; wrote it again from memory", path);
    }
}
