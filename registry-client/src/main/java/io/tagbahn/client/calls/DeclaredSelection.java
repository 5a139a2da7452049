// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.annotation.Internal;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import java.nio.file.InvalidPathException;
import java.util.HexFormat;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A query and its reasoner, as a routes file or Spring's properties declare them. Selections are equal if their documents have the
 * same content. The field of an {@link InvalidArgument} is the key that is wrong: {@code concept}, {@code sparql}, {@code bind} or {@code reasoner}.
 *
 * @hidden
 */
@Internal
public final class DeclaredSelection {

    public static final String REASONER_DEFAULT = "rdfs";
    public static final int DOCUMENT_BYTES_MAX = Math.max(Reasoning.RULES_BYTES_MAX, SparqlSelector.BYTES_MAX);

    private final HostQuery query;
    private final Reasoning reasoning;
    private final String reasonerId;
    private final String id;

    private DeclaredSelection(HostQuery query, String queryId, String reasoner, Function<String, byte[]> documents) {
        this.query = query;
        this.reasoning =
                atKey("reasoner", () -> Reasoning.named(reasoner, documents)).withTags();
        this.reasonerId = reasoning.fingerprint();
        this.id = reasonerId + " " + queryId;
    }

    /** @param documents returns the content of a named document, or throws {@link InvalidArgument} */
    public static DeclaredSelection concept(String pattern, String reasoner, Function<String, byte[]> documents) {
        MatchQuery query = atKey("concept", () -> MatchQuery.parse(pattern));
        return new DeclaredSelection(query, query.pattern().spelling(), reasoner, documents);
    }

    /** @param values the values of the query's variables, in Turtle */
    public static DeclaredSelection sparql(
            String name,
            Map<String, String> values,
            boolean withTies,
            String reasoner,
            Function<String, byte[]> documents) {
        SparqlSelector unbound = atKey("sparql", () -> SparqlSelector.parse(name, documents.apply(name)));
        SparqlSelector query = atKey("bind", () -> (withTies ? unbound.withTies() : unbound).withTurtle(values));
        return new DeclaredSelection(query, query.fingerprint(), reasoner, documents);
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

    /** Returns whether the query has a {@code LIMIT}, beyond which providers are backups. */
    public boolean hasLimit() {
        return query instanceof SparqlSelector selector && selector.limit() < Integer.MAX_VALUE;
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

    /** Returns the query's name, and a checksum that tells the versions of the documents apart. */
    @Override
    public String toString() {
        return target() + " #" + HexFormat.of().toHexDigits(hashCode());
    }
}
