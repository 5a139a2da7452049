// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Selector;
import io.tagbahn.model.TagPattern;
import io.tagbahn.model.Where;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.internal.closure.Concepts;
import io.tagbahn.semantics.internal.description.JudgedDescriptions;
import io.tagbahn.semantics.internal.selection.SelectionReport;
import io.tagbahn.server.access.Permission;
import io.tagbahn.server.access.Permissions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a lookup or a watch asks for, with enough detail to ask it again. */
public sealed interface RecordedQuery {

    /** Returns the names, tags, concepts and statements that select instances. Filters are not among them. */
    List<String> terms();

    /** Returns the query that selects the instances, whichever port the caller wants. */
    default RecordedQuery base() {
        return this;
    }

    /** Returns what identifies a caller's row. Only a report has more than that. */
    default RecordedQuery key() {
        return this;
    }

    /** Returns the filters that every instance of the result has passed. */
    default Selector selector() {
        return Selector.NONE;
    }

    /** Returns true if the caller may get only some of the instances that this query finds. */
    default boolean hasUnrecordedFilter() {
        return false;
    }

    /** Returns true if the caller can call an instance that the query has found. */
    default boolean canCall(Instance instance) {
        return instance.canTakeCalls()
                && (!(this instanceof AtPort named)
                        || AtPort.numberOf(instance, named.port()).isPresent());
    }

    /** Returns what a token needs in order to ask. */
    default Permission permission() {
        return Permissions.READ;
    }

    /** Returns the query of an exact lookup. Whoever reads more tags at once than a query may have is copying the registry. */
    static RecordedQuery of(List<String> entries, Where where) {
        return entries.size() > InstanceQuery.TERMS_MAX ? Everything.INSTANCES : new Entries(entries, where);
    }

    /**
     * A whole listing.
     *
     * @param withConcepts whether the reader also learns or infers the concepts of what is listed
     */
    record Everything(boolean withConcepts) implements RecordedQuery {
        public static final Everything INSTANCES = new Everything(false);
        public static final Everything WITH_CONCEPTS = new Everything(true);

        @Override
        public List<String> terms() {
            return List.of();
        }
    }

    /**
     * The instances that have any of the entries as their service name or as a tag.
     *
     * @param entries in canonical spelling
     */
    record Entries(List<String> entries, Where where) implements RecordedQuery {
        public Entries {
            entries = List.copyOf(entries);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Entries that && entries.equals(that.entries) && Objects.equals(where, that.where);
        }

        /** This is the most frequent query, and it rarely has conditions, whose hash code takes an iterator. */
        @Override
        public int hashCode() {
            return entries.hashCode() + (where.conditions().isEmpty() ? 0 : where.hashCode());
        }

        @Override
        public List<String> terms() {
            return entries;
        }

        @Override
        public Selector selector() {
            return new Selector(where, List.of());
        }

        @Override
        public Permission permission() {
            return Permissions.readTags(entries);
        }
    }

    /** The instances of a service. With {@code anyCase}, as in DNS and Eureka's API, the name is in lower case. */
    record Service(String name, boolean anyCase, Selector selector) implements RecordedQuery {
        @Override
        public List<String> terms() {
            return List.of(name);
        }
    }

    /** A semantic query. */
    record Semantic(MatchQuery query, Selector selector) implements RecordedQuery {
        @Override
        public List<String> terms() {
            return List.of(query.pattern().spelling());
        }

        @Override
        public Permission permission() {
            return Permissions.readPattern(query.pattern()).and(Permissions.selectByTags(selector.entries()));
        }
    }

    /**
     * The question of a caller that infers. It finds the instances that have a reported tag, and those of its concept.
     *
     * @param atMillis orders the reports of one question
     */
    record Inferred(SelectionReport report, long atMillis) implements RecordedQuery {

        /** Returns the part of the question that the registry can answer itself. */
        public Optional<Semantic> concept() {
            return report.question().concept().map(query -> new Semantic(query, Selector.NONE));
        }

        /** Returns the lookup that the saved record has beside the report. */
        public RecordedQuery asLookup() {
            return report.asLookup().<RecordedQuery>map(Compound::new).orElse(new Entries(List.of(), Where.NONE));
        }

        @Override
        public Inferred key() {
            return new Inferred(
                    new SelectionReport(report.question(), List.of(), List.of(), JudgedDescriptions.NOT_READ), 0);
        }

        @Override
        public List<String> terms() {
            return concept().map(Semantic::terms).orElse(report.terms());
        }
    }

    /** A query over several terms. */
    record Compound(InstanceQuery query) implements RecordedQuery {
        @Override
        public List<String> terms() {
            return Stream.of(query.all(), query.any(), query.not(), query.prefer())
                    .flatMap(List::stream)
                    .toList();
        }

        @Override
        public Selector selector() {
            return new Selector(query.where(), List.of());
        }

        @Override
        public Permission permission() {
            return Permissions.readQuery(query);
        }
    }

    /** The instances of the one concept that a DNS label, in lower case, stands for. */
    record DnsLabel(String label) implements RecordedQuery {
        @Override
        public List<String> terms() {
            return List.of(label);
        }

        /** Returns the query for the label's concept, or empty if no single concept has that name. */
        public Optional<MatchQuery> resolve(Concepts concepts) {
            List<Iri> found = concepts.candidates(label);
            return found.size() == 1
                    ? Optional.of(MatchQuery.of(new TagPattern.Concept(found.get(0))))
                    : Optional.empty();
        }
    }

    /**
     * The instances of the service with this name, in lower case, or else those of the concept.
     *
     * @param tags Consul's tags, which are any text and match in any case
     * @param filter empty if the request had a filter that an earlier release did not record
     */
    record ConsulName(String name, List<String> tags, Optional<ConsulFilter> filter) implements RecordedQuery {
        public ConsulName {
            tags = List.copyOf(tags);
        }

        @Override
        public boolean hasUnrecordedFilter() {
            return filter.isEmpty();
        }

        @Override
        public List<String> terms() {
            return List.of(name);
        }
    }

    /** The instances behind a virtual address, in lower case: those of the service or else the concept, and those with the tag. */
    record EurekaVip(String name, Kind kind) implements RecordedQuery {

        /** The constants are stored by name. */
        public enum Kind {
            PLAIN,
            SECURE,
            /** An earlier release did not record the kind. */
            EITHER
        }

        @Override
        public List<String> terms() {
            return List.of(name);
        }
    }

    /** A DNS query for a named port, in lower case. */
    record AtPort(RecordedQuery base, String port) implements RecordedQuery {

        /** Returns the port that a name in lower case stands for. */
        public static OptionalInt numberOf(Instance instance, String port) {
            return instance.namedPorts().entrySet().stream()
                    .filter(named -> named.getKey().equalsIgnoreCase(port))
                    .mapToInt(Map.Entry::getValue)
                    .min();
        }

        @Override
        public List<String> terms() {
            return base.terms();
        }

        @Override
        public Permission permission() {
            return base.permission();
        }
    }
}
