// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.ConceptQuery;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.RegistryException;
import io.tagbahn.text.Suggestions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Explains why a name found nothing: it is mistyped, it is a concept, or none of its instances is up. */
final class NameHint {

    /** Only this many concepts, and names for each case of the first letter, are compared, however large the registry. */
    private static final int CANDIDATES_MAX = 1_000;

    private NameHint() {}

    /**
     * Explains an exact lookup.
     *
     * @param isExplained whether the registry has already said which instances are not up
     */
    static Optional<String> of(RegistryClient client, String name, boolean isExplained) {
        List<String> names = namesLike(client, name);
        if (names.contains(name)) {
            return isExplained
                    ? Optional.empty()
                    : Optional.of("'" + name + "' is registered, but none of its instances is up and healthy");
        }
        return concepts(client).contains(name)
                ? Optional.of("'" + name + "' is a concept; use --concept " + name)
                : suggestion(name, names);
    }

    /** Corrects the first required word of a query that resembles a name or a concept without being one. */
    static Optional<String> of(RegistryClient client, InstanceQuery query) {
        List<String> concepts = concepts(client);
        return Stream.concat(query.all().stream(), query.any().stream())
                .filter(term -> InstanceQuery.plainName(term).isPresent() && !concepts.contains(term))
                .flatMap(word -> {
                    List<String> known = new ArrayList<>(concepts);
                    known.addAll(namesLike(client, word));
                    return known.contains(word) ? Stream.empty() : suggestion(word, known).stream();
                })
                .findFirst();
    }

    private static Optional<String> suggestion(String typed, List<String> known) {
        return Suggestions.nearest(typed, known).map(meant -> "did you mean '" + meant + "'?");
    }

    private static List<String> namesLike(RegistryClient client, String name) {
        String initial = name.substring(0, name.offsetByCodePoints(0, 1));
        return orNone(() -> Stream.of(initial.toLowerCase(Locale.ROOT), initial.toUpperCase(Locale.ROOT))
                .distinct()
                .map(prefix ->
                        client.serviceNames(Optional.of(prefix), OptionalInt.of(CANDIDATES_MAX), Optional.empty()))
                .flatMap(page -> page.names().stream())
                .toList());
    }

    /** Returns the short names and synonyms of concepts. */
    private static List<String> concepts(RegistryClient client) {
        ConceptQuery uncounted =
                new ConceptQuery("", Optional.empty(), Optional.empty(), false, false, false, CANDIDATES_MAX);
        return orNone(() -> client.ontologies().concepts(uncounted).concepts().stream()
                .flatMap(concept -> Stream.concat(Stream.of(concept.name()), concept.synonyms().stream()))
                .toList());
    }

    private static List<String> orNone(Supplier<List<String>> call) {
        try {
            return call.get();
        } catch (RegistryException e) {
            return List.of(); // the lookup itself succeeded, and its result stands
        }
    }
}
