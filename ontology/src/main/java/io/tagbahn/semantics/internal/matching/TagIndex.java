// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.matching;

import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.internal.axioms.PlainNames;
import io.tagbahn.semantics.internal.closure.Segment;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.closure.WorkLimit;
import io.tagbahn.semantics.internal.selection.Providers;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * An index that matches a set of tags against a {@link TermClosure}. Immutable and thread-safe.
 *
 * <p>An update returns a new index that shares the unchanged parts. Its cost is proportional to the change and
 * logarithmic in the total size. Plain names are not stored; see {@link #withNames}.
 */
public final class TagIndex {

    private final TermClosure closure;
    /** Largest first. Each was at least twice the size of the next when that one was created. */
    private final List<Segment> segments;

    private final Predicate<String> isRegistered;

    private TagIndex(TermClosure closure, List<Segment> segments, Predicate<String> isRegistered) {
        this.isRegistered = isRegistered;
        this.closure = closure;
        this.segments = List.copyOf(segments);
    }

    public static TagIndex empty(TermClosure closure) {
        return new TagIndex(closure, List.of(), name -> false);
    }

    public static TagIndex of(TermClosure closure, Collection<? extends Tag> tags) {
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

    public TermClosure closure() {
        return closure;
    }

    public int size() {
        return segments.stream().mapToInt(Segment::size).sum();
    }

    /** Returns whether the index contains the tag with this canonical spelling. */
    public boolean holds(String spelling) {
        for (Segment segment : segments) {
            if (segment.find(spelling) >= 0) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns an index of the same tags under another closure. If only some leaves differ, only their tags are indexed
     * again.
     */
    public TagIndex on(TermClosure other) {
        if (other.terms().equals(closure.terms())) {
            Set<String> affected = new HashSet<>();
            other.leaves()
                    .forEachDifference(
                            closure.leaves(), leaf -> segments.forEach(segment -> segment.addTagsOf(leaf, affected)));
            List<Segment> moved =
                    segments.stream().map(segment -> segment.on(other)).toList();
            return new TagIndex(other, moved, isRegistered).withSpellings(affected, affected);
        }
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
                    break;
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
        return new TagIndex(closure, merge(next, loose), isRegistered);
    }

    /**
     * Returns the matching tags, best first.
     *
     * @throws io.tagbahn.model.InvalidArgument if the pattern is a short name that is unknown or ambiguous
     */
    public MatchResult match(MatchQuery query) {
        return search(WorkLimit.NONE).match(query, query.limit(), tag -> true);
    }

    /**
     * Like {@link #match}, but gives up once the query proves expensive, for a caller that must not be held up.
     *
     * @param limit replaces the query's own, and has no maximum
     * @param stepsMax the work allowed, in steps of about one hash lookup; {@link Integer#MAX_VALUE} for any amount
     * @return empty if the query needs more steps
     */
    public Optional<MatchResult> tryMatch(MatchQuery query, int limit, int stepsMax) {
        return tryMatch(query, limit, stepsMax, tag -> true);
    }

    /**
     * @param isInUse false for a tag that no instance has any longer. It still matches, but the diagnostics ignore it.
     */
    public Optional<MatchResult> tryMatch(MatchQuery query, int limit, int stepsMax, Predicate<String> isInUse) {
        try {
            WorkLimit work = stepsMax == Integer.MAX_VALUE ? WorkLimit.NONE : new WorkLimit(stepsMax);
            return Optional.of(search(work).match(query, limit, isInUse));
        } catch (WorkLimit.Exceeded e) {
            return Optional.empty();
        }
    }

    /** Like {@link #match}, without the query's limit and the diagnostics, which take long if nothing matches. */
    public MatchResult matchAll(MatchQuery query) {
        return search(WorkLimit.NONE).matchAll(query);
    }

    /**
     * Returns the tags that providers select. The distance of a match is the position of its provider, starting at 1.
     *
     * @param tagsMax no further provider is examined once there are this many tags
     */
    public MatchResult select(Providers providers, int tagsMax) {
        return search(WorkLimit.NONE)
                .select(providers.iris(), providers.groups().keySet(), tagsMax);
    }

    /** Returns the tags that one provider selects, without diagnostics. */
    public MatchResult tagsOf(String provider) {
        return search(WorkLimit.NONE).select(List.of(provider), Set.of(), Integer.MAX_VALUE);
    }

    /** Returns the diagnostics of a selector's result, given whether any of its providers selects a tag. */
    public List<String> diagnose(Providers providers, boolean hasTags) {
        return search(WorkLimit.NONE).diagnose(providers, hasTags, this::holds);
    }

    /** Returns whether any tag matches. An unknown or ambiguous short name matches nothing. */
    public boolean hasMatch(MatchQuery query) {
        return search(WorkLimit.NONE).hasMatch(query);
    }

    private IndexSearch search(WorkLimit work) {
        return new IndexSearch(closure, segments, isRegistered, work);
    }

    /**
     * Builds a new segment from the loose tags. The smallest segment is merged into it for as long as that has fewer
     * than twice as many tags.
     */
    private List<Segment> merge(List<Segment> parts, List<String> loose) {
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
