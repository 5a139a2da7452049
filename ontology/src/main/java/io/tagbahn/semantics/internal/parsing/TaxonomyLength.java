// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.parsing;

import io.tagbahn.text.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;

/** Finds a taxonomy that is too long without loading it, because the limit for RDF may exceed a command's heap. */
public final class TaxonomyLength {

    public static final String TOO_LONG =
            "a taxonomy may have at most " + Taxonomy.CHARS_MAX + " characters; split it, or use Turtle";

    private static final int HEAD_BYTES = 1 << 16;

    private TaxonomyLength() {}

    /**
     * Returns whether a file is a taxonomy above the limit. False if its start does not show the format, as with JSON.
     */
    public static boolean isExceeded(Path file) {
        try {
            if (!Files.isRegularFile(file) || Files.size(file) <= Taxonomy.CHARS_MAX) {
                return false;
            }
            byte[] head;
            try (InputStream in = Files.newInputStream(file)) {
                head = in.readNBytes(HEAD_BYTES);
            }
            Charset charset = TextFile.charset(head);
            String text = new String(head, charset);
            int byteOrderMarks = text.startsWith("\uFEFF") ? 1 : 0;
            if (!FormatDetector.isTaxonomyInYaml(text.substring(byteOrderMarks))) {
                return false;
            }
            try (Reader reader = new InputStreamReader(Files.newInputStream(file), charset)) {
                return reader.skip(Taxonomy.CHARS_MAX + byteOrderMarks) > 0 && reader.read() >= 0;
            }
        } catch (IOException e) {
            return false; // reading the file reports it
        }
    }
}
