// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.disk;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;

/** The length and the CRC-32C of a file, or of its beginning. */
record Fingerprint(long bytes, int checksum) {

    /** Stands for a file that does not exist. */
    static final Fingerprint ABSENT = new Fingerprint(-1, 0);

    /** The length of {@link #text}. */
    static final int TEXT_CHARS = 24;

    private static final int LENGTH_CHARS = 16;
    private static final int BUFFER_BYTES = 64 << 10;

    static Fingerprint of(long bytes, Checksum checksum) {
        return new Fingerprint(bytes, (int) checksum.getValue());
    }

    static Fingerprint of(byte[] content) {
        Checksum checksum = new CRC32C();
        checksum.update(content);
        return of(content.length, checksum);
    }

    /** Reads at most this many bytes of a file, and adds them to the checksum. */
    static Fingerprint ofBeginning(Path file, long bytesMax, Checksum checksum) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] buffer = new byte[BUFFER_BYTES];
            long bytes = 0;
            while (bytes < bytesMax) {
                int count = in.read(buffer, 0, (int) Math.min(buffer.length, bytesMax - bytes));
                if (count < 0) {
                    break;
                }
                checksum.update(buffer, 0, count);
                bytes += count;
            }
            return of(bytes, checksum);
        } catch (NoSuchFileException e) {
            return ABSENT;
        }
    }

    boolean isAbsent() {
        return equals(ABSENT);
    }

    /** Returns true if the file begins with the bytes that this describes, or is absent as this says. */
    boolean begins(Path file) throws IOException {
        return equals(ofBeginning(file, bytes, new CRC32C()));
    }

    String text() {
        return HexFormat.of().toHexDigits(bytes) + HexFormat.of().toHexDigits(checksum);
    }

    /** @param text the result of {@link #text} */
    static Fingerprint parse(String text) {
        return new Fingerprint(
                HexFormat.fromHexDigitsToLong(text, 0, LENGTH_CHARS),
                HexFormat.fromHexDigits(text, LENGTH_CHARS, TEXT_CHARS));
    }
}
