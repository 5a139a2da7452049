// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.text;

import io.tagbahn.annotation.Internal;

/**
 * Formats a count with its noun: "1 lease", "2 leases".
 *
 * @hidden
 */
@Internal
public final class Plural {

    private Plural() {}

    public static String of(long count, String singular) {
        return of(count, singular, singular + "s");
    }

    public static String of(long count, String singular, String plural) {
        return count + " " + (count == 1 ? singular : plural);
    }
}
