// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.parsing;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.internal.limits.Gzip;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.semantics.internal.syntax.BadDocument;
import io.tagbahn.semantics.internal.syntax.DocumentText;
import io.tagbahn.semantics.internal.syntax.ParseMeter;
import io.tagbahn.text.BadTextFile;
import io.tagbahn.text.TextFile;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads, decompresses and decodes a file as it was saved. */
public final class SavedBytes {

    private static final String GZIP = "\u001f\u008b";

    /** A web server may compress a .gz file once more. */
    private static final int GZIP_LAYERS_MAX = 2;

    private static final Map<String, String> ARCHIVES = Map.of(
            "PK\u0003\u0004", "a ZIP archive",
            "BZh", "bzip2",
            "\u00fd7zXZ", "xz",
            "(\u00b5/\u00fd", "Zstandard",
            "7z\u00bc\u00af", "a 7-Zip archive");

    private static final int TAR_MAGIC_OFFSET = 257;
    private static final int HEAD_BYTES = 512;
    private static final Pattern XML_ENCODING =
            Pattern.compile("\\s*+<\\?xml[^>]*?encoding\\s*+=\\s*+[\"']([A-Za-z][\\w.-]*+)");

    /** XML in these encodings needs no byte order mark, because it starts with {@code <}; see appendix F of XML 1.0. */
    private static final List<Charset> WIDE_XML = List.of(
            StandardCharsets.UTF_32LE, StandardCharsets.UTF_32BE, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE);

    private SavedBytes() {}

    /** @throws InvalidArgument with the file's name as its field, if the file is unreadable or too large */
    public static byte[] read(Path file, int bytesMax) {
        try {
            return TextFile.readBytes(file, bytesMax);
        } catch (BadTextFile e) {
            throw new InvalidArgument(file.toString(), e.reason());
        }
    }

    /** Returns the content of a file that may be gzip. Decompression stops at the limit. */
    public static byte[] uncompressed(byte[] file, int bytesMax, MemoryBudget memory) {
        if (file.length > bytesMax) {
            throw BadDocument.anywhere("larger than " + bytesMax + " bytes");
        }
        byte[] bytes = file;
        for (int layers = 0; head(bytes).startsWith(GZIP); layers++) {
            if (layers == GZIP_LAYERS_MAX) {
                throw BadDocument.anywhere("compressed more than " + GZIP_LAYERS_MAX + " times; unpack it first");
            }
            bytes = gunzip(bytes, bytesMax, memory);
        }
        String head = head(bytes);
        ARCHIVES.forEach((magic, name) -> {
            if (head.startsWith(magic)) {
                throw packed(name);
            }
        });
        if (head.startsWith("ustar", TAR_MAGIC_OFFSET) && head.indexOf(0) >= 0) {
            throw packed("a tar archive");
        }
        return bytes;
    }

    private static BadDocument packed(String name) {
        return BadDocument.anywhere("unsupported format: this is " + name + "; unpack it first (only gzip is read)");
    }

    private static byte[] gunzip(byte[] bytes, int bytesMax, MemoryBudget memory) {
        try {
            return Gzip.decompress(bytes, bytesMax, memory)
                    .orElseThrow(() -> BadDocument.anywhere("larger than " + bytesMax + " bytes after decompression"));
        } catch (IOException e) {
            throw BadDocument.anywhere("the gzip data is truncated or damaged; download or compress the file again");
        }
    }

    /**
     * Decodes Unicode text, or XML in the encoding that it declares. Editors change the encoding without the
     * declaration, so a byte order mark wins over it.
     */
    public static String text(byte[] bytes, ParseMeter meter) {
        Matcher declared = XML_ENCODING.matcher(head(bytes));
        if (declared.lookingAt() && !declared.group(1).regionMatches(true, 0, "UTF", 0, 3)) {
            if (!Charset.isSupported(declared.group(1))) {
                throw BadDocument.at(1, 0, "unknown encoding '" + declared.group(1) + "'; save the file as UTF-8");
            }
            return DocumentText.decode(bytes, Charset.forName(declared.group(1)), meter);
        }
        Charset charset = WIDE_XML.stream()
                .filter(wide -> head(bytes).startsWith(head("<".getBytes(wide))))
                .findFirst()
                .orElseGet(() -> TextFile.charset(bytes));
        String text = DocumentText.decode(bytes, charset, meter);
        int start = 0;
        while (text.startsWith("\uFEFF", start)) {
            start++;
        }
        return text.substring(start);
    }

    public static boolean hasUtf8Mark(byte[] bytes) {
        return head(bytes).startsWith("\u00ef\u00bb\u00bf");
    }

    private static String head(byte[] bytes) {
        return new String(bytes, 0, Math.min(bytes.length, HEAD_BYTES), StandardCharsets.ISO_8859_1);
    }
}
