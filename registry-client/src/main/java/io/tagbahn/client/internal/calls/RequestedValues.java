// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Literal;
import io.tagbahn.model.Term;
import io.tagbahn.semantics.SparqlSelector;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The variables of a selector that each request supplies as text, and their kinds. The text becomes one term of that kind, and is never
 * parsed as Turtle. Immutable and thread-safe.
 */
public final class RequestedValues {

    public static final RequestedValues NONE = new RequestedValues(Map.of());

    private static final String XSD = "http://www.w3.org/2001/XMLSchema#";
    private static final Iri INTEGER = new Iri(XSD + "integer");
    private static final Iri DECIMAL = new Iri(XSD + "decimal");
    private static final Iri DOUBLE = new Iri(XSD + "double");
    private static final Iri BOOLEAN = new Iri(XSD + "boolean");
    private static final Iri DATE_TIME = new Iri(XSD + "dateTime");

    /** Limits the digits, because the cost of arithmetic grows faster than their number. */
    private static final Pattern NUMBER = Pattern.compile(
            "[+-]?(?=\\.?[0-9])[0-9]{0,40}(?<fraction>\\.[0-9]{0,40})?(?<exponent>[eE][+-]?[0-9]{1,3})?");

    /** @param parser returns a value for {@link SparqlSelector#with}, or throws if the text has another form */
    private record Kind(String expected, Function<String, Object> parser) {}

    private static final Map<String, Kind> KINDS = Map.of(
            "iri", new Kind("an absolute IRI, percent-encoded", Iri::new),
            "string", new Kind("a shorter text", text -> text),
            "number",
                    new Kind(
                            "a number such as 4 or 0.25, with at most 40 digits on each side of the point",
                            RequestedValues::number),
            "boolean", new Kind("true or false", RequestedValues::bool),
            "date", new Kind("a date such as 2030-01-31", LocalDate::parse),
            "date-time",
                    new Kind(
                            "a time with a zone, such as 2030-01-31T12:00:00Z; write a plus sign as %2B",
                            RequestedValues::dateTime));

    private final Map<String, Kind> kinds;

    private RequestedValues(Map<String, Kind> kinds) {
        this.kinds = kinds;
    }

    /**
     * Returns these variables and one more.
     *
     * @param kind one of the {@link #KINDS}, or a prefix of the query with its colon
     * @throws InvalidArgument if the query cannot take a value for the variable, or the kind is unknown
     */
    RequestedValues and(SparqlSelector selector, String variable, String kind) {
        String name = variable.replaceFirst("^[?$]", "");
        if (kinds.containsKey(name) || selector.values().containsKey(name)) {
            throw new InvalidArgument(
                    name, "?" + name + " already has a value; name it only once, in bind or in from-request");
        }
        selector.with(name, 1);
        Map<String, Kind> more = new LinkedHashMap<>(kinds);
        more.put(name, kindOf(selector, kind.strip()));
        return new RequestedValues(Collections.unmodifiableMap(more));
    }

    private static Kind kindOf(SparqlSelector selector, String kind) {
        if (kind.endsWith(":")) {
            String namespace = selector.prefixes().get(kind.substring(0, kind.length() - 1));
            if (namespace == null) {
                throw new InvalidArgument(
                        "kind", "the query does not declare the prefix '" + kind + "'; add a PREFIX line for it");
            }
            return new Kind("a name without a prefix or spaces", text -> new Iri(namespace + nonEmpty(text)));
        }
        Kind known = KINDS.get(kind.toLowerCase(Locale.ROOT));
        if (known == null) {
            throw new InvalidArgument(
                    "kind",
                    "must be iri, number, string, boolean, date, date-time, or a prefix of the query in quotes, such as \":\"; got '"
                            + kind + "'");
        }
        return known;
    }

    private static String nonEmpty(String text) {
        if (text.isEmpty()) {
            throw new IllegalArgumentException();
        }
        return text;
    }

    private static Term number(String text) {
        Matcher number = NUMBER.matcher(text);
        if (!number.matches()) {
            throw new IllegalArgumentException();
        }
        return Literal.of(
                text, number.start("exponent") >= 0 ? DOUBLE : number.start("fraction") >= 0 ? DECIMAL : INTEGER);
    }

    /** Python writes {@code True}. */
    private static Term bool(String text) {
        return Literal.of(text.toLowerCase(Locale.ROOT), BOOLEAN);
    }

    private static Term dateTime(String text) {
        return Literal.of(DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(OffsetDateTime.parse(text)), DATE_TIME);
    }

    public Set<String> variables() {
        return kinds.keySet();
    }

    /**
     * Binds the values of a request.
     *
     * @throws InvalidArgument if a value is missing or malformed. The field is its variable, and the reason does not show it
     */
    public SparqlSelector bind(SparqlSelector selector, Map<String, String> texts) {
        SparqlSelector bound = selector;
        for (Map.Entry<String, Kind> variable : kinds.entrySet()) {
            String name = variable.getKey();
            String text = texts.get(name);
            if (text == null) {
                throw new InvalidArgument(
                        name, "is missing; add it to the URL's query or to the header Tagbahn-Values");
            }
            try {
                bound = bound.with(name, variable.getValue().parser().apply(text));
            } catch (InvalidArgument | IllegalArgumentException | DateTimeException _) {
                throw new InvalidArgument(name, "must be " + variable.getValue().expected());
            }
        }
        return bound;
    }
}
