// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import io.tagbahn.annotation.Internal;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Keeps a token out of errors and logs, even if a user has put it where a file name, an address or another value belongs.
 *
 * @hidden
 */
@Internal
public final class Secrets {

    private static final String PREFIX = "tgb_";

    /** Also matches a token that was mistyped or cut short, as long as half of its secret is left. */
    private static final Pattern TOKEN = Pattern.compile("(" + PREFIX + "\\p{Alnum}{1,16}_)\\p{Alnum}{16,}");

    private Secrets() {}

    /** Replaces the secret of each token in a text with dots. The token's id stays. */
    public static String redact(String text) {
        return text.contains(PREFIX) ? TOKEN.matcher(text).replaceAll("$1...") : text;
    }

    /** Returns whether {@link #redact} would change a text. */
    public static boolean hasToken(String text) {
        return text.contains(PREFIX) && TOKEN.matcher(text).find();
    }

    /**
     * Refuses a token in place of a file name, because the exceptions of the file system would quote it.
     *
     * @throws InvalidArgument if the path contains a token
     */
    public static void checkFileName(String field, Path file) {
        if (hasToken(file.toString())) {
            throw new InvalidArgument(field, "must be the name of a file, but is a token");
        }
    }
}
