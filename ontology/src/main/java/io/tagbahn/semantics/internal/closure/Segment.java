// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.closure;

import io.tagbahn.model.Iri;
import io.tagbahn.model.MatchMode;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagPattern;
import io.tagbahn.model.Term;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.internal.description.Facts;
import io.tagbahn.semantics.internal.description.OwnedIri;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;

/**
 * An immutable part of a {@code TagIndex}: tags sorted by spelling, with postings for each position. Removing tags
 * returns a copy that marks them as deleted.
 */
public final class Segment {

    private static final int NO_CLASS = -1;

    private final TermClosure closure;
    private final String[] tags;
    private final BitSet deleted;
    private final Columns columns;
    private final Postings concepts;
    private final Postings subjects;
    private final Postings predicates;
    private final Postings objects;
    private final Leaves.Index leaves;

    /** The class at each position of each tag. Terms unknown to the closure get classes local to this segment. */
    private static final class Columns {
        private final int[] concept;
        private final int[] subject;
        private final int[] predicate;
        private final int[] object;
        private final BitSet literals;
        private final UnknownTermIds unknownTerms;

        Columns(String[] tags) {
            int size = tags.length;
            unknownTerms = new UnknownTermIds(tags);
            concept = new int[size];
            subject = new int[size];
            predicate = new int[size];
            object = new int[size];
            literals = new BitSet(size);
        }
    }

    /** @param sorted distinct canonical spellings of IRIs and statements, in {@link Tag#SPELLING_ORDER} */
    public Segment(TermClosure closure, List<String> sorted) {
        this.closure = closure;
        this.tags = sorted.toArray(new String[0]);
        this.deleted = new BitSet();
        this.columns = new Columns(tags);
        for (int i = 0; i < tags.length; i++) {
            indexTag(i);
        }
        columns.unknownTerms.trim();
        int terms = closure.terms().classes();
        this.concepts = new Postings(columns.concept, terms);
        this.subjects = new Postings(columns.subject, terms);
        this.predicates = new Postings(columns.predicate, closure.predicates().classes());
        this.objects = new Postings(columns.object, terms);
        this.leaves = Leaves.Index.of(closure, columns.unknownTerms);
    }

    private Segment(Segment original, TermClosure closure, BitSet deleted) {
        this.closure = closure;
        this.leaves = original.leaves;
        this.tags = original.tags;
        this.deleted = deleted;
        this.columns = original.columns;
        this.concepts = original.concepts;
        this.subjects = original.subjects;
        this.predicates = original.predicates;
        this.objects = original.objects;
    }

    public Segment without(BitSet ids) {
        BitSet all = (BitSet) deleted.clone();
        all.or(ids);
        return new Segment(this, closure, all);
    }

    /**
     * Returns this segment under a closure with the same hierarchy. The caller must remove the tags of the leaves that
     * differ.
     */
    public Segment on(TermClosure other) {
        return new Segment(this, other, deleted);
    }

    /** Adds the tags in which a leaf occurs. */
    public void addTagsOf(String leaf, Set<String> found) {
        int leafClass = unknownClass(leaf, closure.terms());
        if (leafClass == NO_CLASS) {
            return;
        }
        for (Postings postings : List.of(concepts, subjects, objects)) {
            int slot = postings.slotOf(leafClass);
            for (int i = 0; slot >= 0 && i < postings.count(slot); i++) {
                if (!deleted.get(postings.tag(slot, i))) {
                    found.add(tags[postings.tag(slot, i)]);
                }
            }
        }
    }

    public int size() {
        return tags.length - deleted.cardinality();
    }

    public int slotsUsed() {
        return tags.length;
    }

    /** Returns a tag's id, or a negative number if it is absent or deleted. */
    public int find(String spelling) {
        int i = Arrays.binarySearch(tags, spelling, Tag.SPELLING_ORDER);
        return i >= 0 && !deleted.get(i) ? i : -1;
    }

    public String tag(int id) {
        return tags[id];
    }

    public boolean isDeleted(int id) {
        return deleted.get(id);
    }

    /** Returns the scores of the best matching tags, best first. */
    public long[] match(MatchQuery query, int limit, WorkLimit work) {
        BestScores scores = new BestScores(limit);
        if (query.pattern() instanceof TagPattern.Concept concept) {
            PositionFilter filter = filter(concept.concept(), query.mode(), work);
            scan(filter, concepts, query.mode(), false, tag -> true, scores, work);
            if (query.subjects()) {
                scan(filter, subjects, query.mode(), true, this::advertisesSubject, scores, work);
            } else if (closure.facts().isPresent() && query.mode() != MatchMode.COVER) {
                // Read as a fact, "S a C" names the provider S, so it matches every concept that S is under.
                PositionFilter under = filter(concept.concept(), MatchMode.SPECIALISE, work);
                scan(
                        under,
                        subjects,
                        MatchMode.SPECIALISE,
                        true,
                        tag -> columns.concept[tag] != NO_CLASS,
                        scores,
                        work);
            }
        } else if (query.pattern() instanceof TagPattern.Shape shape) {
            matchShape(shape, query.mode(), scores, work);
        }
        return scores.bestFirst();
    }

    /** Of the nodes that a description mentions, only the provider makes its host match. */
    private boolean advertisesSubject(int tag) {
        return OwnedIri.subjectOf(tags[tag]).map(OwnedIri::isProvider).orElse(!tags[tag].contains(Facts.TYPE.value()));
    }

    private void scan(
            PositionFilter filter,
            Postings postings,
            MatchMode mode,
            boolean otherWay,
            IntPredicate isCandidate,
            BestScores scores,
            WorkLimit work) {
        for (int slot : filter.slots(postings, work)) {
            // All tags of a slot share a class, and therefore a degree and distance.
            long score = Score.one(filter, postings.classAt(slot), mode, otherWay);
            if (score == Score.NONE) {
                continue;
            }
            for (int i = 0; i < postings.count(slot); i++) {
                int tag = postings.tag(slot, i);
                work.spend(1);
                if (!deleted.get(tag) && isCandidate.test(tag) && !scores.add(Score.ofTag(score, tag))) {
                    break; // the slot's further tags have higher ids, and so rank lower
                }
            }
        }
    }

    private void matchShape(TagPattern.Shape shape, MatchMode mode, BestScores scores, WorkLimit work) {
        PositionFilter subject =
                shape.subject().map(iri -> filter(iri, mode, work)).orElse(PositionFilter.ANYTHING);
        PositionFilter object =
                shape.object().map(term -> filter(term, mode, work)).orElse(PositionFilter.ANYTHING);
        PositionFilter forward = shape.predicate()
                .map(iri -> predicateFilter(iri, mode, false, work))
                .orElse(PositionFilter.ANYTHING);
        matchStatements(new PositionFilter[] {subject, forward, object}, mode, false, scores, work);
        if (closure.hasSwaps()) {
            PositionFilter swapped = shape.predicate()
                    .map(iri -> predicateFilter(iri, mode, true, work))
                    .orElse(PositionFilter.ANYTHING);
            matchStatements(new PositionFilter[] {object, swapped, subject}, mode, true, scores, work);
        }
    }

    /** Walks the position with the shortest posting lists, and checks the other two positions of each statement. */
    private void matchStatements(
            PositionFilter[] filters, MatchMode mode, boolean swapped, BestScores scores, WorkLimit work) {
        Postings[] postings = {subjects, predicates, objects};
        int[] slots = {};
        Postings walked = subjects;
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 3; i++) {
            if (filters[i].isAnything()) {
                continue;
            }
            int[] candidates = filters[i].slots(postings[i], work);
            long count = 0;
            for (int slot : candidates) {
                count += postings[i].count(slot);
            }
            if (count < least) {
                least = count;
                slots = candidates;
                walked = postings[i];
            }
        }
        work.spend(least);
        int[] advertised = new int[3];
        for (int slot : slots) {
            for (int i = 0; i < walked.count(slot); i++) {
                int tag = walked.tag(slot, i);
                if (deleted.get(tag) || (swapped && !maySwap(tag, filters[1]))) {
                    continue;
                }
                advertised[0] = columns.subject[tag];
                advertised[1] = columns.predicate[tag];
                advertised[2] = columns.object[tag];
                scores.add(Score.three(filters, advertised, mode, tag, swapped));
            }
        }
    }

    /**
     * Returns whether a statement may match with its subject and object exchanged. A literal cannot become a subject.
     * With a wildcard predicate, a named inverse must exist or be inherited.
     */
    private boolean maySwap(int tag, PositionFilter predicate) {
        return !columns.literals.get(tag)
                && (!predicate.isAnything() || closure.hasNameSwapped(columns.predicate[tag]));
    }

    private PositionFilter filter(Term term, MatchMode mode, WorkLimit work) {
        if (!(term instanceof Iri iri)) {
            return unknownTermFilter(term, closure.terms());
        }
        return new PositionFilter(
                classOf(iri.value()),
                mode == MatchMode.COVER ? ReachableClasses.NOTHING : leaves.under(iri.value(), closure, work),
                mode == MatchMode.SPECIALISE ? ReachableClasses.NOTHING : above(iri.value(), work));
    }

    private ReachableClasses above(String term, WorkLimit work) {
        if (closure.node(term) >= 0) {
            return closure.terms().broader(classOf(term), work);
        }
        List<Leaves.Link> links = closure.leaves().linksOf(term);
        if (links.isEmpty()) {
            return ReachableClasses.NOTHING;
        }
        ReachableClasses.Builder found = new ReachableClasses.Builder();
        for (Leaves.Link link : links) {
            if (!link.isType() && classOf(link.parent()) != NO_CLASS) {
                found.addNearest(classOf(link.parent()), 1);
                found.addAll(above(link.parent(), work), 1);
            }
        }
        return found.build();
    }

    private int classOf(String term) {
        int node = closure.node(term);
        return node < 0 ? unknownClass(term, closure.terms()) : closure.terms().classOf(node);
    }

    private int unknownClass(String term, Hierarchy hierarchy) {
        int own = columns.unknownTerms.find(term);
        return own == UnknownTermIds.ABSENT ? NO_CLASS : hierarchy.classes() + own;
    }

    private PositionFilter predicateFilter(Iri term, MatchMode mode, boolean swapped, WorkLimit work) {
        int node = closure.node(term);
        if (node < 0) {
            return swapped
                    ? new PositionFilter(NO_CLASS, ReachableClasses.NOTHING, ReachableClasses.NOTHING)
                    : unknownTermFilter(term, closure.predicates());
        }
        Hierarchy predicateOrder = closure.predicates();
        int exact = predicateOrder.classOf(closure.predicateNode(node, swapped));
        return new PositionFilter(
                exact,
                mode == MatchMode.COVER ? ReachableClasses.NOTHING : predicateOrder.narrower(exact, work),
                mode == MatchMode.SPECIALISE ? ReachableClasses.NOTHING : predicateOrder.broader(exact, work));
    }

    private PositionFilter unknownTermFilter(Term term, Hierarchy hierarchy) {
        return new PositionFilter(
                unknownClass(term instanceof Iri iri ? iri.value() : term.ntriples(), hierarchy),
                ReachableClasses.NOTHING,
                ReachableClasses.NOTHING);
    }

    /**
     * Records the class at each position of a tag. A canonical spelling needs no parser: it is a bare IRI or three
     * N-Triples terms, and IRIs contain no angle brackets.
     */
    private void indexTag(int id) {
        String tag = tags[id];
        if (tag.charAt(0) != '<') {
            columns.concept[id] = termClass(id, 0, tag.length());
            columns.subject[id] = NO_CLASS;
            columns.predicate[id] = NO_CLASS;
            columns.object[id] = NO_CLASS;
            return;
        }
        int subjectEnd = tag.indexOf('>');
        int predicateStart = subjectEnd + "> <".length();
        String predicate = tag.substring(predicateStart, tag.indexOf('>', predicateStart));
        int objectStart = predicateStart + predicate.length() + "> ".length();
        boolean literal = tag.charAt(objectStart) != '<';
        // The tags are sorted, so the statements about one subject are adjacent.
        boolean repeatsSubject = id > 0 && tag.regionMatches(0, tags[id - 1], 0, subjectEnd + 1);
        columns.subject[id] = repeatsSubject ? columns.subject[id - 1] : termClass(id, 1, subjectEnd);
        columns.predicate[id] = predicateClass(predicate, id, predicateStart);
        columns.object[id] =
                literal ? termClass(id, objectStart, tag.length()) : termClass(id, objectStart + 1, tag.length() - 1);
        columns.concept[id] = !literal && predicate.equals(Statement.RDF_TYPE.value()) ? columns.object[id] : NO_CLASS;
        columns.literals.set(id, literal);
    }

    private int termClass(int id, int start, int end) {
        String term = tags[id].substring(start, end);
        int node = closure.node(term);
        return node >= 0
                ? closure.terms().classOf(node)
                : closure.terms().classes() + columns.unknownTerms.number(term, id, start);
    }

    private int predicateClass(String term, int id, int start) {
        int node = closure.node(term);
        return node >= 0
                ? closure.predicates().classOf(closure.predicateNode(node, false))
                : closure.predicates().classes() + columns.unknownTerms.number(term, id, start);
    }
}
