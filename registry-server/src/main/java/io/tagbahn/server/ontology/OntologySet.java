// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.ontology;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.server.protocol.OntologyHead;
import io.tagbahn.text.Sha256;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * An immutable snapshot of a node's ontologies and their closure.
 *
 * @param heads the latest head of each IRI, including tombstones
 * @param ontologies the parsed ontologies by IRI, excluding removed ones
 * @param digest a hash of all heads
 */
public record OntologySet(
        Map<String, OntologyHead> heads, Map<String, Ontology> ontologies, TermClosure closure, String digest) {

    static OntologySet empty(TermClosure closure) {
        return of(Map.of(), Map.of(), closure);
    }

    private static OntologySet of(
            Map<String, OntologyHead> heads, Map<String, Ontology> ontologies, TermClosure closure) {
        StringBuilder text = new StringBuilder();
        heads.values()
                .forEach(head -> text.append(head.iri())
                        .append(' ')
                        .append(head.version())
                        .append(' ')
                        .append(head.contentHash())
                        .append(' ')
                        .append(head.mediaType())
                        .append('\n'));
        return new OntologySet(heads, ontologies, closure, Sha256.of(text.toString()));
    }

    /** Returns the ontologies as they would be after a change. */
    Map<String, Ontology> ontologiesAfter(OntologyHead head, Optional<Ontology> ontology) {
        Map<String, Ontology> after = new TreeMap<>(ontologies);
        after.remove(head.iri());
        ontology.ifPresent(read -> after.put(head.iri(), read));
        return after;
    }

    /** Returns this set with the changes applied. Each change must supersede the current head of its IRI. */
    OntologySet with(
            Map<OntologyHead, Optional<Ontology>> changes, Function<Collection<Ontology>, TermClosure> compiler) {
        Map<String, OntologyHead> newHeads = new TreeMap<>(heads);
        Map<String, Ontology> newOntologies = new TreeMap<>(ontologies);
        changes.forEach((head, ontology) -> {
            newHeads.put(head.iri(), head);
            newOntologies.remove(head.iri());
            ontology.ifPresent(read -> newOntologies.put(head.iri(), read));
        });
        boolean same = hashes(newOntologies).equals(hashes(ontologies));
        return of(newHeads, newOntologies, same ? closure : compiler.apply(newOntologies.values()));
    }

    private static Map<String, String> hashes(Map<String, Ontology> ontologies) {
        Map<String, String> hashes = new TreeMap<>();
        ontologies.forEach((iri, ontology) -> hashes.put(iri, ontology.contentHash()));
        return hashes;
    }

    /** Returns the head of an IRI, or empty if nothing was ever stored under it. */
    public Optional<OntologyHead> head(String iri) {
        return Optional.ofNullable(heads.get(iri));
    }

    /**
     * Returns the IRI of the ontology that a prefix with a colon, such as {@code shop:}, stands for, or else the argument.
     *
     * @throws InvalidArgument if several ontologies have the prefix
     */
    public Iri named(Iri given) {
        String text = given.value();
        if (!text.endsWith(":") || ontologies.containsKey(text)) {
            return given;
        }
        List<Iri> found = ontologies.values().stream()
                .filter(ontology -> ontology.hasPrefix(text.substring(0, text.length() - 1)))
                .map(Ontology::iri)
                .toList();
        if (found.size() > 1) {
            throw new InvalidArgument("iri", "the prefix '" + text + "' is ambiguous; use one of " + found);
        }
        return found.isEmpty() ? given : found.get(0);
    }

    /** Returns whether this set contains the change or one that supersedes it. */
    public boolean has(OntologyHead head) {
        OntologyHead known = heads.get(head.iri());
        return known != null && !head.supersedes(known);
    }

    /** Returns the heads of the documents that are not removed, sorted by IRI. */
    public List<OntologyHead> present() {
        List<OntologyHead> present = new ArrayList<>();
        for (OntologyHead head : heads.values()) {
            if (!head.isRemoved()) {
                present.add(head);
            }
        }
        return present;
    }

    long bytes() {
        return heads.values().stream().mapToLong(OntologyHead::bytes).sum();
    }
}
