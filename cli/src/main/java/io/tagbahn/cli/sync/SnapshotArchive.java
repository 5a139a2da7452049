// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.sync;

import io.tagbahn.text.LimitedInput;
import java.io.IOException;
import java.io.PushbackInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** Reads the entries of a snapshot, also after it was unpacked and zipped again: in any order, and from a folder. */
final class SnapshotArchive {

    static final String MANIFEST = "manifest.json";

    /** The limit on all entries together, after decompression. */
    static final int BYTES_MAX = 1 << 30;

    private static final int ENTRIES_MAX = 100_000;
    private static final int HEAD_BYTES = 512;
    private static final int TAR_MAGIC_OFFSET = 257;
    private static final String NOT_A_SNAPSHOT = "not a file from 'tagbahn snapshot save'";

    private SnapshotArchive() {}

    static IOException tooLarge() {
        return new IOException("a snapshot may hold at most " + BYTES_MAX + " bytes");
    }

    /** Returns the entries by their path from the manifest's folder. */
    static Map<String, byte[]> read(Path file) throws IOException {
        // A BufferedInputStream would ask how much is available, which fails for a pipe.
        try (PushbackInputStream in = new PushbackInputStream(Files.newInputStream(file), HEAD_BYTES)) {
            byte[] head = in.readNBytes(HEAD_BYTES);
            checkIsZip(new String(head, StandardCharsets.ISO_8859_1));
            in.unread(head);
            // Windows writes the name of a folder in a legacy encoding.
            return besideManifest(entries(new ZipInputStream(in, StandardCharsets.ISO_8859_1)));
        }
    }

    /** Reads the manifest of a file as it was saved, without the other entries. */
    static byte[] manifestOf(Path file) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(file), StandardCharsets.ISO_8859_1)) {
            ZipEntry first = zip.getNextEntry();
            if (first == null || !first.getName().equals(MANIFEST)) {
                throw new IOException(NOT_A_SNAPSHOT);
            }
            return new LimitedInput(BYTES_MAX).read(zip).orElseThrow(SnapshotArchive::tooLarge);
        }
    }

    private static void checkIsZip(String head) throws IOException {
        if (head.startsWith("\u001f\u008b") || head.startsWith("ustar", TAR_MAGIC_OFFSET)) {
            throw new IOException("this is a gzip or tar file, not a snapshot; unpack it, and restore the ZIP file");
        } else if (head.lines().anyMatch(line -> line.startsWith("instances:"))) {
            throw new IOException("this is a list of instances, not a snapshot; use 'tagbahn apply -f FILE'");
        } else if (!head.startsWith("PK")) {
            throw new IOException(NOT_A_SNAPSHOT);
        }
    }

    private static Map<String, byte[]> entries(ZipInputStream zip) throws IOException {
        try (zip) {
            Map<String, byte[]> entries = new HashMap<>();
            LimitedInput input = new LimitedInput(BYTES_MAX);
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                entries.put(entry.getName().replace('\\', '/'), input.read(zip).orElseThrow(SnapshotArchive::tooLarge));
                if (entries.size() > ENTRIES_MAX) {
                    throw new IOException("a snapshot may hold at most " + ENTRIES_MAX + " files");
                }
            }
            input.checkKept();
            return entries;
        }
    }

    private static Map<String, byte[]> besideManifest(Map<String, byte[]> entries) throws IOException {
        if (entries.containsKey(MANIFEST)) {
            return entries;
        }
        List<String> folders = entries.keySet().stream()
                .filter(name -> name.endsWith("/" + MANIFEST))
                .map(name -> name.substring(0, name.length() - MANIFEST.length()))
                .toList();
        if (folders.size() > 1) {
            throw new IOException("this archive holds " + folders.size() + " snapshots; zip only one of its folders");
        } else if (folders.isEmpty()) {
            boolean holdsZip =
                    entries.values().stream().anyMatch(bytes -> bytes.length > 1 && bytes[0] == 'P' && bytes[1] == 'K');
            throw new IOException(
                    holdsZip
                            ? "this archive holds another ZIP file; unpack it, and restore that file"
                            : NOT_A_SNAPSHOT);
        }
        String folder = folders.get(0);
        Map<String, byte[]> inFolder = new HashMap<>();
        entries.forEach((name, bytes) -> {
            if (name.startsWith(folder)) {
                inFolder.put(name.substring(folder.length()), bytes);
            }
        });
        return inFolder;
    }
}
