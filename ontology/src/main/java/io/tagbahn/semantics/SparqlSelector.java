// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import io.tagbahn.annotation.Internal;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Literal;
import io.tagbahn.model.Tag;
import io.tagbahn.model.Term;
import io.tagbahn.semantics.internal.axioms.TagTriples;
import io.tagbahn.semantics.internal.limits.Jena;
import io.tagbahn.semantics.internal.parsing.SavedBytes;
import io.tagbahn.semantics.internal.query.BoundValues;
import io.tagbahn.semantics.internal.query.ProviderQuery;
import io.tagbahn.semantics.internal.query.RequiredPatterns;
import io.tagbahn.semantics.internal.rules.PredicateSet;
import io.tagbahn.semantics.internal.sparql.CheckedQuery;
import io.tagbahn.semantics.internal.syntax.Warnings;
import io.tagbahn.semantics.internal.view.CanonicalTerms;
import io.tagbahn.text.BadTextFile;
import io.tagbahn.text.Sha256;
import io.tagbahn.text.TextFile;
import java.io.ByteArrayInputStream;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A SPARQL query that selects hosts, with values for its variables. Immutable and thread-safe.
 *
 * <pre>{@code
 * SparqlSelector cheapest = SparqlSelector.read(Path.of("cheapest.rq"));
 * SparqlSelector inEuros = cheapest.with("currency", new Iri("https://shop.example/ns#EUR"));
 * }</pre>
 *
 * <p>Read the query once, and pass it to {@code Caller.of}. Then bind each request's values with {@link #with}, and
 * pass the result to {@code HttpCaller.send}. The registry is told a value only if it is an IRI that a tag or one of
 * its ontologies already has.
 *
 * <p>Jena's ARQ runs the query in the client, over the ontologies, the facts and the conclusions of a reasoner that
 * {@linkplain Reasoning#withTags reads the tags}. Each value of {@code ?provider} selects the hosts that a lookup of
 * that term finds. {@code ORDER BY} orders the answer, and the outer {@code LIMIT} counts only providers that have a
 * host that can take calls. For calls and watches, {@code ORDER BY} without {@code LIMIT} means {@code LIMIT 1}.
 * Versions of a provider that tie count as one. A caller uses the next ten providers as backups. The other selected
 * variables form the provider's row, which comes with each match and each response.
 *
 * <p>The query is a {@code SELECT} of SPARQL 1.1 without {@code SERVICE}, {@code FROM}, {@code GRAPH}, {@code RAND()}
 * or an outer {@code OFFSET}. It may use {@code list:member}, and ARQ's functions on strings and numbers. {@code NOW()}
 * is the time of the call.
 */
public final class SparqlSelector implements HostQuery {

    /** The maximum size of a query. */
    public static final int BYTES_MAX = 65_536;

    /**
     * Stands for a value that must not leave the process.
     *
     * @hidden
     */
    @Internal
    public static final String HIDDEN = "…";

    private static final Pattern NAME = Pattern.compile("<(?:[^>:]+://|urn:)[^>]*>|[^<\"':]*:[^" + HIDDEN + "]*");

    /** Stands for a query without a file in error messages. */
    private static final String UNNAMED = "query";

    private static final int NAME_CHARS_MAX = 200;
    private static final Pattern PROLOGUE = Pattern.compile("(?i)^(?:\\s++|#.*+|(?:PREFIX|BASE)[^>]*+>)*+");

    private final String source;
    private final String text;
    private final ProviderQuery query;
    private final SortedMap<String, Term> values;
    private final boolean hasTies;
    private final int limit;
    private final int hash;

    private SparqlSelector(
            String source,
            String text,
            ProviderQuery query,
            SortedMap<String, Term> values,
            boolean hasTies,
            int limit) {
        this.limit = limit;
        this.source = source;
        this.text = text;
        this.query = query;
        this.values = values;
        this.hasTies = hasTies;
        int combined = text.hashCode();
        for (Term value : values.values()) {
            combined = 31 * combined + value.hashCode();
        }
        this.hash = combined;
    }

    private static SparqlSelector of(String source, String text) {
        ProviderQuery query = new ProviderQuery(text);
        return new SparqlSelector(source, text, query, new TreeMap<>(), /* hasTies= */ false, query.limit());
    }

    /**
     * Reads a query from a file in UTF-8, or in UTF-16 with a byte order mark.
     *
     * @throws InvalidArgument if the file is unreadable, or the query is invalid or does not select {@code ?provider}.
     *     The field is the file's name, and the reason of a syntax error starts with its line.
     * @throws IllegalStateException if Jena is not on the class path
     */
    public static SparqlSelector read(Path file) {
        return parse(file.toString(), SavedBytes.read(file, BYTES_MAX));
    }

    /** Like {@link #read}, for the text of a query. The field of an error is {@code query}. */
    public static SparqlSelector parse(String text) {
        return parse(UNNAMED, text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Like {@link #read}, for a document in memory.
     *
     * @param name identifies the query in messages, and in the registry's record of callers
     */
    public static SparqlSelector parse(String name, byte[] document) {
        Jena.start();
        try {
            String text = TextFile.read(name, new ByteArrayInputStream(document), BYTES_MAX)
                    .textWithLineFeeds();
            return of(name, text);
        } catch (BadTextFile e) {
            throw new InvalidArgument(name, e.reason());
        } catch (InvalidArgument e) {
            throw e.at(name);
        } catch (StackOverflowError e) {
            throw CheckedQuery.tooDeep().at(name);
        }
    }

    /**
     * Returns a selector in which a variable has this value, instead of any earlier one. The value is bound as an RDF
     * term, so it cannot change the query.
     *
     * <p>Use this method for an end user's text. To bind that text as an IRI, append it to a namespace. {@link Iri}
     * keeps every character, and throws {@link InvalidArgument} for those that an IRI cannot have, such as a space:
     *
     * <pre>{@code
     * cheapest.with("currency", new Iri("https://shop.example/ns#" + text));
     * }</pre>
     *
     * @param variable its name, with or without the question mark
     * @param value an {@link Iri}, a {@link Literal}, a Jena {@code RDFNode} or {@code Node}, a {@code URI}, a number,
     *     a {@code Boolean}, an {@code Instant}, a {@code LocalDate}, or a {@code String}, which is always a literal
     * @throws InvalidArgument if the query lacks the variable or sets it itself, or if the value is invalid
     */
    public SparqlSelector with(String variable, Object value) {
        Objects.requireNonNull(value, "value");
        // A caller may bind a value for each call, and checking a literal costs more than the call.
        boolean isAlwaysValid = value instanceof Integer || value instanceof Long || value instanceof Boolean;
        return bind(variable, () -> isAlwaysValid ? BoundValues.toTerm(value) : checked(BoundValues.toTerm(value)));
    }

    /**
     * Like {@link #with}, for a term in Turtle's syntax with the query's prefixes, such as {@code :EUR} or
     * {@code 0.25}.
     *
     * <p>Do not build the term from an end user's text, because Turtle gives characters such as {@code #} and the
     * backslash a meaning. Pass an {@link Iri} or a {@code String} to {@link #with} instead.
     *
     * @throws InvalidArgument also if the text is not exactly one term, for example if it has a comment or surrounding
     *     white space
     */
    public SparqlSelector withTurtle(String variable, String term) {
        return bind(variable, () -> checked(query.parseTerm(checkLength(term))));
    }

    /**
     * Binds the values of a command line or a configuration, which must be {@linkplain #requireComplete complete}.
     * White space around a value belongs to the layout of its file, as with a block scalar in YAML.
     *
     * @hidden
     */
    @Internal
    public SparqlSelector withTurtle(Map<String, String> terms) {
        SparqlSelector bound = this;
        for (Map.Entry<String, String> term : terms.entrySet()) {
            bound = bound.withTurtle(term.getKey(), term.getValue().strip());
        }
        return bound.requireComplete();
    }

    /**
     * Returns a selector that also selects every provider that ties with the last one within the {@code LIMIT}, like
     * SQL's {@code WITH TIES}. Otherwise, providers that tie are chosen by IRI. Without {@code ORDER BY}, all providers
     * tie.
     */
    public SparqlSelector withTies() {
        return new SparqlSelector(source, text, query, values, /* hasTies= */ true, limit);
    }

    /**
     * Returns the selector that calls and watches follow, in which {@code ORDER BY} without {@code LIMIT} means
     * {@code LIMIT 1}.
     *
     * @hidden
     */
    @Internal
    public SparqlSelector forCalls() {
        int ofCalls = query.limitOfCalls();
        return ofCalls == limit ? this : new SparqlSelector(source, text, query, values, hasTies, ofCalls);
    }

    /**
     * Returns whether the query has {@code NOW()}, and {@link #at} has not given that a value.
     *
     * @hidden
     */
    @Internal
    public boolean needsCurrentTime() {
        return query.timeVariable()
                .filter(variable -> !values.containsKey(variable))
                .isPresent();
    }

    /**
     * Returns the selector for one run, with the present time as the value of {@code NOW()}. Nothing may cache or
     * report it.
     *
     * @hidden
     */
    @Internal
    public SparqlSelector at(InstantSource clock) {
        return query.timeVariable()
                .map(variable ->
                        plus(variable, BoundValues.toTerm(clock.instant().truncatedTo(ChronoUnit.MILLIS))))
                .orElse(this);
    }

    /**
     * Returns whether {@link #withTies} applies.
     *
     * @hidden
     */
    @Internal
    public boolean hasTies() {
        return hasTies;
    }

    /**
     * Returns whether {@link #requireComplete} would succeed.
     *
     * @hidden
     */
    @Internal
    public boolean isComplete() {
        return query.unboundVariable(values.keySet()).isEmpty()
                && query.unboundSingleton(values.keySet()).isEmpty();
    }

    /**
     * Returns a selector that can run, in which each variable that only expressions use has a value, by default 1.
     *
     * @hidden
     */
    @Internal
    public SparqlSelector withPlaceholders() {
        return query.unboundVariable(values.keySet())
                .map(variable -> with(variable, BigDecimal.ONE).withPlaceholders())
                .orElse(this);
    }

    /**
     * Returns a wider selector, of the providers that have the statements which every row needs, whatever the missing
     * values. It is empty if the query needs no statement about its providers. Bound literals are left out, because the
     * text of the wider query is not private.
     *
     * @hidden
     */
    @Internal
    public Optional<SparqlSelector> candidates() {
        try {
            return RequiredPatterns.queryOf(text, values).map(wider -> of("candidates of " + name(), wider));
        } catch (InvalidArgument _) {
            return Optional.empty(); // expanded unions can exceed the limits of a query
        }
    }

    private SparqlSelector bind(String variable, Supplier<Term> value) {
        String name = variable.startsWith("?") || variable.startsWith("$") ? variable.substring(1) : variable;
        try {
            query.checkBindable(name);
            return plus(name, value.get());
        } catch (InvalidArgument e) {
            throw new InvalidArgument(source, "cannot bind ?" + name + ": " + e.reason());
        }
    }

    private SparqlSelector plus(String variable, Term value) {
        SortedMap<String, Term> more = new TreeMap<>(values);
        more.put(variable, value);
        return new SparqlSelector(source, text, query, more, hasTies, limit);
    }

    private static Term checked(Term term) {
        checkLength(term.ntriples());
        if (term instanceof Literal && !TagTriples.isComparable(TagTriples.nodeOf(term))) {
            throw new InvalidArgument("value", "the value is ill-typed, NaN or infinite");
        }
        return term;
    }

    private static String checkLength(String value) {
        if (value.length() > Tag.BYTES_MAX) {
            throw new InvalidArgument("value", "the value is longer than " + Tag.BYTES_MAX + " characters");
        }
        return value;
    }

    /** Returns the text of the query, without the values. */
    public String text() {
        return text;
    }

    /**
     * Returns this selector, or throws {@link InvalidArgument} if a variable that needs a value has none.
     *
     * @hidden
     */
    @Internal
    public SparqlSelector requireComplete() {
        query.unboundVariable(values.keySet()).ifPresent(variable -> {
            throw new InvalidArgument(
                    source,
                    "?" + variable
                            + " has no value, and only a filter or another expression uses it; "
                            + "bind a value to it, or correct its name");
        });
        query.unboundSingleton(values.keySet()).ifPresent(variable -> {
            throw new InvalidArgument(
                    source,
                    "?" + variable + " has no value and occurs only once, so it would match anything;"
                            + " bind a value to it, or write [] in its place");
        });
        return this;
    }

    /**
     * Returns the name of the file without its directory, or else the start of the query on one line.
     *
     * @hidden
     */
    @Internal
    public String name() {
        if (!source.equals(UNNAMED)) {
            return source.substring(Math.max(source.lastIndexOf('/'), source.lastIndexOf('\\')) + 1);
        }
        String line = PROLOGUE.matcher(text).replaceFirst("").strip().replaceAll("\\s+", " ");
        return Warnings.abbreviated(line, NAME_CHARS_MAX);
    }

    /**
     * Returns the values in Turtle's syntax, by variable.
     *
     * @hidden
     */
    @Internal
    public SortedMap<String, String> values() {
        SortedMap<String, String> turtle = new TreeMap<>();
        values.forEach((variable, term) -> turtle.put(variable, query.format(TagTriples.nodeOf(term))));
        return turtle;
    }

    /**
     * Like {@link #values()}, with {@link #HIDDEN} in place of every value but the accepted IRIs.
     *
     * @hidden
     */
    @Internal
    public SortedMap<String, String> values(Predicate<String> isShown) {
        SortedMap<String, String> turtle = new TreeMap<>();
        values.forEach((variable, term) -> turtle.put(
                variable,
                term instanceof Iri iri && isShown.test(iri.value()) ? query.format(TagTriples.nodeOf(term)) : HIDDEN));
        return turtle;
    }

    /**
     * Returns whether a value in Turtle's syntax looks like a name of a vocabulary, unlike a literal or an address such
     * as {@code mailto:}.
     *
     * @hidden
     */
    @Internal
    public static boolean isName(String turtle) {
        return NAME.matcher(turtle).matches();
    }

    /**
     * Returns the variables whose value is an IRI that the query's text does not have.
     *
     * @hidden
     */
    @Internal
    public List<String> variablesBoundTo(String iri) {
        return values.entrySet().stream()
                .filter(value -> value.getValue() instanceof Iri bound
                        && bound.value().equals(iri)
                        && !query.iris().contains(iri))
                .map(Map.Entry::getKey)
                .toList();
    }

    /**
     * Returns the IRIs in the query and among its values.
     *
     * @hidden
     */
    @Internal
    public Set<String> terms() {
        Set<String> iris = new TreeSet<>(query.iris());
        values.values().stream().filter(Iri.class::isInstance).forEach(term -> iris.add(((Iri) term).value()));
        return iris;
    }

    /**
     * Returns the predicates of the statements that the query can read with its values.
     *
     * @hidden
     */
    @Internal
    public PredicateSet predicates() {
        return query.predicates(values);
    }

    /**
     * Returns the outer {@code LIMIT}, the one that {@link #forCalls} implies, or {@link Integer#MAX_VALUE}.
     *
     * @hidden
     */
    @Internal
    public int limit() {
        return limit;
    }

    /**
     * Returns a digest of the text and the values, which is the same in every process.
     *
     * @hidden
     */
    @Internal
    public String fingerprint() {
        StringBuilder all = new StringBuilder(text).append(hasTies ? "\0 ties" : "");
        all.append(limit == query.limit() ? "" : "\0 best");
        values.forEach((variable, term) -> all.append('\0').append(variable).append(term.ntriples()));
        return Sha256.of(all.toString());
    }

    /**
     * Returns the namespaces that the query declares, by prefix.
     *
     * @hidden
     */
    @Internal
    public Map<String, String> prefixes() {
        return query.prefixes();
    }

    /**
     * Returns the selected variables in their order, with the values that the query has found or that this selector
     * binds.
     *
     * @hidden
     */
    @Internal
    public Map<String, Term> completeRow(Map<String, Term> found) {
        Map<String, Term> row = new LinkedHashMap<>();
        for (String variable : query.selected()) {
            Term term = found.getOrDefault(variable, values.get(variable));
            if (term instanceof Literal && !found.containsKey(variable)) {
                term = BoundValues.toTerm(CanonicalTerms.of(TagTriples.nodeOf(term)));
            }
            if (term != null) {
                row.put(variable, term);
            }
        }
        return row;
    }

    /**
     * Returns whether the query needs a statement with this IRI to select any provider, whatever its values.
     *
     * @hidden
     */
    @Internal
    public boolean needs(String iri) {
        return query.required().need(iri);
    }

    /**
     * Returns whether a selected variable is bound, or may be computed from a bound value.
     *
     * @hidden
     */
    @Internal
    public boolean mayRevealValue(String variable) {
        return !values.isEmpty()
                && !variable.equals("provider")
                && (values.containsKey(variable) || query.isComputed(variable));
    }

    /** @hidden */
    @Internal
    public ProviderQuery query() {
        return query;
    }

    /** @hidden */
    @Internal
    public Map<String, Term> boundTerms() {
        return values;
    }

    /** Two selectors are equal if their texts, their values and their treatment of ties are. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SparqlSelector selector
                && hasTies == selector.hasTies
                && limit == selector.limit
                && values.equals(selector.values)
                && text.equals(selector.text);
    }

    @Override
    public int hashCode() {
        return hash;
    }

    /** Returns a short form for messages, such as {@code cheapest.rq with currency=…, days=…}. It shows no value. */
    @Override
    public String toString() {
        return toString(iri -> false);
    }

    /**
     * Like {@link #toString()}, but shows the accepted IRIs.
     *
     * @hidden
     */
    @Internal
    public String toString(Predicate<String> isShown) {
        return values.isEmpty()
                ? name()
                : values(isShown).entrySet().stream()
                        .map(Object::toString)
                        .collect(Collectors.joining(", ", name() + " with ", ""));
    }
}
