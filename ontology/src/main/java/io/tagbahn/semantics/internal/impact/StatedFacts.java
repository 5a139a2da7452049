// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.impact;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Statement;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.internal.closure.AnsweredTerms;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.description.Facts;
import io.tagbahn.semantics.internal.description.NamedParts;
import io.tagbahn.semantics.internal.description.OwnedIri;
import io.tagbahn.semantics.internal.description.ReportedPatterns;
import io.tagbahn.semantics.internal.description.StatedFact;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.semantics.internal.selection.HostGroup;
import io.tagbahn.semantics.internal.selection.PartClaim;
import io.tagbahn.semantics.internal.selection.SelectionReport;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.jena.graph.Node;

/**
 * The facts with certain terms that the hosts of one namespace and the ontologies state, and what a closure concludes
 * from them. The registry does not run a caller's query or reasoner. Instead, it compares these facts before and after
 * a change, to see whether the change removes a fact by which a provider was selected. Add all facts before the first
 * query. Not thread-safe.
 */
public final class StatedFacts {

    /** Beyond this number of steps, it stays unknown whether a provider matches. */
    private static final int STEPS_MAX = 100_000;

    private static final int FACT_BYTES = 400;
    private static final String TYPE = Statement.RDF_TYPE.ntriples();
    private static final Set<String> TYPES = Set.of(TYPE, Facts.TYPE.ntriples());

    /** A host, or all hosts of one service. */
    private final class Author {
        private final Set<String> tags = new HashSet<>();
        private final Set<String> providers = new HashSet<>();
        private final Map<String, PartClaim> claims = new HashMap<>(0);

        /** Returns whether the tag is new. */
        boolean add(String tag) {
            boolean isNew = tags.add(tag);
            if (isNew && (!tag.startsWith("<") || NamedParts.isType(tag))) {
                providersIn(List.of(tag)).forEach(provider -> providers.add(nameOf(provider)));
            }
            return isNew;
        }

        PartClaim claimOn(String part) {
            return claims.computeIfAbsent(part, _ -> PartClaim.of(part, tags, StatedFacts.this::nameOf));
        }
    }

    /** The statement from which a fact follows. */
    private record Source(Author author, StatedFact stated) {}

    /** Facts by predicate and subject. */
    private static final class Index {
        private final Map<String, Map<String, Set<StatedFact>>> facts = new HashMap<>();

        void add(StatedFact fact) {
            facts.computeIfAbsent(fact.predicate(), _ -> new HashMap<>())
                    .computeIfAbsent(fact.subject(), _ -> new HashSet<>(2))
                    .add(fact);
        }

        Stream<StatedFact> find(Optional<String> subject, String predicate) {
            Map<String, Set<StatedFact>> bySubject = facts.getOrDefault(predicate, Map.of());
            return subject.map(known -> bySubject.getOrDefault(known, Set.of()).stream())
                    .orElseGet(() -> bySubject.values().stream().flatMap(Set::stream));
        }
    }

    private final TermClosure closure;
    private final AnsweredTerms answered;
    private final Runnable checkDeadline;
    private final Set<String> read;
    private final Index ofHosts = new Index();
    private final Index ofOntologies = new Index();

    private final Map<StatedFact, List<Source>> sources = new HashMap<>();
    private final Map<String, Author> services = new HashMap<>();
    private final Map<String, String> names = new HashMap<>();
    private final Map<String, List<String>> predicatesAbove = new HashMap<>();
    private final Map<String, List<String>> classesAbove = new HashMap<>();
    private final Set<StatedFact> used = new HashSet<>();

    /**
     * @param terms the {@link SelectionReport#factTerms} of all reports that will be judged
     * @param checkDeadline ends the work by throwing
     */
    public StatedFacts(TermClosure closure, Set<String> terms, Runnable checkDeadline) {
        this.closure = closure;
        this.answered = new AnsweredTerms(closure);
        this.checkDeadline = checkDeadline;
        this.read = terms.stream().map(term -> nameOf("<" + term + ">")).collect(Collectors.toSet());
    }

    // ------------------------------------------------------------ facts

    public void addTags(String service, Collection<String> tags) {
        checkDeadline.run();
        if (tags.stream().noneMatch(this::reads)) {
            return;
        }
        Author author = services.computeIfAbsent(service, _ -> new Author());
        for (String tag : tags) {
            StatedFact stated = author.add(tag) ? StatedFact.of(tag).orElse(null) : null;
            if (stated != null) {
                conclusionsOf(stated).forEach(fact -> {
                    ofHosts.add(fact);
                    sources.computeIfAbsent(fact, _ -> new ArrayList<>(1)).add(new Source(author, stated));
                });
            }
        }
    }

    /** @param facts from {@link #readFacts} */
    public void addOntologyFacts(Collection<StatedFact> facts) {
        facts.stream().flatMap(this::conclusionsOf).forEach(ofOntologies::add);
    }

    /** Returns those facts of a document that concern the terms, without a reference to its triples. */
    public List<StatedFact> readFacts(Ontology document, MemoryBudget memory) {
        Function<Node, String> spell = term -> term.isURI()
                ? "<" + term.getURI() + ">"
                : term.isBlank() ? "_:" + document.iri().value() + " " + term : term.toString();
        List<StatedFact> facts = new ArrayList<>();
        document.graph().find().forEach(triple -> {
            checkDeadline.run();
            StatedFact fact = new StatedFact(
                    spell.apply(triple.getSubject()),
                    spell.apply(triple.getPredicate()),
                    spell.apply(triple.getObject()));
            if (isRead(fact)) {
                memory.charge(FACT_BYTES);
                facts.add(fact);
            }
        });
        return facts;
    }

    /** Returns whether a tag states something with the terms. */
    public boolean reads(String tag) {
        return StatedFact.of(tag).filter(this::isRead).isPresent();
    }

    /** Returns whether a tag states a fact of another host that a {@link View} has read. */
    public boolean hasUsed(String tag) {
        return !used.isEmpty() && conclusionsOf(List.of(tag)).anyMatch(used::contains);
    }

    private boolean isRead(StatedFact fact) {
        return conclusionsOf(fact).findAny().isPresent();
    }

    private Stream<StatedFact> conclusionsOf(Collection<String> tags) {
        return tags.stream().flatMap(tag -> StatedFact.of(tag).stream()).flatMap(this::conclusionsOf);
    }

    private Stream<StatedFact> conclusionsOf(StatedFact fact) {
        if (TYPES.contains(fact.predicate()) && fact.object().startsWith("<")) {
            return classesAbove.computeIfAbsent(fact.object(), this::readClassesAbove).stream()
                    .map(type -> new StatedFact(nameOf(fact.subject()), TYPE, type));
        }
        return predicatesAbove.computeIfAbsent(fact.predicate(), this::readPredicatesAbove).stream()
                .map(predicate -> predicate.endsWith(AnsweredTerms.EXCHANGED)
                        ? new StatedFact(nameOf(fact.object()), nameIn(predicate), nameOf(fact.subject()))
                        : new StatedFact(nameOf(fact.subject()), nameIn(predicate), nameOf(fact.object())));
    }

    private List<String> readClassesAbove(String type) {
        return above(iriOf(type), answered::matchedBy)
                .map(this::nameOf)
                .filter(read::contains)
                .toList();
    }

    private List<String> readPredicatesAbove(String predicate) {
        return above(iriOf(predicate), answered::matchedByPredicate)
                .filter(above -> read.contains(nameIn(above)))
                .toList();
    }

    private String nameIn(String predicate) {
        return nameOf(predicate.replace(AnsweredTerms.EXCHANGED, ""));
    }

    /** Returns one name for a term, its synonyms and its versions. */
    private String nameOf(String term) {
        if (!term.startsWith("<") || term.equals(TYPE)) {
            return term;
        }
        String iri = OwnedIri.parse(iriOf(term))
                .filter(OwnedIri::isProvider)
                .map(OwnedIri::originalProvider)
                .filter(original -> !OwnedIri.isUnnamed(original))
                .orElse(iriOf(term));
        String name = closure.mentions(iri) ? names.computeIfAbsent(iri, this::firstSynonym) : iri;
        return "<" + (Facts.isOfSchemaOrg(name) ? Facts.withBothSchemes(name).getFirst() : name) + ">";
    }

    private String firstSynonym(String iri) {
        return above(iri, answered::matchedBy)
                .map(StatedFacts::iriOf)
                .filter(above -> closure.isUnder(above, iri))
                .min(Comparator.naturalOrder())
                .orElse(iri);
    }

    /** An ontology or a report may have an IRI that no tag could have. It matches only itself. */
    private static Stream<String> above(String iri, Function<Iri, Set<String>> order) {
        try {
            return order.apply(new Iri(iri)).stream();
        } catch (InvalidArgument e) {
            return Stream.of("<" + iri + ">");
        }
    }

    private static String iriOf(String term) {
        return term.substring(1, term.length() - 1);
    }

    // ------------------------------------------------------------ queries

    /** Returns the providers for which a host has these tags, as the tags name them. */
    public static Stream<String> providersIn(Collection<String> tags) {
        return tags.stream()
                .map(tag -> StatedFact.of(tag).map(StatedFact::subject).orElse("<" + tag + ">"))
                .filter(term ->
                        OwnedIri.parse(iriOf(term)).map(OwnedIri::isProvider).orElse(true))
                .distinct();
    }

    /** Returns the providers for which a report lists one of a host's tags. */
    public static List<String> reportedProviders(SelectionReport report, Collection<String> tags) {
        Set<String> own = new HashSet<>(tags);
        return providersIn(report.tags().stream()
                        .map(HostGroup.Condition::tagIn)
                        .filter(own::contains)
                        .toList())
                .toList();
    }

    /** Returns the facts that count for a host with these tags. */
    public View viewOf(Collection<String> tags) {
        return new View(tags);
    }

    /**
     * The facts that count for one host. Like a {@code DisputeSearch}, it hides the other versions of the provider
     * being checked, and the other copies of its named parts.
     */
    public final class View {
        private final Index own = new Index();
        private final Set<String> resources;
        private final Author host = new Author();
        private String judged = "";
        private int steps;

        private View(Collection<String> tags) {
            tags.forEach(host::add);
            conclusionsOf(tags).forEach(own::add);
            resources = tags.stream()
                    .flatMap(tag -> StatedFact.of(tag).stream())
                    .map(fact -> nameOf(fact.subject()))
                    .collect(Collectors.toSet());
        }

        private boolean counts(Source source) {
            String subject = nameOf(source.stated().subject());
            String object = source.stated().object();
            if (OwnedIri.subjectOf(object).isPresent() && nameOf(object).equals(judged)) {
                return false; // the link leads to one specific version, and this host's own links are in its tags
            }
            return OwnedIri.subjectOf(source.stated().subject()).isPresent()
                    ? !subject.equals(judged)
                    : !isHidden(subject, source.author());
        }

        private boolean isHidden(String resource, Author service) {
            return resources.contains(resource)
                    && (service.providers.contains(judged)
                            || (!resource.equals(judged)
                                    && host.claimOn(resource).isCopiedBy(service.claimOn(resource))));
        }

        private List<StatedFact> find(Optional<String> subject, String predicate, Optional<String> object) {
            checkDeadline.run();
            Function<Index, Stream<StatedFact>> matching = index -> index.find(subject, predicate)
                    .filter(fact -> object.map(fact.object()::equals).orElse(true));
            List<StatedFact> ofOthers = matching.apply(ofHosts)
                    .filter(fact ->
                            sources.getOrDefault(fact, List.of()).stream().anyMatch(this::counts))
                    .toList();
            used.addAll(ofOthers);
            return Stream.of(matching.apply(own), matching.apply(ofOntologies), ofOthers.stream())
                    .flatMap(Function.identity())
                    .toList();
        }

        /**
         * Returns the values of the tested variables in each way in which a provider matches some patterns. It has one
         * empty map if the provider matches and no variable is tested.
         *
         * @return empty if that takes too many steps
         */
        public Optional<Set<Map<String, String>>> matches(String provider, List<String> patterns) {
            List<StatedFact> open = patterns.stream()
                    .map(pattern -> pattern.split(" ", -1))
                    .map(terms -> new StatedFact(nameOf(terms[0]), nameOf(terms[1]), nameOf(terms[2])))
                    .toList();
            Set<Map<String, String>> found = new HashSet<>();
            steps = 0;
            judged = nameOf(provider);
            join(open, Map.of(ReportedPatterns.PROVIDER, judged), found);
            return steps <= STEPS_MAX ? Optional.of(found) : Optional.empty();
        }

        private void join(List<StatedFact> patterns, Map<String, String> values, Set<Map<String, String>> found) {
            if (patterns.isEmpty()) {
                Map<String, String> tested = new TreeMap<>(values);
                tested.keySet().removeIf(variable -> !variable.startsWith("$"));
                found.add(tested);
                return;
            }
            Function<String, Optional<String>> valueOf =
                    term -> Optional.ofNullable(term.startsWith("<") ? term : values.get(term));
            // A known subject is an index lookup, and a known object at least keeps the join small.
            StatedFact next = Collections.min(
                    patterns,
                    Comparator.comparing((StatedFact pattern) ->
                                    valueOf.apply(pattern.subject()).isEmpty())
                            .thenComparing(
                                    pattern -> valueOf.apply(pattern.object()).isEmpty()));
            List<StatedFact> rest = new ArrayList<>(patterns);
            rest.remove(next);
            for (StatedFact fact :
                    find(valueOf.apply(next.subject()), next.predicate(), valueOf.apply(next.object()))) {
                if (++steps > STEPS_MAX) {
                    return;
                }
                Map<String, String> more = new HashMap<>(values);
                more.put(next.subject(), fact.subject());
                more.put(next.object(), fact.object());
                join(rest, more, found);
            }
        }

        /**
         * Returns the facts that a rule or a path with these terms could read for a provider: those that lead to it,
         * and those that are reached from it or from one of the terms.
         */
        public Set<StatedFact> reachable(String provider, Set<String> terms) {
            judged = nameOf(provider);
            Optional<String> start = Optional.of(judged);
            Set<String> named =
                    terms.stream().map(term -> nameOf("<" + term + ">")).collect(Collectors.toSet());
            List<String> predicates =
                    Stream.concat(Stream.of(TYPE), named.stream()).toList();
            Deque<StatedFact> open = new ArrayDeque<>();
            for (String predicate : predicates) {
                List<StatedFact> ofProvider = find(start, predicate, Optional.empty());
                open.addAll(ofProvider);
                open.addAll(find(Optional.empty(), predicate, start));
                // If the provider has the property itself, a named resource with that property is a competitor, on
                // which the provider does not depend.
                if (ofProvider.isEmpty()) {
                    named.forEach(term -> open.addAll(find(Optional.of(term), predicate, Optional.empty())));
                }
            }
            Set<StatedFact> found = new HashSet<>();
            Set<String> visited = new HashSet<>();
            while (!open.isEmpty()) {
                StatedFact fact = open.remove();
                boolean isRead = !fact.predicate().equals(TYPE) || named.contains(fact.object());
                if (isRead && found.add(fact) && visited.add(fact.object())) {
                    predicates.forEach(
                            predicate -> open.addAll(find(Optional.of(fact.object()), predicate, Optional.empty())));
                }
            }
            return found;
        }
    }
}
