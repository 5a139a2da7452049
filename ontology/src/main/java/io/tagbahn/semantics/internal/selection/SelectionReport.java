// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.selection;

import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.MatchMode;
import io.tagbahn.model.ServiceName;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.description.Facts;
import io.tagbahn.semantics.internal.description.JudgedDescriptions;
import io.tagbahn.semantics.internal.description.ReportedPatterns;
import io.tagbahn.text.Sha256;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a caller that infers tells the registry about one query. The registry cannot run the caller's reasoning, so it
 * relies on the newest report.
 *
 * @param tags the tags of the selected providers before any limit, beginning with those that can take calls. If only
 *     some hosts of a tag qualify, the entry also has a {@link HostGroup.Condition}.
 * @param terms the IRIs in the caller's rules and SPARQL, or {@link #ALL_TERMS}; empty if it has its own ontologies
 * @param patterns the triple patterns that a selector requires
 */
public record SelectionReport(
        Question question,
        List<String> tags,
        List<String> terms,
        JudgedDescriptions judged,
        ReportedPatterns patterns) {

    /** Stands for more terms than a report can hold. */
    public static final List<String> ALL_TERMS = List.of("*");

    /** The most services that are sent with a report. */
    public static final int SERVICES_MAX = 8;

    // Together, these limits keep a report within the smallest frame that a node may be set to.
    public static final int ENTRIES_MAX = 200;
    public static final int TEXT_CHARS_MAX = 1_000;
    private static final int LIST_BYTES_MAX = 20 << 10;

    /**
     * A query with its values. A report replaces the same caller's earlier report with an equal question.
     *
     * @param id a digest of the reasoning and the whole query, without its values
     * @param valuesId a digest of the values that are bound; if any is hidden, it is keyed by the caller's token and
     *     the query's text
     * @param text the query as people should see it
     * @param values the values as people should see them, such as {@code --bind currency=:EUR --bind days=…}
     * @param concept present if the caller also selects whatever the registry finds for this query
     */
    public record Question(long id, long valuesId, String text, String values, Optional<MatchQuery> concept) {
        /**
         * The values of a cutoff report. It selects nothing, and tells the registry that a copy has reported again all
         * values that it still remembers, so that earlier reports are out of date. Nodes compare this text, so it must
         * not change.
         */
        public static final String CUTOFF = "(only the last 1,000 sets of values count)";

        /** The values of a row that a node shares among many values. Nodes compare this text too. */
        public static final String OTHER_VALUES = "(other values)";

        /** A quoted literal may contain anything, so nothing after its first quote is read. */
        private static final Pattern BINDING = Pattern.compile("\\G ?--bind ([^\\s=]+)=(?:[\"'].*|(\\S+))");

        /** Returns whether a value is left out, so that different values have the same text. */
        public boolean hidesValues() {
            return values.contains(SparqlSelector.HIDDEN);
        }

        private Question withNamesOnly() {
            if (values.isEmpty() || isCutoff() || values.equals(OTHER_VALUES)) {
                return this;
            }
            StringJoiner shown = new StringJoiner(" ").setEmptyValue(SparqlSelector.HIDDEN);
            for (Matcher binding = BINDING.matcher(values); binding.find(); ) {
                String value = binding.group(2);
                shown.add("--bind " + binding.group(1) + "="
                        + (value != null && SparqlSelector.isName(value) ? value : SparqlSelector.HIDDEN));
            }
            return new Question(id, valuesId, text, shown.toString(), concept);
        }

        /** Returns whether the tags of a report are in the order of a selector's result. */
        public boolean isRanked() {
            return text.startsWith("--sparql ") && !values.equals(OTHER_VALUES);
        }

        public boolean isCutoff() {
            return values.equals(CUTOFF);
        }

        public Question {
            for (String line : List.of(text, values)) {
                if (line.length() > TEXT_CHARS_MAX || line.chars().anyMatch(Character::isISOControl)) {
                    throw new InvalidArgument(
                            "question",
                            "its text and its values must each be one line of at most " + TEXT_CHARS_MAX
                                    + " characters");
                }
            }
        }
    }

    public SelectionReport {
        tags = checked("tags", tags);
        terms = checked("terms", terms);
    }

    /** Creates a report whose patterns are unknown. */
    public SelectionReport(Question question, List<String> tags, List<String> terms, JudgedDescriptions judged) {
        this(question, tags, terms, judged, ReportedPatterns.UNKNOWN);
    }

    /**
     * Returns the IRIs by which the caller reads facts: its terms, and those of its patterns other than
     * {@code rdf:type}.
     */
    public Set<String> factTerms() {
        return judged.equals(JudgedDescriptions.NOT_READ)
                ? Set.of()
                : Stream.concat(terms.stream(), patterns.iris())
                        .filter(term -> !ALL_TERMS.contains(term) && !Facts.isSchemaTerm(term))
                        .collect(Collectors.toSet());
    }

    /** Returns this report without literals and addresses, such as {@code mailto:}. Earlier releases reported them. */
    public SelectionReport withNamesOnly() {
        Question shown = question.withNamesOnly();
        if (shown.equals(question)) {
            return this;
        }
        List<String> kept = terms.stream()
                .filter(term -> SparqlSelector.isName("<" + term + ">")
                        || !question.values().contains("<" + term + ">"))
                .toList();
        return new SelectionReport(shown, tags, kept, judged, patterns);
    }

    private static List<String> checked(String field, List<String> entries) {
        if (cut(entries).size() < entries.size()) {
            throw new InvalidArgument(
                    field, "must have at most " + ENTRIES_MAX + " entries and " + LIST_BYTES_MAX + " bytes");
        }
        return List.copyOf(entries);
    }

    /** Returns as many of the first tags or terms as a report can hold. */
    public static List<String> cut(List<String> entries) {
        int count = 0;
        for (long bytes = 0; count < Math.min(ENTRIES_MAX, entries.size()); count++) {
            bytes += entries.get(count).getBytes(StandardCharsets.UTF_8).length;
            if (bytes > LIST_BYTES_MAX) {
                break;
            }
        }
        return entries.subList(0, count);
    }

    /** Returns a digest that is the same in every process. */
    public static long digest(String text) {
        return Long.parseUnsignedLong(Sha256.of(text), 0, 16, 16);
    }

    /**
     * Returns the lookup that the record of callers saves beside this report, or empty if it would have no term.
     *
     * @throws InvalidArgument if a tag is malformed
     */
    public Optional<InstanceQuery> asLookup() {
        Stream<String> concept = question
                .concept()
                .filter(query -> query.mode() == MatchMode.SPECIALISE)
                .map(query -> query.pattern().spelling())
                .stream();
        List<String> any = Stream.concat(
                        concept,
                        tags.stream().limit(InstanceQuery.TERMS_MAX - 1).sorted())
                .toList();
        return any.isEmpty()
                ? Optional.empty()
                : Optional.of(InstanceQuery.builder().any(any).build());
    }

    /**
     * One transmission of a report.
     *
     * @param services some of the services that get the caller's calls; empty if it has no host to call
     * @param idle the time since the application last asked
     * @param atMillis when the report was made, by the nodes' clocks; empty until a node has told the client its time
     */
    public record Delivery(SelectionReport report, List<ServiceName> services, Duration idle, OptionalLong atMillis) {
        public Delivery {
            if (services.size() > SERVICES_MAX) {
                throw new InvalidArgument(
                        "services", "must have at most " + SERVICES_MAX + " names, got " + services.size());
            }
            if (idle.isNegative()) {
                throw new InvalidArgument("idleMillis", "must not be negative, got " + idle.toMillis());
            }
            services = List.copyOf(services);
        }
    }
}
