// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.closure;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.TagPattern;
import io.tagbahn.semantics.internal.axioms.PlainNames;
import io.tagbahn.semantics.internal.limits.Gzip;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.text.TermWarnings;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

/**
 * Remembers what ontology changes have removed, so that leases and watches can outlive such a change. It serves the
 * registry's nodes, and is not part of the client API. Thread-safe.
 *
 * <p>Here, a fact says that a key stood for a term until a version, which is a time in epoch milliseconds. Merging
 * keeps the later version of each fact, so histories converge in any order. Facts are only dropped to stay within the
 * size limit: first those that nothing {@linkplain TermsInUse uses}, oldest first. Whether a fact still matters is
 * therefore decided when it is used.
 */
public final class ConceptHistory {

    /** The size of the facts as text above which unused ones are dropped. */
    static final int CHARS_MAX = 4 << 20;

    /** The size after trimming. It leaves room, so that the next small changes need not find out what is in use. */
    private static final int CHARS_AFTER_TRIM = CHARS_MAX / 4 * 3;

    /** The size limit of the facts that are in use, or may be. */
    static final int CHARS_IN_USE_MAX = 2 * CHARS_MAX;

    private static final Comparator<Fact> NEWEST_FIRST =
            Comparator.comparingLong(Fact::until).reversed();

    record Fact(FactKey key, String term, long until) {

        /** An upper bound on the length of its line. */
        int chars() {
            return key.encodedLength() + term.length() + 24;
        }
    }

    /**
     * What a term of a query meant before it became unknown or ambiguous.
     *
     * @param patterns together they match what the term matched, except for the plain names
     * @param plainNames the {@linkplain PlainNames terms} of the services and tags that were under the concept
     * @param isRemoved true if the concept is gone, so that only the terms under it are known
     * @param until the version of the change
     */
    public record LastMeaning(
            List<TagPattern> patterns, List<Iri> plainNames, boolean isRemoved, long until, String warning) {}

    /** The version until which each key stood for each term. */
    private volatile Map<FactKey, Map<String, Long>> facts = Map.of();

    /** The facts that were in use when the history was last full. */
    private volatile Set<Fact> inUse = Set.of();

    /** Returns a history with the same facts, so that a change can be tried without being recorded. */
    public ConceptHistory copy() {
        ConceptHistory copy = new ConceptHistory();
        copy.facts = facts;
        return copy;
    }

    // ------------------------------------------------------------ changes

    /**
     * Notes what a change takes away. Call it before the new closure is used.
     *
     * @param usage is called only if the history is full
     * @return false if a fact that is in use, or may be, did not fit
     */
    public synchronized boolean record(
            TermClosure before, TermClosure after, long version, Supplier<TermsInUse> usage) {
        LostFacts lost = new LostFacts(before, after, version, Optional.empty());
        List<Fact> known = distinct(Stream.concat(all(), lost.facts().stream()));
        if (lost.isComplete() && chars(known) <= CHARS_MAX) {
            replace(known);
            return true;
        }
        TermsInUse terms = usage.get();
        HistoryInUse needed = new HistoryInUse(terms, before, this);
        if (lost.isComplete()) {
            return trim(known, needed, terms);
        }
        LostFacts used = new LostFacts(before, after, version, Optional.of(needed));
        List<Fact> more = distinct(Stream.concat(known.stream(), used.facts().stream()));
        return trim(more, needed, terms) && used.isComplete() && terms.isComplete();
    }

    /** Like {@link #merge(byte[], TermClosure, Supplier)}, if it is unknown what is in use. */
    public void merge(byte[] bytes) throws IOException {
        merge(bytes, TermClosure.empty(), () -> TermsInUse.UNKNOWN);
    }

    /**
     * Adds the facts of another history.
     *
     * @param usage is called only if the facts of both do not fit
     * @throws IOException if the bytes are not from {@link #toBytes}
     */
    public synchronized void merge(byte[] bytes, TermClosure now, Supplier<TermsInUse> usage) throws IOException {
        if (bytes.length == 0) {
            return;
        }
        byte[] text = Gzip.decompress(bytes, 3 * CHARS_IN_USE_MAX, MemoryBudget.UNLIMITED)
                .orElseThrow(() -> new IOException("the history is too large"));
        List<Fact> read = new ArrayList<>();
        for (String line : new String(text, StandardCharsets.UTF_8).lines().toList()) {
            String[] fields = line.split("\t", 3);
            if (fields.length < 3
                    || !fields[0].matches("[0-9]{1,18}")
                    || Concepts.iri(fields[1]).isEmpty()) {
                throw new IOException("line " + (read.size() + 1) + " of the history is damaged");
            }
            read.add(new Fact(FactKey.decode(fields[2]), fields[1], Long.parseLong(fields[0])));
        }
        List<Fact> known = distinct(Stream.concat(all(), read.stream()));
        if (chars(known) <= CHARS_IN_USE_MAX) {
            replace(known);
        } else {
            TermsInUse terms = usage.get();
            trim(known, new HistoryInUse(terms, now, this), terms);
        }
    }

    /**
     * Returns the facts that fit, used and new ones first, as lines of text in gzip, or no bytes if there are no facts.
     */
    public byte[] toBytes(int bytesMax) {
        Set<Fact> used = inUse;
        List<Fact> newest = all().sorted(Comparator.comparing((Fact fact) -> !used.contains(fact))
                        .thenComparing(NEWEST_FIRST))
                .toList();
        byte[] bytes = compress(newest);
        while (bytes.length > bytesMax) {
            newest = newest.subList(0, newest.size() / 2);
            bytes = compress(newest);
        }
        return bytes;
    }

    private static byte[] compress(List<Fact> facts) {
        if (facts.isEmpty()) {
            return new byte[0];
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            for (Fact fact : facts) {
                out.write((fact.until() + "\t" + fact.term() + "\t" + fact.key().encode() + "\n")
                        .getBytes(StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private Stream<Fact> all() {
        return facts.entrySet().stream()
                .flatMap(key -> key.getValue().entrySet().stream()
                        .map(term -> new Fact(key.getKey(), term.getKey(), term.getValue())));
    }

    /** Returns the later version of each fact, newest first. */
    private static List<Fact> distinct(Stream<Fact> some) {
        Set<Map.Entry<FactKey, String>> seen = new HashSet<>();
        return some.sorted(NEWEST_FIRST)
                .filter(fact -> seen.add(Map.entry(fact.key(), fact.term())))
                .toList();
    }

    private static long chars(List<Fact> some) {
        return some.stream().mapToLong(Fact::chars).sum();
    }

    private void replace(List<Fact> distinct) {
        Map<FactKey, Map<String, Long>> next = new HashMap<>();
        distinct.forEach(fact ->
                next.computeIfAbsent(fact.key(), key -> new HashMap<>(2)).put(fact.term(), fact.until()));
        facts = next;
    }

    /**
     * Keeps the facts that are in use, and the newest others. Returns false if it dropped one that is in use, or may
     * be.
     */
    private boolean trim(List<Fact> newestFirst, HistoryInUse needed, TermsInUse terms) {
        Map<Boolean, List<Fact>> byUse = newestFirst.stream().collect(Collectors.partitioningBy(needed::includes));
        List<Fact> used = byUse.getOrDefault(true, List.of());
        List<Fact> kept = first(used, CHARS_IN_USE_MAX);
        inUse = Set.copyOf(kept);
        long charsLeft = (terms.isComplete() ? CHARS_AFTER_TRIM : CHARS_IN_USE_MAX) - chars(kept);
        kept.addAll(first(byUse.getOrDefault(false, List.of()), charsLeft));
        replace(kept);
        return terms.isComplete() ? inUse.size() == used.size() : kept.size() == newestFirst.size();
    }

    private static List<Fact> first(List<Fact> some, long charsMax) {
        List<Fact> first = new ArrayList<>();
        long chars = 0;
        for (Fact fact : some) {
            chars += fact.chars();
            if (chars > charsMax) {
                break;
            }
            first.add(fact);
        }
        return first;
    }

    /** Returns the terms for which a key once stood. */
    Set<String> formerlyMeant(FactKey key) {
        return facts.getOrDefault(key, Map.of()).keySet();
    }

    // ------------------------------------------------------------ token limits

    /**
     * Returns whether a term was under a concept at a time, or until one of the two was removed.
     *
     * @param millis {@link Long#MAX_VALUE} to ask only about removals
     */
    public boolean wasUnder(Iri term, Iri concept, long millis, TermClosure now) {
        long until = facts.isEmpty() ? 0 : until(FactKey.concept(concept.value()), term);
        return until > 0 && (millis < until || until == removal(term, now) || until == removal(concept, now));
    }

    /** Returns the concepts that a plain tag named at a time, or until they were removed. */
    public List<Iri> namedByTag(String tag, long millis, TermClosure now) {
        return facts.getOrDefault(FactKey.tag(tag), Map.of()).entrySet().stream()
                .filter(fact -> millis < fact.getValue() || fact.getValue() == removal(new Iri(fact.getKey()), now))
                .map(fact -> new Iri(fact.getKey()))
                .toList();
    }

    /** Returns whether a property became inverse or symmetric after a time. */
    public boolean wasOneWay(Iri property, long millis) {
        return millis < until(FactKey.ONE_WAY, property);
    }

    private long until(FactKey key, Iri term) {
        return facts.getOrDefault(key, Map.of()).getOrDefault(term.value(), 0L);
    }

    /** Returns the version that removed a term, or 0 if the term still exists or was never removed. */
    private long removal(Iri term, TermClosure now) {
        return now.knows(term) ? 0 : until(FactKey.concept(term.value()), term);
    }

    // ------------------------------------------------------------ watches

    /** Returns what a term of a query last meant. Empty if it resolves now, or never did. */
    public Optional<LastMeaning> lastMeaning(String text, TermClosure now) {
        if (facts.isEmpty()) {
            return Optional.empty();
        }
        Optional<TagPattern.NamedShape> shape = TagPattern.NamedShape.of(text);
        Optional<Fact> named = lostName(text, now);
        if (named.isEmpty() && shape.isPresent()) {
            return lastMeaning(shape.get(), now);
        }
        Optional<Iri> concept = concept(text, named);
        long removal = concept.map(iri -> removal(iri, now)).orElse(0L);
        if (removal == 0) {
            return named.map(fact -> new LastMeaning(
                    List.of(new TagPattern.Concept(new Iri(fact.term()))),
                    List.of(),
                    false,
                    fact.until(),
                    warning(text, now, fact.term())));
        }
        List<TagPattern> patterns = new ArrayList<>();
        List<Iri> plainNames = new ArrayList<>();
        facts.getOrDefault(FactKey.concept(concept.orElseThrow().value()), Map.of())
                .forEach((term, until) -> {
                    if (until == removal && PlainNames.isTerm(term)) {
                        plainNames.add(new Iri(term));
                    } else if (until == removal) {
                        patterns.add(new TagPattern.Concept(new Iri(term)));
                    }
                });
        long until = named.map(Fact::until).orElse(removal);
        return Optional.of(new LastMeaning(
                patterns,
                plainNames,
                true,
                until,
                warning(text, now, concept.get().value())));
    }

    /** Returns the removed concept for which a name or an IRI stood. Empty if the text resolves now, or never did. */
    public Optional<Iri> removedConcept(String text, TermClosure now) {
        return concept(text, lostName(text, now)).filter(iri -> removal(iri, now) > 0);
    }

    private static Optional<Iri> concept(String text, Optional<Fact> named) {
        return named.map(fact -> new Iri(fact.term())).or(() -> Concepts.iri(text.replaceFirst("^<(.*)>$", "$1")));
    }

    private Optional<LastMeaning> lastMeaning(TagPattern.NamedShape shape, TermClosure now) {
        Map<String, Fact> lost = new HashMap<>();
        Stream.of(shape.subject(), shape.predicate(), shape.object())
                .forEach(name -> lostName(name, now).ifPresent(fact -> lost.put(name, fact)));
        if (lost.isEmpty() || !now.concepts().resolveOrNothing(shape).isEmpty()) {
            return Optional.empty();
        }
        long until = lost.values().stream().mapToLong(Fact::until).min().orElseThrow();
        try {
            TagPattern meant = shape.resolved(name -> Optional.ofNullable(lost.get(name))
                    .map(fact -> new Iri(fact.term()))
                    .orElseGet(() -> now.concepts().term(name)));
            return Optional.of(new LastMeaning(
                    List.of(meant), List.of(), false, until, warning(shape.spelling(), now, meant.spelling())));
        } catch (InvalidArgument e) {
            return Optional.empty(); // another of its names never was a concept
        }
    }

    /** Returns the newest fact about a name that does not resolve now. */
    private Optional<Fact> lostName(String name, TermClosure now) {
        Map<String, Long> concepts = facts.get(FactKey.name(name));
        if (concepts == null || now.concepts().candidates(name).size() == 1) {
            return Optional.empty();
        }
        // Two concepts can differ only in letter case, and so share a key.
        return concepts.entrySet().stream()
                .map(concept -> new Fact(FactKey.name(name), concept.getKey(), concept.getValue()))
                .max(Comparator.comparingLong(Fact::until)
                        .thenComparing(fact -> fact.term().endsWith(name))
                        .thenComparing(Fact::term));
    }

    private static String warning(String text, TermClosure now, String meant) {
        return TermWarnings.about(
                text,
                (now.concepts().candidates(text).size() > 1 ? "has become ambiguous" : "is no longer a concept")
                        + "; this watch keeps its last meaning, " + meant + ", but lookups do not");
    }
}
