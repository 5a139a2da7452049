// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.eureka;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.server.edge.http.LenientJson;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An instance's plain or secure port. Eureka keeps the number of a port that is not enabled, and allows 0. */
record Port(int number, boolean enabled) {

    private static final String DISABLED = " disabled";
    private static final Pattern TEXT = Pattern.compile("(\\d{1,5})(" + DISABLED + ")?");

    /** Reads {@code {"$": 8080, "@enabled": "true"}}, or a bare number. */
    static Port of(LenientJson json, int defaultNumber, boolean enabledByDefault) {
        int number = (json.isObject() ? json.get("$") : json).integer(defaultNumber);
        if (number < 0 || number > 65_535) {
            throw new InvalidArgument(json.path(), "must be between 0 and 65535, got " + number);
        }
        boolean hasFlag = json.isObject() && !json.get("@enabled").isAbsent();
        return new Port(number, hasFlag ? json.get("@enabled").flag() : enabledByDefault);
    }

    /** Reverses {@link #text}. */
    static Optional<Port> parse(String text) {
        Matcher parts = TEXT.matcher(text);
        return parts.matches()
                ? Optional.of(new Port(Integer.parseInt(parts.group(1)), parts.group(2) == null))
                : Optional.empty();
    }

    String text() {
        return number + (enabled ? "" : DISABLED);
    }

    Element element() {
        return new Element().put("@enabled", String.valueOf(enabled)).put("$", number);
    }
}
