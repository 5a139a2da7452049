// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers;

import io.tagbahn.model.CallerRow;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.Iri;
import io.tagbahn.model.MatchMode;
import io.tagbahn.semantics.internal.closure.Concepts;
import io.tagbahn.semantics.internal.selection.SelectionReport;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.function.Predicate;

/**
 * Writes a query as the arguments of {@code tagbahn discover}. A single name or concept stands alone.
 *
 * @param isShown whether the reader may see a term; the others appear as an ellipsis
 */
public record QueryText(Concepts concepts, Predicate<String> isShown) {

    private static final int CHARS_MAX = 1_000;
    private static final String ELLIPSIS = "…";

    /** Creates a writer for a reader who may see every term. */
    public QueryText(Concepts concepts) {
        this(concepts, term -> true);
    }

    public String of(RecordedQuery query) {
        if (query instanceof RecordedQuery.AtPort named) {
            return of(named.base());
        }
        if (query instanceof RecordedQuery.Everything) {
            return CallerRow.EVERYTHING;
        }
        if (query instanceof RecordedQuery.Inferred inferred) {
            SelectionReport.Question question = inferred.report().question();
            String asked = (question.text() + " " + question.values()).strip();
            return inferred.concept().map(this::of).orElseGet(() -> isShown.test(asked) ? asked : ELLIPSIS);
        }
        StringJoiner text = new StringJoiner(" ");
        if (query instanceof RecordedQuery.Compound compound) {
            addQuery(text, compound.query(), query.terms());
        } else if (query instanceof RecordedQuery.Semantic semantic) {
            text.add(term(semantic.query().pattern().spelling()));
            addMode(text, semantic.query().mode());
            if (semantic.query().subjects()) {
                text.add("--subjects");
            }
        } else if (query.terms().size() == 1) {
            text.add(exact(query.terms().get(0)));
        } else {
            query.terms().forEach(entry -> text.add("--tag " + exact(entry)));
        }
        addFilters(text, query);
        String whole = text.toString();
        return whole.codePointCount(0, whole.length()) <= CHARS_MAX
                ? whole
                : whole.substring(0, whole.offsetByCodePoints(0, CHARS_MAX)) + ELLIPSIS;
    }

    private void addQuery(StringJoiner text, InstanceQuery query, List<String> terms) {
        if (terms.size() == 1) {
            text.add(term(terms.get(0)));
        } else {
            query.all().forEach(each -> text.add("--all " + term(each)));
            query.any().forEach(each -> text.add("--any " + term(each)));
            query.not().forEach(each -> text.add("--not " + term(each)));
            query.prefer().forEach(each -> text.add("--prefer " + term(each)));
        }
        addMode(text, query.mode());
        if (query.substitutes()) {
            text.add("--substitutes");
        }
    }

    private static void addMode(StringJoiner text, MatchMode mode) {
        if (mode != MatchMode.SPECIALISE) {
            text.add("--mode " + mode.name().toLowerCase(Locale.ROOT));
        }
    }

    private void addFilters(StringJoiner text, RecordedQuery query) {
        query.selector()
                .where()
                .conditions()
                .forEach((key, value) -> text.add("--where " + key + "="
                        + (key.equals("tag") || key.equals("service") ? exact(value) : quoted(value))));
        query.selector().tags().forEach(tag -> text.add("--where tag=" + exact(tag.spelling())));
        if (query instanceof RecordedQuery.ConsulName consul) {
            consul.tags().forEach(tag -> text.add("--where tag=" + exact(tag)));
        }
    }

    /** Writes a concept's IRI as its short name. A former name stays what it is. */
    private String term(String term) {
        if (!isShown.test(term)) {
            return ELLIPSIS;
        }
        String name = term.substring(
                Math.max(term.lastIndexOf('#'), Math.max(term.lastIndexOf('/'), term.lastIndexOf(':'))) + 1);
        boolean isIri = !name.isEmpty()
                && concepts.candidates(name).stream().map(Iri::value).toList().equals(List.of(term));
        return quoted(isIri ? name : term);
    }

    private String exact(String entry) {
        return isShown.test(entry) ? quoted(entry) : ELLIPSIS;
    }

    /** Quotes what a shell would split, and what could be taken for a listing. */
    private static String quoted(String word) {
        boolean isPlain = !word.isEmpty() && word.chars().noneMatch(c -> c <= ' ' || "'\"*<>".indexOf(c) >= 0);
        return isPlain ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
