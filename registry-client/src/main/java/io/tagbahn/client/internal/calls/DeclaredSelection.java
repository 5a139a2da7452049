// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import java.nio.file.InvalidPathException;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A query and its reasoner, as a routes file or Spring's properties declare them. Selections are equal if their documents have the
 * same content. The field of an {@link InvalidArgument} is the key that is wrong: {@code concept}, {@code sparql}, {@code bind}, {@code reasoner}, or {@code from-request} followed by a dot and a variable.
 */
public final class DeclaredSelection {

    public static final String REASONER_DEFAULT = "rdfs";
    public static final String FROM_REQUEST = "from-request";

    public static final int DOCUMENT_BYTES_MAX = Math.max(Reasoning.RULES_BYTES_MAX, SparqlSelector.BYTES_MAX);

    private final HostQuery query;
    private final RequestedValues requested;
    private final Reasoning reasoning;
    private final String reasonerId;
    private final String id;

    /** Where the selection is declared, or empty. It is no part of its identity. */
    private final String place;

    private final Optional<DeclaredSelection> candidates;

    private DeclaredSelection(
            HostQuery query,
            RequestedValues requested,
            String queryId,
            String reasoner,
            Function<String, byte[]> documents) {
        this.query = query;
        this.requested = requested;
        this.reasoning =
                atKey("reasoner", () -> Reasoning.named(reasoner, documents)).withTags();
        this.reasonerId = reasoning.setup().fingerprint();
        this.id = reasonerId + " " + queryId;
        this.place = "";
        this.candidates = takesValues()
                ? ((SparqlSelector) query).candidates().map(wider -> new DeclaredSelection(this, wider))
                : Optional.empty();
    }

    private DeclaredSelection(DeclaredSelection original, SparqlSelector wider) {
        this.query = wider;
        this.requested = RequestedValues.NONE;
        this.reasoning = original.reasoning;
        this.reasonerId = original.reasonerId;
        this.id = reasonerId + " " + wider.fingerprint();
        this.place = "";
        this.candidates = Optional.empty();
    }

    private DeclaredSelection(DeclaredSelection original, String place) {
        this.query = original.query;
        this.requested = original.requested;
        this.reasoning = original.reasoning;
        this.reasonerId = original.reasonerId;
        this.id = original.id;
        this.place = place;
        this.candidates = original.candidates;
    }

    /** Returns an equal selection, whose name has a place, such as its route, if it leaves out a value. */
    public DeclaredSelection at(String newPlace) {
        return new DeclaredSelection(this, newPlace);
    }

    /** @param documents returns the content of a named document, or throws {@link InvalidArgument} */
    public static DeclaredSelection concept(String pattern, String reasoner, Function<String, byte[]> documents) {
        MatchQuery query = atKey("concept", () -> MatchQuery.parse(pattern));
        return new DeclaredSelection(
                query, RequestedValues.NONE, query.pattern().spelling(), reasoner, documents);
    }

    /** @param values the values of the query's variables, in Turtle */
    public static DeclaredSelection sparql(
            String name,
            Map<String, String> values,
            boolean withTies,
            String reasoner,
            Function<String, byte[]> documents) {
        return sparql(name, values, Map.of(), withTies, reasoner, documents);
    }

    /** @param kinds the kind of each variable that a request supplies; see {@link RequestedValues} */
    public static DeclaredSelection sparql(
            String name,
            Map<String, String> values,
            Map<String, String> kinds,
            boolean withTies,
            String reasoner,
            Function<String, byte[]> documents) {
        SparqlSelector unbound = atKey("sparql", () -> SparqlSelector.parse(name, documents.apply(name)));
        SparqlSelector bound = withTies ? unbound.withTies() : unbound;
        for (Map.Entry<String, String> value : values.entrySet()) {
            SparqlSelector before = bound;
            bound = atKey(
                    "bind",
                    () -> before.withTurtle(value.getKey(), value.getValue().strip()));
        }
        RequestedValues requested = RequestedValues.NONE;
        SparqlSelector complete = bound;
        for (Map.Entry<String, String> kind : kinds.entrySet()) {
            try {
                requested = requested.and(bound, kind.getKey(), kind.getValue());
            } catch (InvalidArgument e) {
                throw new InvalidArgument(FROM_REQUEST + "." + kind.getKey(), e.reason(), e);
            }
            complete = complete.with(kind.getKey(), 1);
        }
        atKey(kinds.isEmpty() ? "bind" : FROM_REQUEST, complete::requireComplete);
        String id = bound.fingerprint() + (kinds.isEmpty() ? "" : " " + new TreeMap<>(kinds));
        return new DeclaredSelection(bound, requested, id, reasoner, documents);
    }

    private static <T> T atKey(String key, Supplier<T> parser) {
        try {
            return parser.get();
        } catch (InvalidArgument e) {
            throw e.field().equals(key) ? e : new InvalidArgument(key, e.field() + ": " + e.reason(), e);
        } catch (InvalidPathException e) {
            throw new InvalidArgument(key, "not a file name: " + e.getReason(), e);
        }
    }

    public HostQuery query() {
        return query;
    }

    public RequestedValues requested() {
        return requested;
    }

    /** Returns whether each request completes the query with its own values. */
    public boolean takesValues() {
        return !requested.variables().isEmpty();
    }

    /** Returns a selection without values that includes whatever any request could select; see {@link SparqlSelector#candidates}. */
    public Optional<DeclaredSelection> candidates() {
        return candidates;
    }

    /** Returns whether the query has a {@code LIMIT}, beyond which providers are backups. */
    public boolean hasLimit() {
        return query instanceof SparqlSelector selector && selector.forCalls().limit() < Integer.MAX_VALUE;
    }

    public CallTarget target() {
        return RegistryFeed.targetOf(query);
    }

    /** Returns the reasoner, which reads the tags. */
    public Reasoning reasoning() {
        return reasoning;
    }

    /** Returns a digest that is equal for the selections that can share a semantic copy. */
    public String reasonerId() {
        return reasonerId;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof DeclaredSelection that && id.equals(that.id);
    }

    @Override
    public int hashCode() {
        return id.hashCode();
    }

    /** Returns the query's name, and a checksum that tells the versions of the documents apart. Neither reveals a literal. */
    @Override
    public String toString() {
        if (!(query instanceof SparqlSelector selector)) {
            return withChecksum(target().toString(), id);
        }
        Predicate<String> isName = iri -> SparqlSelector.isName("<" + iri + ">");
        String name = selector.toString(isName);
        return selector.values(isName).containsValue(SparqlSelector.HIDDEN)
                ? withChecksum(
                        place.isEmpty() ? name : name + " at " + place,
                        reasonerId + selector.text() + selector.hasTies())
                : withChecksum(name, id);
    }

    private static String withChecksum(String name, String content) {
        return name + " #" + HexFormat.of().toHexDigits(content.hashCode());
    }
}
