// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.text;

import static org.apache.commons.io.ByteOrderMark.UTF_16BE;
import static org.apache.commons.io.ByteOrderMark.UTF_16LE;
import static org.apache.commons.io.ByteOrderMark.UTF_32BE;
import static org.apache.commons.io.ByteOrderMark.UTF_32LE;

import io.tagbahn.annotation.Internal;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.commons.io.input.BOMInputStream;

/**
 * A text file as any editor or shell saves it: UTF-8, or UTF-16 or UTF-32 with a byte order mark, and with LF,
 * CRLF or CR line ends. Decoding is strict, so a legacy encoding is an error and never a replacement character.
 *
 * @hidden
 */
@Internal
public final class TextFile {

    private static final char BYTE_ORDER_MARK = '\uFEFF';
    private static final int DECODED_CHARS = 4_096;
    private static final int GZIP_MAGIC = 0x1F8B;
    private static final int ZIP_MAGIC = 0x504B;
    private static final int ZIP_ENTRY = 0x0304;

    private final String name;
    private final String text;

    private TextFile(String name, String text) {
        this.name = name;
        this.text = text;
    }

    /**
     * Reads a file, which may be a pipe.
     *
     * @throws BadTextFile if it cannot be read, is larger than {@code bytesMax} or is not Unicode text
     */
    public static TextFile read(Path file, int bytesMax) throws BadTextFile {
        return decode(file.toString(), readBytes(file, bytesMax));
    }

    /**
     * Reads a stream to its end and leaves it open.
     *
     * @param name what error messages call the stream
     * @throws BadTextFile if it cannot be read, is larger than {@code bytesMax} or is not Unicode text
     */
    public static TextFile read(String name, InputStream in, int bytesMax) throws BadTextFile {
        return decode(name, readBytes(name, in, bytesMax));
    }

    /**
     * Reads a file without decoding it, for formats that may also be binary or compressed.
     *
     * @throws BadTextFile if it cannot be read or is larger than {@code bytesMax}
     */
    public static byte[] readBytes(Path file, int bytesMax) throws BadTextFile {
        try (InputStream in = Files.newInputStream(file)) {
            if (Files.isRegularFile(file) && Files.size(file) > bytesMax) {
                throw tooLarge(file.toString(), bytesMax);
            }
            return readBytes(file.toString(), in, bytesMax);
        } catch (BadTextFile e) {
            throw e;
        } catch (IOException e) {
            // Path has reduced the two slashes of a URL to one.
            if (file.toString().matches("(?i)https?:/.*")) {
                throw new BadTextFile(file.toString(), "expected a file, not a URL; download it first");
            }
            throw new BadTextFile(file.toString(), e);
        }
    }

    private static byte[] readBytes(String name, InputStream in, int bytesMax) throws BadTextFile {
        Optional<byte[]> bytes;
        try {
            bytes = LimitedInput.readAll(in, bytesMax);
        } catch (IOException e) {
            throw new BadTextFile(name, e);
        }
        return bytes.orElseThrow(() -> tooLarge(name, bytesMax));
    }

    private static BadTextFile tooLarge(String name, int bytesMax) {
        return new BadTextFile(name, "larger than the limit of " + bytesMax + " bytes");
    }

    /**
     * Decodes a file's content.
     *
     * @param name what error messages call the content
     * @throws BadTextFile with the line of the first byte that is invalid in the {@linkplain #charset encoding}
     */
    public static TextFile decode(String name, byte[] bytes) throws BadTextFile {
        Charset charset = charset(bytes);
        int valid = validLength(bytes, charset, _ -> {});
        if (valid < bytes.length) {
            checkNotArchive(name, bytes);
            long line = (new String(bytes, 0, valid, charset) + "x").lines().count();
            throw new BadTextFile(name + ":" + line, "not valid " + charset + "; save the file as UTF-8");
        }
        return new TextFile(name, withoutByteOrderMarks(new String(bytes, charset)));
    }

    /** Returns the number of bytes before the first invalid one, without building their text. The visitor sees it in blocks. */
    public static int validLength(byte[] bytes, Charset charset, Consumer<CharBuffer> visitor) {
        CharsetDecoder decoder = charset.newDecoder();
        ByteBuffer rest = ByteBuffer.wrap(bytes);
        CharBuffer block = CharBuffer.allocate(DECODED_CHARS);
        CoderResult result;
        do {
            result = decoder.decode(rest, block.clear(), true);
            visitor.accept(block.flip());
        } while (result.isOverflow());
        return rest.position();
    }

    private static void checkNotArchive(String name, byte[] bytes) throws BadTextFile {
        if (unit(bytes, 0) == GZIP_MAGIC) {
            throw new BadTextFile(name, "this is a gzip file, not text; unpack it first");
        } else if (unit(bytes, 0) == ZIP_MAGIC && unit(bytes, 2) == ZIP_ENTRY) {
            throw new BadTextFile(
                    name,
                    "this is a ZIP archive, not text; unpack it or, if it is a snapshot, use 'tagbahn snapshot restore'");
        }
    }

    /** Returns the encoding that the byte order mark names, or else UTF-8. */
    @SuppressWarnings("deprecation") // an application may bring a version of Commons IO that lacks the builder
    public static Charset charset(byte[] bytes) {
        try (BOMInputStream in =
                new BOMInputStream(new ByteArrayInputStream(bytes), UTF_32BE, UTF_32LE, UTF_16BE, UTF_16LE)) {
            return in.hasBOM() ? Charset.forName(in.getBOMCharsetName()) : StandardCharsets.UTF_8;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns two bytes as a big-endian number, or -1 past the end. */
    private static int unit(byte[] bytes, int offset) {
        return offset + 1 < bytes.length ? (bytes[offset] & 0xFF) << 8 | (bytes[offset + 1] & 0xFF) : -1;
    }

    private static String withoutByteOrderMarks(String text) {
        int start = 0;
        while (start < text.length() && text.charAt(start) == BYTE_ORDER_MARK) {
            start++;
        }
        return text.substring(start);
    }

    /** Returns the content without the byte order mark, and with its line ends as written. */
    public String text() {
        return text;
    }

    /** Returns the content without the byte order mark, and with LF for every line end. */
    public String textWithLineFeeds() {
        return text.replace("\r\n", "\n").replace('\r', '\n');
    }

    /** Returns every line, blank ones too. A byte order mark in mid-file, as {@code cat a b} leaves it, is removed. */
    public Iterable<Line> lines() {
        return this::lineIterator;
    }

    private Iterator<Line> lineIterator() {
        AtomicInteger number = new AtomicInteger();
        return text.lines()
                .map(line -> new Line(name, number.incrementAndGet(), withoutByteOrderMarks(line)))
                .iterator();
    }

    /**
     * Returns the {@linkplain Line#value() value} of the only line that is not blank or a comment. Errors do not quote it,
     * so it may be secret.
     *
     * @param noun what error messages call the value
     */
    public String onlyValue(String noun) throws BadTextFile {
        Line only = null;
        for (Line line : lines()) {
            if (line.isBlankOrComment()) {
                continue;
            }
            if (only != null) {
                throw line.error("expected one " + noun + ", but line " + only.number() + " also has text");
            }
            only = line;
        }
        if (only == null) {
            throw error("contains no " + noun);
        }
        return only.value();
    }

    /** Returns the exception that rejects the file as a whole. */
    public BadTextFile error(String reason) {
        return new BadTextFile(name, reason);
    }

    /** Returns the exception that rejects a line, counted from 1. */
    public BadTextFile error(int line, String reason) {
        return new BadTextFile(location(line), reason);
    }

    /** Returns {@code FILE:LINE}. */
    public String location(int line) {
        return name + ":" + line;
    }
}
