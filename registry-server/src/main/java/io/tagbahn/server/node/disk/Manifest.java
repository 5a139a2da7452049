// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.disk;

import io.tagbahn.text.Causes;
import io.tagbahn.text.DurableFiles;
import io.tagbahn.text.FileState;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records what each file of the data directory must contain. No file can tell by itself that it has lost its end or is
 * an older copy. Thread-safe.
 *
 * <p>After a header with the fingerprint of the rest, each line has two fingerprints and a file name. The file must
 * match one of them. They differ while the file is being replaced, so that a crash at any moment leaves a valid
 * directory. A write is acknowledged only after the manifest has confirmed it.
 */
final class Manifest {

    static final String NAME = "manifest";

    private static final Logger log = LoggerFactory.getLogger(Manifest.class);

    private static final String TITLE = "tagbahn manifest 1 ";
    private static final Pattern LINE = Pattern.compile("([0-9a-f]{24}) ([0-9a-f]{24}) (\\w[\\w./-]*)");

    /** Enough for the largest number of ontologies. */
    private static final int BYTES_MAX = 32 << 20;

    /** A disk writes this many bytes atomically. */
    private static final int SECTOR_BYTES = 512;

    /** The files that change most often come first, so that their lines are in the first sector. */
    private static final Comparator<String> ORDER = Comparator.comparing(
                    (String name) -> !name.equals(PersistentLog.NAME))
            .thenComparing(OntologyFolder::holds)
            .thenComparing(Comparator.naturalOrder());

    /** @param next the content that is replacing the current one, or else the same */
    record Entry(Fingerprint current, Fingerprint next) {}

    private final Path file;
    private final SortedMap<String, Entry> entries = new TreeMap<>(ORDER);

    /** The file's content, or nothing if that is unknown. */
    private byte[] saved = new byte[0];

    private FileState savedState = FileState.MISSING;
    private boolean changed;
    private boolean closed;

    private Manifest(Path file) {
        this.file = file;
    }

    /** Reads the manifest of a directory. A missing or damaged one is empty, because it holds no data itself. */
    static Manifest open(Path directory) {
        Manifest manifest = new Manifest(directory.resolve(NAME));
        try {
            manifest.read();
        } catch (NoSuchFileException e) {
            if (Files.exists(directory.resolve(DataDirectory.NODE_ID))) {
                log.info("{} has no manifest; its files are accepted as they are", directory);
            }
        } catch (IOException e) {
            manifest.entries.clear();
            log.warn("cannot read {}: {}; the other files are accepted as they are", manifest.file, Causes.reason(e));
        }
        return manifest;
    }

    private void read() throws IOException {
        if (Files.size(file) > BYTES_MAX) {
            throw new IOException("it is larger than " + BYTES_MAX + " bytes");
        }
        byte[] bytes = Files.readAllBytes(file);
        for (String line :
                new String(bytes, StandardCharsets.US_ASCII).lines().skip(1).toList()) {
            Matcher fields = LINE.matcher(line);
            if (fields.matches()) {
                entries.put(
                        fields.group(3),
                        new Entry(Fingerprint.parse(fields.group(1)), Fingerprint.parse(fields.group(2))));
            }
        }
        if (!Arrays.equals(bytes, format())) {
            throw new IOException("it is damaged, or was written by a later release");
        }
        saved = bytes;
        savedState = FileState.of(file);
    }

    private byte[] format() {
        StringBuilder lines = new StringBuilder();
        entries.forEach((name, entry) -> lines.append(entry.current().text())
                .append(' ')
                .append(entry.next().text())
                .append(' ')
                .append(name)
                .append('\n'));
        Fingerprint fingerprint = Fingerprint.of(lines.toString().getBytes(StandardCharsets.US_ASCII));
        return (TITLE + fingerprint.text() + "\n" + lines).getBytes(StandardCharsets.US_ASCII);
    }

    Path file() {
        return file;
    }

    synchronized Map<String, Entry> entries() {
        return new TreeMap<>(entries);
    }

    /** Changes an entry in memory. The next {@link #save} writes it. */
    synchronized void put(String name, Fingerprint current, Fingerprint next) {
        Entry entry = new Entry(current, next);
        changed |= (current.isAbsent() && next.isAbsent())
                ? entries.remove(name) != null
                : !entry.equals(entries.put(name, entry));
    }

    /** Records that a file is about to be replaced. */
    synchronized void expect(String name, Fingerprint next) throws IOException {
        Entry entry = entries.getOrDefault(name, new Entry(Fingerprint.ABSENT, Fingerprint.ABSENT));
        // An earlier replacement that failed may have got as far as the rename.
        boolean wasReplaced =
                !entry.next().equals(entry.current()) && entry.next().begins(file.resolveSibling(name));
        put(name, wasReplaced ? entry.next() : entry.current(), next);
        save();
    }

    /** Records that a file's content is durable. */
    synchronized void confirm(String name, Fingerprint content) throws IOException {
        put(name, content, content);
        save();
    }

    /** Returns false if there are unsaved changes, or if the file has been removed or changed. */
    synchronized boolean isSaved() {
        return !changed && savedState.equals(FileState.of(file));
    }

    /** Reads the file back. Its attributes do not reveal a change that was made during a write, or just after one. */
    synchronized void checkContent() {
        try {
            if (Files.size(file) == saved.length && Arrays.equals(Files.readAllBytes(file), saved)) {
                return;
            }
        } catch (IOException e) {
            log.debug("cannot read {}", file, e);
        }
        changed = true;
        saved = new byte[0];
    }

    synchronized void save() throws IOException {
        if (closed) {
            throw new IOException("the node has stopped");
        }
        if (isSaved()) {
            return;
        }
        byte[] before = savedState.equals(FileState.of(file)) ? saved : new byte[0];
        byte[] after = format();
        changed = true;
        saved = new byte[0];
        int sector = Math.min(SECTOR_BYTES, after.length);
        if (before.length == after.length
                && Arrays.equals(before, sector, before.length, after, sector, after.length)) {
            // This takes one sync instead of two, and no free space.
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                DurableFiles.Content.of(Arrays.copyOf(after, sector)).writeTo(channel);
                channel.force(false);
            }
        } else {
            DurableFiles.replace(file, DurableFiles.Content.of(after));
        }
        saved = after;
        savedState = FileState.of(file);
        changed = savedState.bytes() != after.length; // if it was removed in the meantime
    }

    /** Refuses later writes, because another node may then own the directory. */
    synchronized void close() {
        closed = true;
    }
}
