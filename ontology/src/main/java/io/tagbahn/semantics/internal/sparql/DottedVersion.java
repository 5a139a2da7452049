// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import java.math.BigInteger;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A text such as {@code 1.10} or {@code v2.0.1-rc1}, which ranks part by part. A missing part is zero. */
record DottedVersion(List<BigInteger> parts, String suffix) implements Comparable<DottedVersion> {

    private static final Pattern FORM = Pattern.compile("v?+(\\d++(?:(?:\\.\\d++)++|$))(.*+)");

    /** Dots also separate the thousands of an amount, as in {@code 1.299.00}. */
    private static final Pattern AMOUNT = Pattern.compile("[1-9]\\d{0,2}(?:\\.\\d{3})++(?:[.,]\\d\\d)?+");

    static @Nullable DottedVersion parse(String text) {
        Matcher form = FORM.matcher(text);
        return text.length() <= ValueOrder.NUMBER_CHARS_MAX && form.matches()
                ? new DottedVersion(
                        Stream.of(form.group(1).split("\\."))
                                .map(BigInteger::new)
                                .toList(),
                        form.group(2))
                : null;
    }

    /** Returns whether a text is a version with two dots or more, which cannot be meant as a number. */
    static boolean isCertain(String text) {
        DottedVersion version = text.indexOf('.') == text.lastIndexOf('.') ? null : parse(text);
        return version != null
                && version.parts.size() > 2
                && !AMOUNT.matcher(text).matches();
    }

    @Override
    public int compareTo(DottedVersion other) {
        int result = 0;
        for (int i = 0; result == 0 && i < Math.max(parts.size(), other.parts.size()); i++) {
            result = part(i).compareTo(other.part(i));
        }
        // A pre-release comes before its release.
        result = result != 0 ? result : Boolean.compare(other.suffix.startsWith("-"), suffix.startsWith("-"));
        return result != 0 ? result : suffix.compareTo(other.suffix);
    }

    private BigInteger part(int position) {
        return position < parts.size() ? parts.get(position) : BigInteger.ZERO;
    }
}
