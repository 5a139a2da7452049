// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.InvalidArgument;
import java.util.Locale;

/** The status of a {@link NamedCheck}. Later constants are worse; only {@code CRITICAL} hides an instance. */
public enum CheckStatus {
    PASSING,
    WARNING,
    CRITICAL;

    private final String text = name().toLowerCase(Locale.ROOT);

    /** @throws InvalidArgument with the given field if the text is not the lower-case name of a status */
    public static CheckStatus parse(String field, String text) {
        for (CheckStatus status : values()) {
            if (status.text.equals(text)) {
                return status;
            }
        }
        throw new InvalidArgument(field, "must be one of passing, warning, critical, got '" + text + "'");
    }

    public String text() {
        return text;
    }

    public CheckStatus worse(CheckStatus other) {
        return compareTo(other) >= 0 ? this : other;
    }
}
