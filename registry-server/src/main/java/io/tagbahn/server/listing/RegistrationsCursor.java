// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.listing;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.protocol.ScanCursor;
import io.tagbahn.server.store.Buckets;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/** The cursor of a registration listing. It is self-contained, so any node can resume the listing. */
public record RegistrationsCursor(ScanCursor position) {

    private static final String VERSION_PREFIX = "1.";
    private static final int CHARS_MAX = VERSION_PREFIX.length() + (InstanceId.BYTES_MAX + 16) * 4 / 3;

    /** @throws InvalidArgument for field {@code cursor} if the text is malformed */
    public static RegistrationsCursor parse(Namespace namespace, String text) {
        if (!text.startsWith(VERSION_PREFIX) || text.length() > CHARS_MAX) {
            throw malformed();
        }
        try {
            byte[] bytes = Base64.getUrlDecoder().decode(text.substring(VERSION_PREFIX.length()));
            String position = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
            int end = position.indexOf(' ');
            int bucket = Integer.parseInt(end < 0 ? position : position.substring(0, end));
            if (bucket < 0 || bucket >= Buckets.COUNT) {
                throw malformed();
            }
            return new RegistrationsCursor(new ScanCursor(
                    bucket,
                    end < 0
                            ? Optional.empty()
                            : Optional.of(StoreKeys.key(namespace, new InstanceId(position.substring(end + 1))))));
        } catch (IllegalArgumentException | CharacterCodingException e) {
            throw malformed();
        }
    }

    private static InvalidArgument malformed() {
        return new InvalidArgument("cursor", "must be the nextCursor of a previous page");
    }

    /** Encodes the cursor for clients. */
    String encode() {
        String text = position.bucket()
                + position.after().map(id -> " " + StoreKeys.plain(id)).orElse("");
        return VERSION_PREFIX
                + Base64.getUrlEncoder().withoutPadding().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
