// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.listing;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Tag;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * The cursor of an entry listing. It contains the last entry, so any node can resume the listing, even if that entry
 * has been removed.
 */
public record NamesCursor(String after) {

    private static final String VERSION_PREFIX = "1.";
    private static final int CHARS_MAX = VERSION_PREFIX.length() + (Tag.BYTES_MAX + 2) / 3 * 4;

    /** @throws InvalidArgument for field {@code cursor} if the text is malformed */
    public static NamesCursor parse(String text) {
        if (text.startsWith(VERSION_PREFIX) && text.length() <= CHARS_MAX) {
            try {
                byte[] bytes = Base64.getUrlDecoder().decode(text.substring(VERSION_PREFIX.length()));
                return new NamesCursor(StandardCharsets.UTF_8
                        .newDecoder()
                        .decode(ByteBuffer.wrap(bytes))
                        .toString());
            } catch (IllegalArgumentException | CharacterCodingException e) {
                throw malformed();
            }
        }
        throw malformed();
    }

    private static InvalidArgument malformed() {
        return new InvalidArgument("cursor", "must be the nextCursor of a previous page");
    }

    /** Encodes the cursor for clients. */
    String encode() {
        return VERSION_PREFIX
                + Base64.getUrlEncoder().withoutPadding().encodeToString(after.getBytes(StandardCharsets.UTF_8));
    }
}
