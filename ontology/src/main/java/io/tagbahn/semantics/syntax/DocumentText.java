// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.syntax;

import io.tagbahn.annotation.Internal;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;

/**
 * Decodes a document. Invalid bytes are rejected, never replaced.
 *
 * @hidden
 */
@Internal
public final class DocumentText {

    private static final int BLOCK_CHARS = 8_192;

    private DocumentText() {}

    /** Returns the text without a byte order mark. It is validated in blocks, and only then charged and built. */
    public static String decode(byte[] document, Charset charset, ParseMeter meter) {
        CharsetDecoder decoder = charset.newDecoder();
        ByteBuffer in = ByteBuffer.wrap(document);
        CharBuffer block = CharBuffer.allocate(BLOCK_CHARS);
        int bits = 0;
        CoderResult result;
        do {
            result = decoder.decode(in, block.clear(), true);
            for (int i = 0; i < block.position(); i++) {
                bits |= block.get(i);
            }
        } while (result.isOverflow());
        // Only ASCII is decoded without a second buffer.
        meter.require((bits < 0x80 ? 1L : 4L) * in.position());
        meter.charge((bits <= 0xFF ? 1L : 2L) * in.position());
        String text = new String(document, 0, in.position(), charset);
        if (result.isError()) {
            throw BadDocument.at(
                    text, text.length(), "invalid bytes: not " + charset.name() + "; save the file as UTF-8");
        }
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }
}
