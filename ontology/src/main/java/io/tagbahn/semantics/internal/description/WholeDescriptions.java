// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.description;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/** Holds back the facts of descriptions whose tags have not all arrived. A rule about absence would misjudge them. */
public final class WholeDescriptions {

    private static final int DIAGNOSTICS_MAX = 5;

    private final List<String> facts = new ArrayList<>();
    private final List<String> providers = new ArrayList<>();
    private final List<String> diagnostics;

    /** @param sorted distinct canonical spellings of statements, in which those with the same subject are adjacent */
    public WholeDescriptions(List<String> sorted) {
        Map<OwnedIri, List<String>> descriptions = new LinkedHashMap<>();
        List<String> shared = new ArrayList<>();
        List<String> group = shared;
        String previous = "";
        for (String fact : sorted) {
            if (!fact.regionMatches(0, previous, 0, fact.indexOf('>') + 1)) {
                group = OwnedIri.subjectOf(fact)
                        .map(subject -> descriptions.computeIfAbsent(provider(subject), key -> new ArrayList<>()))
                        .orElse(shared);
            }
            group.add(fact);
            previous = fact;
        }
        Predicate<OwnedIri> isWhole =
                node -> descriptions.getOrDefault(provider(node), List.of()).size() == node.statements();
        Map<String, Integer> incomplete = new TreeMap<>();
        for (Map.Entry<OwnedIri, List<String>> description : descriptions.entrySet()) {
            if (isWhole.test(description.getKey())) {
                facts.addAll(description.getValue());
                providers.add(description.getKey().description());
            } else {
                incomplete.put(
                        description.getKey().description(),
                        description.getValue().size());
            }
        }
        diagnostics = diagnostics(incomplete.keySet(), description -> incomplete.getOrDefault(description, 0));
        for (String fact : shared) {
            if (fact.indexOf('~') < 0
                    || NamedParts.objectOf(fact)
                            .flatMap(OwnedIri::parse)
                            .map(isWhole::test)
                            .orElse(true)) {
                facts.add(fact);
            }
        }
        Collections.sort(facts);
    }

    private static OwnedIri provider(OwnedIri node) {
        return new OwnedIri(node.description(), node.statements(), "");
    }

    /**
     * Returns messages about the first incomplete descriptions.
     *
     * @param found returns the number of statements that have arrived for a description
     */
    public static List<String> diagnostics(Collection<String> incomplete, ToIntFunction<String> found) {
        List<String> messages = new ArrayList<>();
        incomplete.stream()
                .limit(DIAGNOSTICS_MAX)
                .forEachOrdered(
                        each -> messages.add(diagnostic(OwnedIri.parse(each).orElseThrow(), found.applyAsInt(each))));
        if (incomplete.size() > DIAGNOSTICS_MAX) {
            messages.add("the reasoner leaves out " + incomplete.size() + " incomplete descriptions in all");
        }
        return messages;
    }

    private static String diagnostic(OwnedIri provider, int found) {
        return "the reasoner leaves out a description of " + provider.original()
                + (found < provider.statements()
                        ? ", which is incomplete: it has " + found + " of its " + provider.statements()
                                + " statements; if that lasts, check that the provider registers all its tags,"
                                + " and that this client's token covers the provider's IRI and each of its types"
                        : ", which has " + found + " statements instead of " + provider.statements()
                                + "; generate the tags from the description again, instead of editing them");
    }

    /** Returns the facts that a reasoner may read, sorted. */
    public List<String> facts() {
        return facts;
    }

    /** Returns the generated IRIs of the providers whose descriptions are whole. */
    public List<String> providers() {
        return providers;
    }

    /** Returns messages about the descriptions that are held back. */
    public List<String> diagnostics() {
        return diagnostics;
    }
}
