// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import io.tagbahn.model.Diagnostic;
import io.tagbahn.semantics.internal.description.OwnedIri;
import io.tagbahn.semantics.internal.sparql.RowOrder.Group;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.jena.sparql.expr.NodeValue;

/** Notices that a sort key has failed for a provider, or has several kinds of value. */
final class SortKeyKinds {

    static final String VERSION = "a version";
    static final String NUMBER = "a number";
    static final String ERROR = "an error";

    private SortKeyKinds() {}

    /**
     * Names one provider for each kind but the expected one, which is a version or a number if there is any, and else
     * the most frequent.
     *
     * @param key the position of the key
     */
    static List<Diagnostic> warnings(String text, int key, List<Group> groups) {
        Map<String, Integer> rowsByKind = new TreeMap<>();
        for (Group group : groups) {
            if (group.key().get(key).tier() != SortKey.Tier.UNBOUND) {
                rowsByKind.merge(group.key().get(key).kind(), group.rows().size(), Integer::sum);
            }
        }
        Optional<String> expected = Stream.of(VERSION, NUMBER)
                .filter(rowsByKind::containsKey)
                .findFirst()
                .or(() -> rowsByKind.entrySet().stream()
                        .filter(kind -> !kind.getKey().equals(ERROR))
                        .max(Map.Entry.comparingByValue())
                        .map(Map.Entry::getKey));
        expected.ifPresent(rowsByKind::remove);
        List<Diagnostic> warnings = new ArrayList<>();
        for (String kind : rowsByKind.keySet()) {
            String first = groups.stream()
                    .filter(group -> group.key().get(key).tier() != SortKey.Tier.UNBOUND
                            && group.key().get(key).kind().equals(kind))
                    .flatMap(group -> group.rows().stream())
                    .map(row -> row.provider().toString())
                    .min(Comparator.naturalOrder())
                    .orElseThrow();
            warnings.add(aboutRow(
                    first,
                    "the sort key " + text + " is " + kind
                            + expected.map(usual -> ", where others have " + usual)
                                    .orElse("")
                            + ", so the row is not ranked by value;"
                            + " correct the facts, or add a FILTER such as isNumeric"));
        }
        if (expected.equals(Optional.of(VERSION))) {
            loneVersion(text, key, groups).ifPresent(warnings::add);
        }
        return warnings;
    }

    /**
     * Nothing distinguishes the fees "0.5", "0.25" and a mistaken "1.2.3" from versions, so an order that depends on
     * one value gets a warning.
     */
    private static Optional<Diagnostic> loneVersion(String text, int key, List<Group> groups) {
        List<String> providers = groups.stream()
                .filter(group -> group.key().get(key).versionVote() > 0)
                .flatMap(group -> group.rows().stream())
                .map(row -> nameOf(row.provider().toString()))
                .distinct()
                .toList();
        Comparator<SortKey> ascending = (one, other) -> one.compare(other, /* isDescending= */ false);
        List<SortKey> numbers = groups.stream()
                .flatMap(group -> Stream.ofNullable(group.key().get(key).value()))
                .filter(NodeValue::isString)
                .map(SortKey::of)
                .filter(value -> value.tier() == SortKey.Tier.NUMBER)
                .sorted(ascending.thenComparing(SortKey::asVersion, ascending))
                .map(SortKey::asVersion)
                .toList();
        if (providers.size() > 1
                || numbers.equals(numbers.stream().sorted(ascending).toList())) {
            return Optional.empty();
        }
        return Optional.of(aboutRow(
                providers.getFirst(),
                "the sort key " + text + " has two dots, so the others' values rank as versions, with 1.10 after 1.9;"
                        + " if they are amounts, correct the facts or sort by xsd:decimal(?x)"));
    }

    /** Names the provider only as the place of a problem, because a row can have the values of others. */
    static Diagnostic aboutRow(String provider, String problem) {
        String name = nameOf(provider);
        return Diagnostic.doubtful(name, "in a row for '" + name + "', " + problem);
    }

    /** Returns the IRI that a provider's description gives it, if there is one. */
    private static String nameOf(String iri) {
        return OwnedIri.parse(iri)
                .map(OwnedIri::originalProvider)
                .filter(original -> !OwnedIri.isUnnamed(original))
                .orElse(iri);
    }
}
