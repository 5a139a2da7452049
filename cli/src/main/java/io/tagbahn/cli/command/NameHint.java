// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.RegistryException;
import io.tagbahn.text.Suggestions;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** Explains why a service name found nothing: it is mistyped, or none of its instances is up. */
final class NameHint {

    /** Only this many names are compared for each case of the first letter, however large the registry. */
    private static final int CANDIDATES_MAX = 1_000;

    private NameHint() {}

    static Optional<String> of(RegistryClient client, String name) {
        String initial = name.substring(0, name.offsetByCodePoints(0, 1));
        List<String> candidates;
        try {
            candidates = Stream.of(initial.toLowerCase(Locale.ROOT), initial.toUpperCase(Locale.ROOT))
                    .distinct()
                    .map(prefix ->
                            client.serviceNames(Optional.of(prefix), OptionalInt.of(CANDIDATES_MAX), Optional.empty()))
                    .flatMap(page -> page.names().stream())
                    .toList();
        } catch (RegistryException e) {
            return Optional.empty(); // the lookup itself succeeded, and its result stands
        }
        return candidates.contains(name)
                ? Optional.of("'" + name + "' is registered, but none of its instances is up and healthy")
                : Suggestions.nearest(name, candidates).map(meant -> "did you mean '" + meant + "'?");
    }
}
