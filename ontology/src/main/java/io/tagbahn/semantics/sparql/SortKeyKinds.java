// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.sparql;

import io.tagbahn.model.Diagnostic;
import io.tagbahn.semantics.description.OwnedIri;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.jena.graph.Node;
import org.apache.jena.sparql.expr.NodeValue;
import org.jspecify.annotations.Nullable;

/** Notices that one sort key has several kinds of value. ARQ sorts by kind first, so the string "9.00" is less than 0.25. */
final class SortKeyKinds {

    private static final String NUMBER = "a number";

    private final String key;
    private final boolean isComputed;
    private final Map<String, List<Node>> providersByKind = new TreeMap<>();

    /** @param isComputed whether a missing value means that an expression has failed, and not that a fact is optional */
    SortKeyKinds(String key, boolean isComputed) {
        this.key = key;
        this.isComputed = isComputed;
    }

    void add(@Nullable NodeValue value, List<Node> providers) {
        if (value != null || isComputed) {
            providersByKind
                    .computeIfAbsent(kindOf(value), first -> new ArrayList<>())
                    .addAll(providers);
        }
    }

    private static String kindOf(@Nullable NodeValue value) {
        if (value == null) {
            return "an error";
        } else if (value.isNumber()) {
            return NUMBER;
        } else if (value.isString() || value.isLangString()) {
            return "a string";
        } else if (value.isBoolean()) {
            return "a boolean";
        } else if (value.isDateTime()) {
            return "a date with a time";
        } else if (value.isDate()) {
            return "a date";
        } else if (value.isDuration()) {
            return "a duration";
        }
        return value.isLiteral() ? "an ill-typed or uncommon literal" : "a resource";
    }

    /** Names one provider for each kind but the expected one, which is a number if there is any, and else the most frequent. */
    List<Diagnostic> warnings() {
        if (providersByKind.size() < 2) {
            return List.of();
        }
        String expected = providersByKind.containsKey(NUMBER)
                ? NUMBER
                : Collections.max(
                                providersByKind.entrySet(),
                                Comparator.comparingInt(kind -> kind.getValue().size()))
                        .getKey();
        return providersByKind.entrySet().stream()
                .filter(kind -> !kind.getKey().equals(expected))
                .map(
                        kind -> Diagnostic.about(
                                firstOf(kind.getValue()),
                                "has " + kind.getKey() + " for the sort key " + key + ", where others have " + expected
                                        + ", so it is not ranked by value; correct its facts, or add a FILTER such as isNumeric"))
                .toList();
    }

    private static String firstOf(List<Node> providers) {
        String iri = Collections.min(providers.stream().map(Node::toString).toList());
        return OwnedIri.parse(iri)
                .map(OwnedIri::originalProvider)
                .filter(original -> !OwnedIri.isUnnamed(original))
                .orElse(iri);
    }
}
