// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.List;
import java.util.Optional;

/**
 * What uploading or removing an ontology changes for the services, tokens and callers of all namespaces.
 *
 * @param breaking whether any change is breaking, even one that is omitted or hidden, or the report is incomplete
 * @param changes breaking changes first
 * @param omitted the number of changes that were left out to bound the report's size
 * @param hidden the number of breaking changes in namespaces that the caller may not read
 * @param incomplete what could not be checked, in sentences; without the gaps that are waived or cannot matter to this change
 */
public record OntologyImpact(boolean breaking, List<Change> changes, int omitted, int hidden, List<String> incomplete) {

    /** The impact of a change that nobody notices. */
    public static final OntologyImpact NONE = new OntologyImpact(false, List.of(), 0, 0, List.of());

    public OntologyImpact {
        changes = List.copyOf(changes);
        incomplete = List.copyOf(incomplete);
    }

    /** Returns true if everything was checked and no change is breaking. */
    public boolean isSafe() {
        return !breaking && incomplete.isEmpty();
    }

    /** Says, for a message, why a change with this impact is refused. */
    public String refusalReason() {
        boolean isKnown = hidden > 0 || changes.stream().anyMatch(Change::breaking);
        return isKnown || incomplete.isEmpty() ? "the change is breaking" : "the impact report is incomplete";
    }

    /**
     * One consequence of the upload or removal.
     *
     * @param kind one of the constants of this class; a later release may add kinds
     * @param namespace empty if the change belongs to no namespace
     * @param concept the concept's name, or the name that stops resolving; empty for a watch, a lookup or a registration
     * @param query the query of the watch or lookup that changes
     * @param summary the change as a sentence
     * @param remedy how to avoid a breaking change, as a sentence
     * @param renamedTo the new concept that probably replaces a removed one, and so should list it under {@code was}
     */
    public record Change(
            String kind,
            boolean breaking,
            Optional<String> namespace,
            Optional<String> concept,
            Optional<String> query,
            Affected affected,
            String summary,
            Optional<String> remedy,
            Optional<String> renamedTo) {

        /** The concept no longer exists. Breaking if it is in use. */
        public static final String CONCEPT_REMOVED = "concept-removed";

        /** A name no longer resolves to its concept. Breaking if a caller or a registration uses it. */
        public static final String NAME_AMBIGUOUS = "name-ambiguous";

        /** A lookup of the concept, or of a registered tag, no longer finds some services. Breaking if a caller asks for it. */
        public static final String SERVICES_LOST = "services-lost";

        /** The result of an open watch changes. Breaking if it loses an instance, or gains one that it excludes. */
        public static final String WATCH_CHANGED = "watch-changed";

        /** A recorded lookup gets another result. Breaking if it fails, loses a service, or gains one that it excludes. */
        public static final String LOOKUP_CHANGED = "lookup-changed";

        /** A token that may register a live instance could not register it again. Always breaking. */
        public static final String REGISTRATION_DENIED = "registration-denied";

        /**
         * A registered description violates a shape. Breaking unless it already had as many violations.
         *
         * @since 0.10.0
         */
        public static final String SHAPE_VIOLATED = "shape-violated";

        /** A lookup of the concept also finds some services. Never breaking. */
        public static final String SERVICES_GAINED = "services-gained";
    }

    /**
     * Those whom a change affects. Each list is sorted.
     *
     * @param tokens the ids of the tokens that are limited to the concept or are denied, if the caller may list tokens
     * @param watches the queries of the open watches that name the concept
     * @param callers the callers of the watches and lookups
     * @param omitted the number of entries that were left out of the lists
     */
    public record Affected(
            List<String> services, List<String> tokens, List<String> watches, List<String> callers, int omitted) {

        public static final Affected NOBODY = new Affected(List.of(), List.of(), List.of(), List.of(), 0);

        public Affected {
            services = List.copyOf(services);
            tokens = List.copyOf(tokens);
            watches = List.copyOf(watches);
            callers = List.copyOf(callers);
        }
    }
}
