// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.census;

import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Scope;
import io.tagbahn.model.ServiceSummary;
import io.tagbahn.semantics.internal.closure.Concepts;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.access.Principal;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** The services of a namespace, lost ones included, with the concepts that they offer, as one caller may see them. */
public final class ServiceInventory {

    private final Principal caller;
    private final TermClosure closure;
    private final DegradedReason ofClosure;
    private final ServiceList services;
    private final ConceptCensus.Counts counts;
    private final Map<String, Set<String>> lostTerms = new HashMap<>();

    /** Most services share their broader concepts. */
    private final Map<Iri, List<Iri>> parents = new ConcurrentHashMap<>();

    public ServiceInventory(
            Principal caller,
            TermClosure closure,
            DegradedReason ofClosure,
            ServiceList services,
            ConceptCensus.Counts counts) {
        this.caller = caller;
        this.closure = closure;
        this.ofClosure = ofClosure;
        this.services = services;
        this.counts = counts;
        for (LostInstance lost : services.lost()) {
            lostTerms
                    .computeIfAbsent(lost.service(), first -> new HashSet<>())
                    .addAll(concepts()
                            .advertisedTerms(lost.service(), lost.registration().tags()));
        }
    }

    public Namespace namespace() {
        return caller.namespace();
    }

    public Concepts concepts() {
        return closure.concepts();
    }

    public List<ServiceSummary> services() {
        return services.services();
    }

    public DegradedReason degradedReason() {
        return services.degradedReason().worst(counts.degradedReason()).worst(ofClosure);
    }

    /** Returns the concepts under which queries find a service's instances, or found them if it is lost. */
    public Set<Iri> conceptsOf(ServiceSummary service) {
        Map<String, Set<String>> terms = service.lost().isPresent() ? lostTerms : counts.termsByService();
        Set<Iri> offered = new HashSet<>(concepts().offeredThrough(terms.getOrDefault(service.name(), Set.of())));
        // The terms include those of hidden tags. What the name alone offers is in the ontologies, which every reader
        // may see.
        offered.removeIf(concept -> !mayCount(concept));
        offered.addAll(concepts().offeredThrough(concepts().advertisedTerms(service.name(), List.of())));
        return offered;
    }

    /** Returns those of {@link #conceptsOf} below which the service offers no other, sorted by IRI. */
    public List<Iri> narrowestConceptsOf(ServiceSummary service) {
        Set<Iri> offered = conceptsOf(service);
        List.copyOf(offered)
                .forEach(concept ->
                        parents.computeIfAbsent(concept, concepts()::parents).forEach(offered::remove));
        return offered.stream().sorted(Comparator.comparing(Iri::value)).toList();
    }

    /** Returns the number of available instances of each concept that a registration or a lost instance offers. */
    public Map<Iri, Integer> instancesByConcept() {
        Map<Iri, Integer> instances = new HashMap<>(counts.byConcept());
        Set<String> terms = lostTerms.values().stream().flatMap(Set::stream).collect(Collectors.toSet());
        concepts().offeredThrough(terms).forEach(concept -> instances.putIfAbsent(concept, 0));
        instances.keySet().removeIf(concept -> !mayCount(concept));
        return instances;
    }

    /** Returns true if the caller may count the instances of a concept, and none of them can take calls. */
    public boolean isUnavailable(Iri concept) {
        return mayCount(concept) && !counts.callable().contains(concept);
    }

    /** Returns the time since each import last renewed a copy. A limited token gets none. */
    public Map<String, Duration> importAges() {
        return caller.isUnlimited(Scope.READ) ? Collections.unmodifiableMap(counts.importAges()) : Map.of();
    }

    private boolean mayCount(Iri concept) {
        return Permissions.mayCount(caller, concept, closure);
    }
}
