// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.disk;

import io.tagbahn.server.limits.CacheBudget;
import io.tagbahn.server.ontology.OntologyFiles;
import io.tagbahn.server.protocol.OntologyHead;
import io.tagbahn.text.Causes;
import io.tagbahn.text.DurableFiles;
import io.tagbahn.text.Sha256;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores ontology documents in a directory, one file per IRI. A file has seven header lines followed by the document:
 * the format marker, IRI, version, content hash, media type, document length, and the SHA-256 of the preceding lines.
 *
 * <p>Files are replaced atomically. A damaged file is renamed, and is reported until its IRI has a file again.
 */
public final class OntologyFolder implements OntologyFiles {

    static final String NAME = "ontologies";

    private static final Logger log = LoggerFactory.getLogger(OntologyFolder.class);
    private static final String TITLE = "tagbahn ontology 1";
    private static final String SUFFIX = ".ontology";
    private static final String DAMAGED = ".damaged";

    /** Outside the folder, because a node may start without it. */
    private static final String HISTORY = "concept-history.gz";

    private static final int HEADER_LINES = 7;

    /** How much of a damaged file is searched for its IRI. */
    private static final int HEADER_BYTES_MAX = 64 << 10;

    /** Documents may be larger than the heap, so only this many bytes are kept to restore a lost file. */
    private static final long COPY_BYTES_MAX = CacheBudget.ONTOLOGY_FILES.bytesMax();

    private final DataDirectory directory;
    private final Path folder;
    private final DiskWriter writer;
    private final StoredFile history;
    private final SidecarFile authors;
    private final Map<String, StoredFile> filesByIri = new ConcurrentHashMap<>();
    private final AtomicLong copyBytes = new AtomicLong();
    /** The documents that could not be written yet, by IRI. */
    private final Map<String, StoredDocument> unsaved = new ConcurrentHashMap<>();

    public OntologyFolder(DataDirectory directory) {
        this.directory = directory;
        this.writer = directory.writer();
        this.folder = directory.file(NAME);
        this.authors = new SidecarFile(directory, "authors-of-ontologies");
        this.history = directory.stored(HISTORY, DiskWriter.Content.ONTOLOGIES);
    }

    /** Returns true if a name within the data directory is that of an ontology's file. */
    static boolean holds(String name) {
        return name.startsWith(NAME + "/");
    }

    /** Returns true if {@link #load} will rename the file. */
    static boolean isDamaged(Path file) {
        try {
            parse(Files.readAllBytes(file));
            return false;
        } catch (IOException e) {
            return Files.exists(file);
        }
    }

    private static final class StoredDocument {
        private final OntologyHead head;
        private final byte[] document;

        StoredDocument(OntologyHead head, byte[] document) {
            this.head = head;
            this.document = document;
        }
    }

    @Override
    public List<OntologyHead> load() throws IOException {
        List<OntologyHead> heads = new ArrayList<>();
        for (Path file : list(SUFFIX)) {
            try {
                byte[] content = Files.readAllBytes(file);
                StoredDocument stored = parse(content);
                if (!file.equals(file(stored.head.iri()))) {
                    throw new IOException("file name does not match the IRI " + stored.head.iri());
                }
                StoredFile adopted = stored(stored.head.iri());
                adopted.adopt(content);
                limitCopies(adopted, 0);
                heads.add(stored.head.withAuthor(authors.of(stored.head.iri(), stored.head.version())));
            } catch (IOException e) {
                setAside(file, e);
            }
        }
        return heads;
    }

    private List<Path> list(String suffix) throws IOException {
        if (Files.notExists(folder)) {
            return List.of();
        }
        if (!Files.isDirectory(folder)) {
            throw new NotDirectoryException(folder.toString());
        }
        try (Stream<Path> all = Files.list(folder)) {
            return all.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    @Override
    public Map<String, String> damaged() throws IOException {
        Map<String, String> damaged = new HashMap<>();
        for (Path file : list(SUFFIX + DAMAGED)) {
            String name = file.getFileName().toString();
            String hash = name.substring(0, name.length() - (SUFFIX + DAMAGED).length());
            if (Files.notExists(folder.resolve(hash + SUFFIX))) {
                damaged.put(hash, iriIn(file, hash).orElse("in the file " + NAME + "/" + name));
            }
        }
        return damaged;
    }

    /** Returns the IRI in the header of a damaged file, if the file's name confirms it. */
    private static Optional<String> iriIn(Path file, String hash) {
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(HEADER_BYTES_MAX), StandardCharsets.UTF_8)
                    .lines()
                    .limit(HEADER_LINES)
                    .filter(line -> Sha256.of(line).equals(hash))
                    .findFirst();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static void setAside(Path file, IOException reason) throws IOException {
        Path damaged = file.resolveSibling(file.getFileName() + DAMAGED);
        DurableFiles.rename(file, damaged);
        log.warn(
                "cannot read ontology file {}: {}; moved it to {}. Upload the ontology again, unless another node has it",
                file,
                Causes.reason(reason),
                damaged);
    }

    private static StoredDocument parse(byte[] bytes) throws IOException {
        String[] lines = new String[HEADER_LINES];
        int from = 0;
        for (int i = 0; i < HEADER_LINES; i++) {
            int end = from;
            while (end < bytes.length && bytes[end] != '\n') {
                end++;
            }
            if (end == bytes.length) {
                throw new IOException("header is truncated");
            }
            lines[i] = new String(bytes, from, end - from, StandardCharsets.UTF_8);
            from = end + 1;
        }
        String head = String.join("\n", Arrays.copyOf(lines, HEADER_LINES - 1)) + "\n";
        if (!lines[0].equals(TITLE) || !lines[HEADER_LINES - 1].equals(Sha256.of(head))) {
            throw new IOException("header is damaged");
        }
        byte[] document = Arrays.copyOfRange(bytes, from, bytes.length);
        OntologyHead stored =
                new OntologyHead(lines[1], number(lines[2]), lines[3], lines[4], Math.toIntExact(number(lines[5])));
        boolean intact =
                stored.isRemoved() ? document.length == 0 : Sha256.of(document).equals(stored.contentHash());
        if (!intact || document.length != stored.bytes()) {
            throw new IOException("document is damaged");
        }
        return new StoredDocument(stored, document);
    }

    private static long number(String text) throws IOException {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new IOException("'" + text + "' is not a number", e);
        }
    }

    private Path file(String iri) {
        return directory.file(name(iri));
    }

    private static String name(String iri) {
        return NAME + "/" + Sha256.of(iri) + SUFFIX;
    }

    private StoredFile stored(String iri) {
        return filesByIri.computeIfAbsent(iri, key -> directory.stored(name(iri), DiskWriter.Content.ONTOLOGIES));
    }

    /** Accounts for a file's new content, which has replaced a copy of the given size. */
    private void limitCopies(StoredFile file, int bytesBefore) {
        if (copyBytes.addAndGet(file.copyBytes() - bytesBefore) > COPY_BYTES_MAX) {
            copyBytes.addAndGet(-file.copyBytes());
            file.dropCopy();
        }
    }

    @Override
    public void write(OntologyHead head, byte[] document) throws IOException {
        writer.writeOrThrow(DiskWriter.Content.ONTOLOGIES, file(head.iri()), () -> save(head, document));
        unsaved.remove(head.iri());
    }

    @Override
    public void writeOrRetry(OntologyHead head, byte[] document) {
        StoredDocument stored = new StoredDocument(head, document);
        unsaved.put(head.iri(), stored);
        writer.writeOrRetry(DiskWriter.Content.ONTOLOGIES, file(head.iri()), () -> {
            save(head, document);
            unsaved.remove(head.iri(), stored);
        });
    }

    @Override
    public byte[] loadHistory() throws IOException {
        Optional<byte[]> content = history.read();
        content.ifPresent(history::adopt);
        return content.orElse(new byte[0]);
    }

    @Override
    public void writeHistory(byte[] content) {
        writer.writeOrRetry(DiskWriter.Content.ONTOLOGIES, history.path(), () -> history.replace(content));
    }

    @Override
    public boolean isSaved(String iri) {
        return !unsaved.containsKey(iri);
    }

    private void save(OntologyHead head, byte[] document) throws IOException {
        String text = String.join(
                "\n",
                TITLE,
                head.iri(),
                String.valueOf(head.version()),
                head.contentHash(),
                head.mediaType(),
                String.valueOf(document.length),
                "");
        ByteArrayOutputStream out = new ByteArrayOutputStream(text.length() + document.length + 128);
        out.writeBytes(text.getBytes(StandardCharsets.UTF_8));
        out.writeBytes((Sha256.of(text) + "\n").getBytes(StandardCharsets.UTF_8));
        out.writeBytes(document);
        StoredFile file = stored(head.iri());
        int bytesBefore = file.copyBytes();
        file.replace(out.toByteArray());
        limitCopies(file, bytesBefore);
        try {
            authors.put(head.iri(), new SidecarFile.Change(head.version(), head.isRemoved() ? "" : head.author()));
        } catch (IOException e) {
            // The change is on disk, so it must not be reported as failed.
            log.warn("cannot save the author of ontology {}: {}", head.iri(), Causes.reason(e));
        }
    }

    @Override
    public Optional<byte[]> read(OntologyHead head) throws IOException {
        StoredDocument stored = unsaved.get(head.iri());
        if (stored == null) {
            StoredFile file = filesByIri.get(head.iri());
            Optional<byte[]> content = file == null ? Optional.empty() : file.read();
            if (content.isEmpty()) {
                return Optional.empty();
            }
            stored = parse(content.get());
        }
        return stored.head.equals(head) ? Optional.of(stored.document) : Optional.empty();
    }
}
