// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

/**
 * The case-sensitive plain name of a service.
 *
 * <p>A name has 1 to 255 UTF-8 bytes, no control characters, no leading or trailing whitespace, and none of
 * {@code <>"{}|\^`}. It must not start with a colon, which would indicate an unexpanded prefixed term.
 *
 * <p>{@link Tag#parse} returns a name for text that is neither an IRI nor a statement.
 */
public record ServiceName(String value) implements Tag {

    /** Maximum length of a name, in UTF-8 bytes. */
    public static final int BYTES_MAX = 255;

    private static final String FORBIDDEN = "<>\"{}|\\^`";
    /** Lookup table for FORBIDDEN, because names are validated on hot paths. */
    private static final boolean[] IS_FORBIDDEN = new boolean[0x80];

    static {
        FORBIDDEN.chars().forEach(c -> IS_FORBIDDEN[c] = true);
    }

    /** @throws InvalidServiceName if the name is invalid */
    public ServiceName {
        try {
            Text.checked("serviceName", value, BYTES_MAX);
        } catch (InvalidArgument e) {
            throw new InvalidServiceName(e.reason(), value);
        }
        if (Text.hasOuterWhitespace(value)) {
            throw new InvalidServiceName("starts or ends with whitespace", value);
        }
        if (value.charAt(0) == ':') {
            throw new InvalidServiceName("starts with ':' (expand prefixed terms before sending them)", value);
        }
        if (value.startsWith("_:")) {
            throw new InvalidServiceName("is a blank node, which has no meaning outside its document", value);
        }
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (c < IS_FORBIDDEN.length && IS_FORBIDDEN[c]) {
                throw new InvalidServiceName(
                        "contains '" + c + "' at offset " + i + "; the characters " + FORBIDDEN + " are not allowed",
                        value);
            }
        }
    }

    @Override
    public String spelling() {
        return value;
    }

    @Override
    public String toString() {
        return value;
    }
}
