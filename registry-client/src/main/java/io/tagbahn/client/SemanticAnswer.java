// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.model.Degradable;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Diagnostics;
import io.tagbahn.model.Freshness;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The result of a semantic query.
 *
 * @param matches best first: by degree, then distance, then tag; empty if nothing matches
 * @param ontologyVersion identifies the set of ontologies used
 * @param degraded whether the result may be incomplete or stale
 * @param diagnostics human-readable hints, such as unknown terms, near misses, and that the query's limit was reached
 * @param freshness the age of the result
 * @param degradedReason why the result is degraded, or {@code NONE}
 */
public record SemanticAnswer(
        List<SemanticMatch> matches,
        String ontologyVersion,
        boolean degraded,
        List<String> diagnostics,
        Freshness freshness,
        DegradedReason degradedReason)
        implements Degradable {

    public SemanticAnswer {
        matches = List.copyOf(matches);
        diagnostics = Diagnostics.from(diagnostics);
        degradedReason.checkFlag(degraded);
    }

    public SemanticAnswer(
            List<SemanticMatch> matches,
            String ontologyVersion,
            DegradedReason degradedReason,
            List<String> diagnostics,
            Freshness freshness) {
        this(matches, ontologyVersion, degradedReason.isDegraded(), diagnostics, freshness, degradedReason);
    }

    /** Creates a result that, if it is degraded, may be incomplete. */
    public SemanticAnswer(
            List<SemanticMatch> matches,
            String ontologyVersion,
            boolean degraded,
            List<String> diagnostics,
            Freshness freshness) {
        this(matches, ontologyVersion, DegradedReason.assumed(degraded), diagnostics, freshness);
    }

    /** Creates a fresh result. */
    public SemanticAnswer(
            List<SemanticMatch> matches, String ontologyVersion, boolean degraded, List<String> diagnostics) {
        this(matches, ontologyVersion, degraded, diagnostics, Freshness.NOW);
    }

    /**
     * Returns the row of each provider that a SPARQL selector has chosen, best first. Of several versions of a provider, the best counts.
     *
     * @since 0.9.0
     */
    public List<ProviderRow> rows() {
        Map<String, ProviderRow> byProvider = new LinkedHashMap<>();
        matches.forEach(
                match -> match.row().text("provider").ifPresent(iri -> byProvider.putIfAbsent(iri, match.row())));
        return List.copyOf(byProvider.values());
    }

    /** Returns the instances of all matches, each once, in the order of its best match. */
    public List<Instance> instances() {
        Map<InstanceId, Instance> byId = new LinkedHashMap<>();
        matches.forEach(match -> match.instances().forEach(instance -> byId.putIfAbsent(instance.id(), instance)));
        return List.copyOf(byId.values());
    }
}
