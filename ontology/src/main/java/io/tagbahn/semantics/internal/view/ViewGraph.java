// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.view;

import io.tagbahn.semantics.internal.description.Facts;
import io.tagbahn.semantics.internal.local.GraphView;
import io.tagbahn.semantics.internal.local.TransitiveGraph;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.jena.atlas.iterator.Iter;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;
import org.apache.jena.graph.Triple;
import org.apache.jena.graph.impl.GraphBase;
import org.apache.jena.util.iterator.ExtendedIterator;
import org.apache.jena.util.iterator.NiceIterator;
import org.apache.jena.util.iterator.WrappedIterator;
import org.apache.jena.vocabulary.OWL2;
import org.apache.jena.vocabulary.RDF;
import org.jspecify.annotations.Nullable;

/** One of the {@link Views} of a reasoner's graph, for one run of a query. Not thread-safe. */
public final class ViewGraph extends GraphBase implements GraphView {

    /**
     * The pattern {@code ?provider JUDGED JUDGED} matches the providers that are evaluated in the current view. The
     * common view can test a given provider, but cannot list them.
     */
    public static final Node JUDGED = NodeFactory.createURI("urn:tagbahn:reasoning:judged");

    /** A predicate with this prefix also matches the other copies of the named parts. */
    private static final String IN_ANY_COPY = "urn:tagbahn:reasoning:copies:";

    private static final Node VERSION_OF = NodeFactory.createURI(Facts.SPECIALIZATION_OF.value());
    private static final Node DEPRECATED = OWL2.deprecated.asNode();
    private static final List<Node> ANY = List.of(Node.ANY);

    private final Graph stored;
    private final Views views;
    private final Synonyms synonyms;
    private final Set<Node> linksToVersions;
    private final Predicate<Triple> isDrained;
    private final Runnable meter;
    private @Nullable ProviderView view;

    /**
     * Starts with the common view.
     *
     * @param linksToProviders the predicates whose object is {@code ?provider}. If the views keep generated IRIs, a
     *     statement with one of them leads to a provider's versions as well as to its original IRI.
     * @param isDrained tests for the stored triples that no view shows, because none of their hosts can take calls
     * @param meter runs for each search, triple and followed edge, because a query can read for a long time without
     *     producing a row
     */
    public ViewGraph(
            Graph stored, Views views, Set<Node> linksToProviders, Predicate<Triple> isDrained, Runnable meter) {
        this.isDrained = isDrained;
        this.stored = TransitiveGraph.metered(stored, meter);
        this.views = views;
        this.synonyms = views.synonyms();
        this.linksToVersions = views.keepsGeneratedIris()
                ? linksToProviders.stream()
                        .filter(link -> !link.equals(VERSION_OF))
                        .map(synonyms::nameOf)
                        .collect(Collectors.toSet())
                : Set.of();
        this.meter = meter;
    }

    /** Changes the view. No search may be open. */
    public void show(ProviderView next) {
        view = next;
    }

    /**
     * Returns a predicate that matches what any host says about a named part, and leaves the choice to
     * {@link #holdTogether}.
     */
    public static Node inAnyCopy(Node predicate) {
        return NodeFactory.createURI(IN_ANY_COPY + predicate.getURI());
    }

    /** Undoes {@link #inAnyCopy}. */
    public static Node written(Node predicate) {
        return isInAnyCopy(predicate)
                ? NodeFactory.createURI(predicate.getURI().substring(IN_ANY_COPY.length()))
                : predicate;
    }

    private static boolean isInAnyCopy(Node predicate) {
        return predicate.isURI() && predicate.getURI().startsWith(IN_ANY_COPY);
    }

    @Override
    public Graph base() {
        return stored;
    }

    @Override
    public Graph over(Graph base) {
        return new ViewGraph(base, views, linksToVersions, isDrained, meter);
    }

    @Override
    protected ExtendedIterator<Triple> graphBaseFind(Triple pattern) {
        Node predicate = pattern.getPredicate();
        if (JUDGED.equals(predicate)) {
            meter.run();
            return judged(pattern.getSubject());
        }
        Map<Node, ProviderView.Own> own = view == null ? Map.of() : view.own();
        if (!isInAnyCopy(predicate)) {
            return findIn(own, pattern);
        }
        return findIn(
                        view != null && own.containsKey(view.name())
                                ? Map.of(view.name(), own.get(view.name()))
                                : Map.of(),
                        Triple.create(pattern.getSubject(), written(predicate), pattern.getObject()))
                .mapWith(triple -> Triple.create(triple.getSubject(), predicate, triple.getObject()));
    }

    private ExtendedIterator<Triple> findIn(Map<Node, ProviderView.Own> own, Triple pattern) {
        meter.run();
        Node subject = synonyms.nameOf(pattern.getSubject());
        Node predicate = synonyms.nameOf(pattern.getPredicate());
        Node object = synonyms.nameOf(pattern.getObject());
        if (!linksToVersions.contains(predicate)) {
            return stated(own, subject, predicate, object);
        }
        Iterator<Triple> toOriginals = object.isConcrete()
                ? Iter.flatMap(
                        views.originalOf(object).stream().iterator(), name -> stated(own, subject, predicate, name))
                : stated(own, subject, predicate, object);
        Iterator<Triple> toVersions = Iter.flatMap(
                toOriginals,
                triple -> views.keptVersionsOf(triple.getObject()).stream()
                        .filter(version -> !object.isConcrete() || object.equals(version))
                        .map(version -> Triple.create(triple.getSubject(), predicate, version))
                        .iterator());
        return WrappedIterator.create(
                Iter.distinct(stated(own, subject, predicate, object).andThen(toVersions)));
    }

    private ExtendedIterator<Triple> stated(
            Map<Node, ProviderView.Own> own, Node subject, Node predicate, Node object) {
        Map<Node, List<Node>> inverses = synonyms.inverses();
        if (inverses.isEmpty() || (predicate.isConcrete() && !inverses.containsKey(predicate))) {
            return new Search(own, subject, predicate, object);
        }
        Iterator<Node> exchangeable =
                predicate.isConcrete() ? Iter.of(predicate) : inverses.keySet().iterator();
        Iterator<Triple> exchanged = Iter.flatMap(exchangeable, name -> exchanged(own, subject, name, object));
        return new Search(own, subject, predicate, object).andThen(Iter.distinct(exchanged));
    }

    /** Returns the matches that only the statements of inverse properties yield. */
    private Iterator<Triple> exchanged(Map<Node, ProviderView.Own> own, Node subject, Node predicate, Node object) {
        return Iter.iter(synonyms.inverses().getOrDefault(predicate, List.of()).iterator())
                .flatMap(inverse -> new Search(own, /* subject= */ object, inverse, /* object= */ subject))
                .map(triple -> Triple.create(triple.getObject(), predicate, triple.getSubject()))
                .filter(triple -> !triple.getSubject().isLiteral()
                        && !new Search(own, triple.getSubject(), predicate, triple.getObject()).hasNext());
    }

    private ExtendedIterator<Triple> judged(Node provider) {
        ProviderView present = view;
        boolean isJudged = present == null
                ? !views.commonProvidersOf(provider).isEmpty()
                : !provider.isConcrete() || provider.equals(present.name());
        return isJudged
                ? WrappedIterator.create(
                        Iter.of(Triple.create(present == null ? provider : present.name(), JUDGED, JUDGED)))
                : NiceIterator.emptyIterator();
    }

    /**
     * Returns whether some matches that start at one subject come from a single source. The matches of a provider must
     * all hold in one of its own views, and those of a named part in one of its copies.
     *
     * @param mayBePart false if the matches of another subject include these
     */
    public boolean holdTogether(Node subject, boolean mayBePart, Supplier<List<Triple>> matches) {
        List<ProviderView> sources = views.ofProvider(subject);
        boolean isProvider = !sources.isEmpty();
        if (view != null
                && (isProvider
                        ? subject.equals(view.name())
                        : mayBePart && view.own().containsKey(subject))) {
            return holdIn(List.of(view), matches.get());
        } else if (isProvider) {
            return holdIn(sources, matches.get());
        }
        List<ProviderView> copies = views.withPart(subject);
        // A statement that no copy shows comes from a host that is not a provider of the query.
        return !mayBePart
                || copies.size() < 2
                || holdIn(
                        copies,
                        matches.get().stream()
                                .filter(match -> holdIn(copies, List.of(match)))
                                .toList());
    }

    private boolean holdIn(List<ProviderView> sources, List<Triple> matches) {
        return sources.stream()
                .anyMatch(source -> matches.stream()
                        .allMatch(match -> findIn(source.own(), match).hasNext()));
    }

    /** Returns whether a triple about an original IRI counts although the hosts describe that IRI themselves. */
    private static boolean isShared(Node predicate, Node object, ProviderView.Own described) {
        boolean isAxiom = predicate.equals(RDF.Nodes.type)
                ? !object.isURI() || Facts.isSchemaTerm(object.getURI())
                : !predicate.isURI() || Facts.isSchemaTerm(predicate.getURI());
        return isAxiom && described.hasAxioms();
    }

    /**
     * Finds the matches of one pattern. To skip duplicates, it remembers only the matches that several stored triples
     * can yield.
     */
    private final class Search extends NiceIterator<Triple> {

        private final Map<Node, ProviderView.Own> own;
        private final Node subject;
        private final Node predicate;
        private final Node object;
        private final List<Node> subjects;
        private final List<Node> predicates;
        private final List<Node> objects;
        private final boolean hasDuplicates;
        private int searches;
        private Iterator<Triple> candidates;
        private boolean areCandidatesOwn = true;
        private @Nullable Set<Triple> seen;
        private @Nullable Triple next;

        Search(Map<Node, ProviderView.Own> own, Node subject, Node predicate, Node object) {
            this.own = own;
            this.subject = subject;
            this.predicate = predicate;
            this.object = object;
            this.subjects = subject.isURI() ? subjectsFor(subject) : List.of(subject);
            this.predicates = synonyms.spellingsOf(predicate);
            List<Node> spellings = object.isURI() ? objectsFor(object) : List.of(object);
            this.objects = subject.isConcrete() && spellings.size() > 2 ? ANY : spellings;
            this.hasDuplicates = subjects.size() > 1 || predicates.size() > 1;
            this.candidates = own.isEmpty() ? Iter.nullIterator() : ownTriples();
        }

        private List<Node> subjectsFor(Node name) {
            ProviderView.Own described = own.get(name);
            if (described != null) {
                return isShared(predicate, object, described)
                        ? union(described.subjects(), synonyms.spellingsOf(name))
                        : described.subjects();
            }
            Versions.Provider provider = views.versions().find(name);
            if (provider == null || !provider.name().equals(name)) {
                return synonyms.spellingsOf(name);
            }
            return provider.isStated() ? union(provider.versions(), synonyms.spellingsOf(name)) : provider.versions();
        }

        private List<Node> objectsFor(Node name) {
            Versions.Provider provider = views.versions().find(name);
            List<Node> versions = provider != null && provider.name().equals(name) ? provider.versions() : List.of();
            // A search with a subject scans its triples instead of trying many copies.
            List<Node> copies = views.copiesOf(name);
            return union(
                    union(synonyms.spellingsOf(name), versions),
                    subject.isConcrete() && copies.size() > 2 ? copies.subList(0, 2) : copies);
        }

        private Iterator<Triple> ownTriples() {
            return Iter.iter(own.values().iterator())
                    .flatMap(described -> described.triples().iterator());
        }

        @Override
        public boolean hasNext() {
            while (next == null) {
                if (candidates.hasNext()) {
                    meter.run();
                    next = shown(candidates.next());
                } else if (searches < subjects.size() * predicates.size() * objects.size()) {
                    int search = searches++;
                    areCandidatesOwn = false;
                    candidates = stored.find(
                            subjects.get(search % subjects.size()),
                            predicates.get(search / subjects.size() % predicates.size()),
                            objects.get(search / subjects.size() / predicates.size()));
                } else {
                    return false;
                }
            }
            return true;
        }

        @Override
        public Triple next() {
            ensureHasNext();
            Triple found = Objects.requireNonNull(next);
            next = null;
            return found;
        }

        /** Returns a stored triple as the view shows it, or null if it is hidden, is a duplicate or does not match. */
        private @Nullable Triple shown(Triple triple) {
            Node from = views.nameOf(triple.getSubject());
            Node link = synonyms.nameOf(triple.getPredicate());
            Node to = views.nameOf(triple.getObject());
            boolean isLinkToOriginal =
                    from.equals(to) && link.equals(VERSION_OF) && views.isVersion(triple.getSubject());
            if (isLinkToOriginal
                    || views.isTwin(triple.getSubject())
                    || views.isTwin(triple.getObject())
                    || isDrained.test(triple)
                    || isOtherVersion(triple.getObject(), to)
                    || (!areCandidatesOwn && !counts(triple, from, link))) {
                return null;
            }
            if ((subject.isConcrete() && !subject.equals(from))
                    || (predicate.isConcrete() && !predicate.equals(link))
                    || (object.isConcrete() && !object.equals(to))) {
                return null;
            }
            Triple named = Triple.create(from, link, to);
            if (mayRepeat(triple, named)) {
                seen = seen == null ? new HashSet<>() : seen;
                return seen.add(named) ? named : null;
            }
            return named;
        }

        /** Returns whether a term is a version that the view hides. */
        private boolean isOtherVersion(Node term, Node name) {
            ProviderView.Own described = own.get(name);
            return described != null && !described.subjects().contains(term) && views.isVersion(term);
        }

        private boolean counts(Triple triple, Node name, Node link) {
            Node source = triple.getSubject();
            if (link.equals(DEPRECATED) && synonyms.hasOthers(source) && !source.equals(name)) {
                return false; // only a former name is deprecated, and not the concept
            }
            ProviderView.Own described = own.get(name);
            if (described == null) {
                return !views.isCopy(source);
            }
            return described.subjects().contains(source)
                    || (!views.isCopy(source)
                            && !views.isVersion(source)
                            && isShared(link, triple.getObject(), described));
        }

        private boolean mayRepeat(Triple triple, Triple named) {
            if (hasDuplicates || own.containsKey(named.getSubject())) {
                return true;
            }
            Node to = named.getObject();
            if (to.isURI()
                    && (synonyms.hasOthers(to)
                            || views.versions().find(to) != null
                            || !views.copiesOf(to).isEmpty())) {
                return true;
            }
            return (!predicate.isConcrete() && synonyms.hasOthers(triple.getPredicate()))
                    || (!subject.isConcrete()
                            && (synonyms.hasOthers(named.getSubject())
                                    || views.versions().isMerged(named.getSubject())));
        }
    }

    private static List<Node> union(List<Node> some, List<Node> others) {
        if (others.isEmpty()) {
            return some;
        }
        List<Node> both = new ArrayList<>(some);
        both.addAll(others);
        return both;
    }
}
