// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.listing;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.server.protocol.OperatorOverride;
import io.tagbahn.server.protocol.WeightOverride;
import io.tagbahn.server.store.Utf8;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks the reasons of overrides, and reads the service that earlier releases appended to some of them. */
public final class OverrideReasons {

    public static final int BYTES_MAX = 1024;

    private static final Pattern MARKED = Pattern.compile("(.*) \\[set for service (.+)]", Pattern.DOTALL);

    private OverrideReasons() {}

    /** Returns the override with each such service moved from the reason into its field. */
    public static OperatorOverride unmarked(OperatorOverride stored) {
        WeightOverride weight = stored.weight();
        if (weight.isSet()) {
            weight = mark(weight.reason(), weight.service())
                    .map(mark -> stored.weight().withReason(mark.group(1)).withService(mark.group(2)))
                    .orElse(weight);
        }
        return mark(stored.reason(), stored.service())
                .map(mark -> new OperatorOverride(stored.status(), mark.group(1), stored.version(), stored.author())
                        .forService(mark.group(2)))
                .orElse(stored)
                .withWeight(weight);
    }

    private static Optional<Matcher> mark(String reason, String service) {
        return reason.endsWith("]")
                ? Optional.of(MARKED.matcher(reason))
                        .filter(mark -> mark.matches() && (service.isEmpty() || service.equals(mark.group(2))))
                : Optional.empty();
    }

    /** @throws InvalidArgument if a reason is too long or has control characters */
    public static void check(String text) {
        if (text.length() > BYTES_MAX || Utf8.length(text) > BYTES_MAX) {
            throw new InvalidArgument("reason", "must be at most " + BYTES_MAX + " bytes of UTF-8");
        }
        if (text.chars().anyMatch(Character::isISOControl)) {
            throw new InvalidArgument("reason", "must not contain control characters");
        }
    }
}
