// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.syntax;

import io.tagbahn.text.TextFile;
import java.nio.charset.Charset;

/** Decodes a document. Invalid bytes are rejected, never replaced. */
public final class DocumentText {

    private DocumentText() {}

    /** Returns the text without a byte order mark. It is validated in blocks, and only then charged and built. */
    public static String decode(byte[] document, Charset charset, ParseMeter meter) {
        int[] bits = {0};
        int valid = TextFile.validLength(document, charset, block -> {
            while (block.hasRemaining()) {
                bits[0] |= block.get();
            }
        });
        // Only ASCII is decoded without a second buffer.
        meter.require((bits[0] < 0x80 ? 1L : 4L) * valid);
        meter.charge((bits[0] <= 0xFF ? 1L : 2L) * valid);
        String text = new String(document, 0, valid, charset);
        if (valid < document.length) {
            throw BadDocument.at(
                    text, text.length(), "invalid bytes: not " + charset.name() + "; save the file as UTF-8");
        }
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }
}
