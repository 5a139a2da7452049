// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import io.tagbahn.model.Degree;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Match;
import io.tagbahn.model.MatchMode;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagPattern;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An index that matches a set of tags against a {@link Closure}. Immutable and thread-safe.
 *
 * <p>An update returns a new index that shares the unchanged parts. Its cost is proportional to the change and
 * logarithmic in the total size. Plain names are not stored; see {@link #withNames}.
 */
public final class TagIndex {

    /** Maximum tags listed per mode in a near-miss diagnostic. */
    private static final int NEAR_MISSES_MAX = 3;

    private final Closure closure;
    /** Largest first. Each was at least twice the size of the next when that one was created. */
    private final List<Segment> segments;

    private final Predicate<String> isRegistered;

    private TagIndex(Closure closure, List<Segment> segments, Predicate<String> isRegistered) {
        this.isRegistered = isRegistered;
        this.closure = closure;
        this.segments = List.copyOf(segments);
    }

    public static TagIndex empty(Closure closure) {
        return new TagIndex(closure, List.of(), name -> false);
    }

    public static TagIndex of(Closure closure, Collection<? extends Tag> tags) {
        Set<String> names = tags.stream()
                .map(Tag::spelling)
                .filter(name -> !closure.plainNames().terms(name).isEmpty())
                .collect(Collectors.toSet());
        return empty(closure).with(tags, List.of()).withNames(names::contains);
    }

    /**
     * Returns an index that also matches the {@linkplain PlainNames service names and plain tags} that the closure
     * mentions.
     *
     * @param registered tells whether a name is in use; called during each query, for the names that match it
     */
    public TagIndex withNames(Predicate<String> registered) {
        return new TagIndex(closure, segments, registered);
    }

    public Closure closure() {
        return closure;
    }

    public int size() {
        return segments.stream().mapToInt(Segment::size).sum();
    }

    /** Returns whether the index contains the tag with this canonical spelling. */
    public boolean holds(String spelling) {
        return segments.stream().anyMatch(segment -> segment.find(spelling) >= 0);
    }

    /** Returns an index of the same tags under another closure. */
    public TagIndex on(Closure other) {
        List<String> all = new ArrayList<>();
        for (Segment segment : segments) {
            addLive(segment, all);
        }
        all.sort(Tag.SPELLING_ORDER);
        return new TagIndex(other, all.isEmpty() ? List.of() : List.of(new Segment(other, all)), isRegistered);
    }

    /**
     * Returns an index with the removals and then the additions applied. Removing an absent tag or adding a present one
     * has no effect.
     */
    public TagIndex with(Collection<? extends Tag> added, Collection<? extends Tag> removed) {
        TagIndex without =
                withSpellings(List.of(), removed.stream().map(Tag::spelling).toList());
        List<String> fresh = added.stream()
                .filter(tag -> !(tag instanceof ServiceName))
                .map(Tag::spelling)
                .distinct()
                .filter(spelling -> !without.holds(spelling))
                .toList();
        return without.withSpellings(fresh, List.of());
    }

    /**
     * Like {@link #with}, for canonical spellings. The index keeps these string objects, so a caller that also keeps
     * them uses no extra memory.
     *
     * @param added distinct IRIs and statements that the index does not {@linkplain #holds contain}
     */
    public TagIndex withSpellings(Collection<String> added, Collection<String> removed) {
        List<Segment> next = new ArrayList<>();
        List<String> loose = new ArrayList<>(added);
        BitSet[] deleted = new BitSet[segments.size()];
        for (String spelling : removed) {
            for (int i = 0; i < segments.size(); i++) {
                int id = segments.get(i).find(spelling);
                if (id >= 0) {
                    deleted[i] = deleted[i] == null ? new BitSet() : deleted[i];
                    deleted[i].set(id);
                }
            }
        }
        for (int i = 0; i < segments.size(); i++) {
            Segment segment =
                    deleted[i] == null ? segments.get(i) : segments.get(i).without(deleted[i]);
            if (segment.size() * 2 >= segment.slotsUsed()) {
                next.add(segment);
            } else {
                addLive(segment, loose);
            }
        }
        return new TagIndex(closure, merged(next, loose), isRegistered);
    }

    /**
     * Returns the matching tags, best first.
     *
     * @throws io.tagbahn.model.InvalidArgument if the pattern is a short name that is unknown or ambiguous
     */
    public MatchResult match(MatchQuery query) {
        Concepts concepts = closure.concepts();
        List<TagPattern> patterns = concepts.resolve(query.pattern());
        List<String> diagnostics = new ArrayList<>();
        List<Iri> candidates = concepts.candidates(query.pattern().spelling());
        if (candidates.size() > 1) {
            diagnostics.add(concepts.ambiguity(query.pattern().spelling(), candidates));
        }
        terms(patterns.get(0))
                .filter(term -> !closure.knows(term))
                .distinct()
                .forEach(term -> diagnostics.add(closure.unknown(term)));
        Set<String> serviceNames = new HashSet<>();
        List<Match> matches = bestFirst(query, patterns, serviceNames);
        List<String> nearMisses = matches.isEmpty() ? nearMisses(query, patterns) : List.of();
        diagnostics.addAll(nearMisses);
        return new MatchResult(matches, diagnostics, nearMisses, serviceNames);
    }

    /** Returns whether any tag matches. An unknown or ambiguous short name matches nothing. */
    public boolean hasMatch(MatchQuery query) {
        return closure.concepts().resolveOrNothing(query.pattern()).stream()
                .map(query::withPattern)
                .anyMatch(resolved -> segments.stream().anyMatch(segment -> segment.match(resolved).length > 0)
                        || !nameMatches(resolved, new HashSet<>()).isEmpty());
    }

    /** Describes what a query without matches would find in other modes. */
    private List<String> nearMisses(MatchQuery query, List<TagPattern> patterns) {
        List<String> found = new ArrayList<>();
        for (MatchMode other : MatchMode.values()) {
            if (other == query.mode() || (other == MatchMode.ANY && !found.isEmpty())) {
                continue;
            }
            MatchQuery relaxed = new MatchQuery(query.pattern(), other, query.subjects(), false, NEAR_MISSES_MAX);
            List<Match> near = bestFirst(relaxed, patterns, new HashSet<>());
            if (!near.isEmpty()) {
                found.add("nothing matches in mode " + query.mode() + "; mode " + other + " would match "
                        + near.stream()
                                .map(match ->
                                        match.tag() + " (" + match.degree() + " at distance " + match.distance() + ")")
                                .collect(Collectors.joining(", ")));
            }
        }
        return found;
    }

    /** @param serviceNames receives the matched names that stand for a service only */
    private List<Match> bestFirst(MatchQuery query, List<TagPattern> patterns, Set<String> serviceNames) {
        List<Match> names = nameMatches(query.withPattern(patterns.get(0)), serviceNames);
        if (segments.size() == 1 && patterns.size() == 1 && names.isEmpty()) {
            return matches(segments.get(0), query.withPattern(patterns.get(0)));
        }
        List<Match> all = new ArrayList<>(names);
        for (TagPattern pattern : patterns) {
            for (Segment segment : segments) {
                for (Match match : matches(segment, query.withPattern(pattern))) {
                    serviceNames.remove(match.tag()); // a name with a colon is also an IRI, and has matched as one
                    all.add(match);
                }
            }
        }
        all.sort(Match.BEST_FIRST);
        if (patterns.size() > 1 || !names.isEmpty()) {
            Set<String> seen = new HashSet<>();
            all.removeIf(match -> !seen.add(match.tag()));
        }
        return all.size() <= query.limit() ? all : all.subList(0, query.limit());
    }

    /** Returns one match per registered name. Its term as a tag wins over that as a service, which finds less. */
    private List<Match> nameMatches(MatchQuery query, Set<String> serviceNames) {
        Segment terms = closure.plainNameTerms();
        if (terms.slotsUsed() == 0) {
            return List.of();
        }
        Map<String, Match> byName = new HashMap<>();
        for (long score : terms.match(query)) {
            String term = terms.tag(Score.tag(score));
            String name = PlainNames.name(term);
            if (PlainNames.isService(term)) {
                if (!byName.containsKey(name) && isRegistered.test(name)) {
                    byName.put(name, match(name, term, score, query));
                    serviceNames.add(name);
                }
            } else if (serviceNames.remove(name) || (!byName.containsKey(name) && isRegistered.test(name))) {
                byName.put(name, match(name, term, score, query));
            }
        }
        return List.copyOf(byName.values());
    }

    private List<Match> matches(Segment segment, MatchQuery query) {
        long[] scores = segment.match(query);
        int count = Math.min(scores.length, query.limit());
        List<Match> matches = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            String tag = segment.tag(Score.tag(scores[i]));
            matches.add(match(tag, tag, scores[i], query));
        }
        return matches;
    }

    /** @param indexed the tag itself, or the term that stands for it */
    private Match match(String tag, String indexed, long score, MatchQuery query) {
        Degree degree = Score.degree(score);
        List<String> explanation = query.explain()
                ? Explanation.of(closure, query.pattern(), Tag.parse(indexed), degree, Score.isOtherWay(score))
                : List.of();
        return new Match(tag, degree, Score.steps(score), explanation);
    }

    private static Stream<Iri> terms(TagPattern pattern) {
        if (pattern instanceof TagPattern.Concept concept) {
            return Stream.of(concept.concept());
        }
        if (pattern instanceof TagPattern.Shape shape) {
            Stream<Iri> object =
                    shape.object().stream().filter(Iri.class::isInstance).map(Iri.class::cast);
            return Stream.concat(Stream.concat(shape.subject().stream(), shape.predicate().stream()), object);
        }
        throw new IllegalArgumentException("no such pattern: " + pattern);
    }

    /**
     * Builds a new segment from the loose tags, merging in each smallest segment that is less than twice their number.
     */
    private List<Segment> merged(List<Segment> parts, List<String> loose) {
        List<Segment> rest = new ArrayList<>(parts);
        rest.sort((a, b) -> Integer.compare(b.size(), a.size()));
        while (!rest.isEmpty() && rest.get(rest.size() - 1).size() < 2 * loose.size()) {
            addLive(rest.remove(rest.size() - 1), loose);
        }
        if (!loose.isEmpty()) {
            loose.sort(Tag.SPELLING_ORDER);
            rest.add(new Segment(closure, loose));
        }
        return rest;
    }

    private static void addLive(Segment segment, List<String> into) {
        for (int i = 0; i < segment.slotsUsed(); i++) {
            if (!segment.isDeleted(i)) {
                into.add(segment.tag(i));
            }
        }
    }
}
