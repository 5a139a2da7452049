// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.annotation.Internal;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Literal;
import io.tagbahn.model.Term;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.description.OwnedIri;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The row of a {@link SparqlSelector}'s result that gave a provider its place. For {@code SELECT ?provider ?fee}, it has the provider's
 * original IRI and its fee. Immutable and thread-safe.
 *
 * <p>It lacks a variable that is unbound, or whose value is a blank node or an invalid IRI.
 *
 * @since 0.9.0
 */
public final class ProviderRow {

    /** The empty row of a host that no selector has chosen. */
    public static final ProviderRow NONE = of(Map.of());

    /** The response header in which the router sends a row. */
    public static final String HEADER = "Tagbahn-Row";

    /** Most rows belong to backups and are never read, so they are converted on demand. */
    private final Supplier<Map<String, Term>> found;

    private final @Nullable SparqlSelector selector;

    /** The tag under which the provider's hosts were found, or an empty string. */
    private final String tag;

    private final boolean isBackup;
    private volatile @Nullable Map<String, Term> terms;

    private ProviderRow(
            Supplier<Map<String, Term>> found, @Nullable SparqlSelector selector, String tag, boolean isBackup) {
        this.found = found;
        this.selector = selector;
        this.tag = tag;
        this.isBackup = isBackup;
    }

    /** Creates a row from the values of its variables. */
    public static ProviderRow of(Map<String, ? extends Term> terms) {
        Map<String, Term> copy = Collections.unmodifiableMap(new LinkedHashMap<>(terms));
        return new ProviderRow(() -> copy, null, "", /* isBackup= */ false);
    }

    /**
     * Creates a row from what a query has found, and from the selected variables that the selector binds.
     *
     * @param tag under which the provider's hosts were found
     * @hidden
     */
    @Internal
    public static ProviderRow of(
            Supplier<Map<String, Term>> found, SparqlSelector selector, String tag, boolean isBackup) {
        return new ProviderRow(found, selector, tag, isBackup);
    }

    /**
     * Returns the generated IRI of the provider's description, which has a digest of its facts. Log it to explain a call
     * later. It is empty if the provider has no description. {@link #equals} ignores it.
     *
     * @since 0.10.0
     */
    public Optional<String> version() {
        return OwnedIri.subjectOf(tag).map(OwnedIri::description);
    }

    /**
     * Returns whether the provider was beyond the query's {@code LIMIT}, where it gets only the calls that better
     * providers cannot take. {@link #equals} ignores this.
     *
     * @since 0.10.0
     */
    public boolean isBackup() {
        return isBackup;
    }

    /**
     * Returns the row without the values that the caller has bound and what may be computed from them, which must not be stored.
     *
     * @hidden
     */
    @Internal
    public Map<String, Term> storable() {
        Map<String, Term> safe = new LinkedHashMap<>(found.get());
        safe.keySet().removeIf(variable -> selector != null && selector.mayRevealValue(variable));
        return safe;
    }

    /** Returns the values in the order of {@code SELECT}, by the names of their variables without the question mark. */
    public Map<String, Term> terms() {
        Map<String, Term> known = terms;
        if (known == null) {
            known = selector == null ? found.get() : Collections.unmodifiableMap(selector.completeRow(found.get()));
            terms = known;
        }
        return known;
    }

    /**
     * Returns an IRI without angle brackets, or the text of a literal. A number has plain digits and no trailing zeros, such as {@code 4.5}.
     *
     * @param variable its name, with or without the question mark
     */
    public Optional<String> text(String variable) {
        return Optional.ofNullable(terms().get(variable.startsWith("?") ? variable.substring(1) : variable))
                .map(ProviderRow::textOf);
    }

    /** Returns the {@link #text} of each variable, in the order of {@code SELECT}. */
    public Map<String, String> texts() {
        Map<String, String> texts = new LinkedHashMap<>();
        terms().forEach((variable, term) -> texts.put(variable, textOf(term)));
        return Collections.unmodifiableMap(texts);
    }

    private static String textOf(Term term) {
        return switch (term) {
            case Iri iri -> iri.value();
            case Literal literal -> literal.lexical();
        };
    }

    /** Returns the texts as the query of a URL, such as {@code provider=urn%3Acard&fee=4.5}. It has only printable ASCII. */
    public String toQueryString() {
        return terms().entrySet().stream()
                .map(column -> encode(column.getKey()) + "=" + encode(textOf(column.getValue())))
                .collect(Collectors.joining("&"));
    }

    /** Not every decoder reads a plus sign as a space. */
    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ProviderRow row
                && ((found.equals(row.found) && Objects.equals(selector, row.selector)) || terms().equals(row.terms()));
    }

    @Override
    public int hashCode() {
        return terms().hashCode();
    }

    /** Returns a form for messages, which shows no value that the caller has bound. */
    @Override
    public String toString() {
        return storable().toString();
    }
}
