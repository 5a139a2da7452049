// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.reasoning;

import io.tagbahn.model.Iri;
import io.tagbahn.model.Literal;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.internal.axioms.TagTriples;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.description.DescriptionText;
import io.tagbahn.semantics.internal.description.Facts;
import io.tagbahn.semantics.internal.description.OwnedIri;
import io.tagbahn.semantics.internal.rules.PredicateSet;
import io.tagbahn.semantics.internal.selection.FactGraph;
import io.tagbahn.semantics.internal.view.CanonicalTerms;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.riot.out.NodeFmtLib;

/**
 * Lists what a reasoner knows about the providers of one host: what is stated, what it concludes, and which tags it
 * leaves out.
 */
public final class ProviderFacts {

    /** The most lines of each kind. */
    private static final int LINES_MAX = 200;

    /**
     * Sorts a provider before its other nodes. Their IRIs extend the provider's, so it is enough to ignore the closing
     * bracket.
     */
    private static final Comparator<String> PROVIDER_FIRST = Comparator.comparing(line -> line.replace("> ", " "));

    private final TermClosure closure;
    private final PredicateSet queried;
    private final Set<String> stated = new TreeSet<>(PROVIDER_FIRST);
    private final Set<String> concluded = new TreeSet<>(PROVIDER_FIRST);
    private final Set<String> leftOut = new TreeSet<>(PROVIDER_FIRST);

    /** The terms through which the host is selected. */
    private final Set<Iri> providers = new LinkedHashSet<>();

    private final Set<Node> subjects = new LinkedHashSet<>();

    /** The facts that the host has registered, as a selector sees them. */
    private final Set<Triple> registered = new HashSet<>();

    private ProviderFacts(TermClosure closure, PredicateSet queried) {
        this.queried = queried;
        this.closure = closure;
    }

    /**
     * Returns the lines, with the original names of a description's nodes.
     *
     * @param graph present if the reasoner reads the tags
     * @param queried the predicates whose facts are in the graph
     */
    public static List<String> of(
            ServiceName service, List<Tag> tags, TermClosure closure, Optional<FactGraph> graph, PredicateSet queried) {
        ProviderFacts facts = new ProviderFacts(closure, queried);
        facts.providers.addAll(closure.plainNames().terms(service.value()));
        for (Tag tag : tags) {
            facts.providers.addAll(closure.plainNames().terms(tag.spelling(), service.value()));
            if (tag instanceof Iri iri) {
                facts.providers.add(iri);
            } else if (tag instanceof Statement statement) {
                facts.addTag(statement);
            }
        }
        graph.ifPresent(facts::addKnown);
        return Stream.of(facts.stated, facts.concluded, facts.leftOut, facts.concepts())
                .flatMap(ProviderFacts::limited)
                .map(DescriptionText::withOriginalNames)
                .toList();
    }

    private static Stream<String> limited(Set<String> lines) {
        return lines.size() <= LINES_MAX
                ? lines.stream()
                : Stream.concat(
                        lines.stream().limit(LINES_MAX), Stream.of("and " + (lines.size() - LINES_MAX) + " more"));
    }

    private void addTag(Statement tag) {
        if (tag.predicate().equals(Statement.RDF_TYPE) && tag.object() instanceof Iri type) {
            providers.add(closure.facts().isPresent() && closure.knows(tag.subject()) ? tag.subject() : type);
        }
        boolean isRead =
                closure.facts().filter(facts -> facts.contains(tag.spelling())).isPresent();
        if (isRead) {
            Triple fact = TagTriples.tripleOf(tag.spelling());
            subjects.add(fact.getSubject());
            registered.add(CanonicalTerms.of(fact));
        }
        if (Facts.isLinkToOriginal(tag)) {
            return;
        }
        if (isRead) {
            stated.add("stated: " + tag.spelling());
        } else {
            leftOut.add("left out: " + tag.spelling() + ", because " + reasonToLeaveOut(tag));
        }
    }

    private String reasonToLeaveOut(Statement tag) {
        if (!Facts.isFact(tag)) {
            return "it is an axiom, which belongs in an ontology";
        } else if (closure.facts().isEmpty()) {
            return "the reasoner reads no tags without --with-tags";
        } else if (!queried.test(tag.predicate().value())) {
            return "the query does not use its predicate, and the reasoner has no room for all facts";
        } else if (OwnedIri.isOwned(tag.subject())
                || (tag.object() instanceof Iri object && OwnedIri.isOwned(object))) {
            return "its description is incomplete";
        } else if (tag.object() instanceof Literal && !TagTriples.isComparable(TagTriples.nodeOf(tag.object()))) {
            return "its literal is ill-typed, NaN or infinite";
        }
        return "it was not among the tags that the registry listed";
    }

    private void addKnown(FactGraph graph) {
        Set<Node> described = Set.copyOf(subjects);
        providers.forEach(provider -> subjects.add(TagTriples.nodeOf(provider)));
        Map<Node, Node> copies = new HashMap<>();
        described.forEach(subject -> copies.putAll(graph.copiesOf(subject.getURI())));
        Map<Node, Node> originals = new HashMap<>();
        copies.forEach((name, copy) -> originals.put(copy, name));
        for (Node subject : subjects) {
            graph.graph()
                    .find(copies.getOrDefault(subject, subject), Node.ANY, Node.ANY)
                    .mapWith(triple -> Triple.create(
                            subject,
                            triple.getPredicate(),
                            originals.getOrDefault(triple.getObject(), triple.getObject())))
                    .filterDrop(registered::contains)
                    .forEach(triple -> addKnown(triple, described.contains(subject), graph));
        }
    }

    /** @param hasOwn whether the host has statements of its own about the subject */
    private void addKnown(Triple triple, boolean hasOwn, FactGraph graph) {
        String text = spelling(triple);
        Node original = OwnedIri.parse(triple.getSubject().getURI())
                .filter(OwnedIri::isProvider)
                .map(version -> Vocabulary.node(version.originalProvider()))
                .orElse(triple.getSubject());
        if (graph.isInOntology(triple)
                || graph.isInOntology(Triple.create(original, triple.getPredicate(), triple.getObject()))) {
            stated.add("stated: " + text + ", by an ontology");
        } else if (!closure.facts().orElseThrow().contains(text)
                && !closure.facts().orElseThrow().containsValue(triple)) {
            if (!isTrivial(triple)) {
                concluded.add("concluded: " + text);
            }
        } else if (hasOwn) {
            leftOut.add("left out by selectors: " + text
                    + ", because only other hosts state it, and this one describes that resource itself");
        } else {
            stated.add("stated: " + text + ", by another host");
        }
    }

    private static String spelling(Triple triple) {
        return NodeFmtLib.strNodesNT(triple.getSubject(), triple.getPredicate(), triple.getObject());
    }

    /** Returns true for what RDFS and OWL conclude about everything, or about their unnamed classes. */
    private static boolean isTrivial(Triple triple) {
        Node object = triple.getObject();
        return Facts.isStandard(triple.getPredicate().toString())
                && (object.isBlank()
                        || object.equals(triple.getSubject())
                        || (object.isURI() && Vocabulary.isReserved(object.getURI())));
    }

    private Set<String> concepts() {
        Set<String> concepts = new TreeSet<>();
        providers.forEach(provider -> concepts.addAll(closure.matchedBy(provider)));
        concepts.removeIf(concept -> OwnedIri.subjectOf(concept).isPresent());
        return Set.of(
                concepts.isEmpty()
                        ? "it has no provider: register a description, or an IRI as a tag"
                        : "it is found under "
                                + String.join(", ", limited(concepts).toList()));
    }
}
