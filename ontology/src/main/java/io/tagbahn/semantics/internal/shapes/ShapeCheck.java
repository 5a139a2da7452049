// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.shapes;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagsWithAxioms;
import io.tagbahn.model.Term;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.internal.axioms.TagTriples;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.description.Facts;
import io.tagbahn.semantics.internal.description.OwnedIri;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.semantics.internal.limits.ParserStack;
import io.tagbahn.semantics.internal.sparql.Budget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;
import org.apache.jena.graph.Triple;
import org.apache.jena.riot.system.PrefixMapFactory;
import org.apache.jena.shacl.Shapes;
import org.apache.jena.shacl.engine.TargetType;
import org.apache.jena.shacl.engine.ValidationContext;
import org.apache.jena.shacl.engine.constraint.ShNode;
import org.apache.jena.shacl.parser.Shape;
import org.apache.jena.shacl.validation.ReportEntry;
import org.apache.jena.shacl.validation.Severity;
import org.apache.jena.shacl.validation.VLib;
import org.apache.jena.shacl.validation.event.ConstraintEvaluatedEvent;
import org.apache.jena.shacl.validation.event.ValidationEvent;
import org.apache.jena.system.G;
import org.apache.jena.vocabulary.RDF;
import org.apache.jena.vocabulary.RDFS;
import org.jspecify.annotations.Nullable;

/**
 * Checks the descriptions among some tags against the SHACL shapes of a set of ontologies, with jena-shacl. The data
 * graph is one description under its original IRIs, together with the ontologies, and only what the description states
 * is a target. Immutable and thread-safe.
 */
public final class ShapeCheck {

    /** The most work for one registration. Unlike a time limit, it gives the same verdict on every node. */
    static final int STEPS_MAX = 5_000_000;

    /** The most violations, and the most warnings, in a verdict. */
    static final int FINDINGS_MAX = 20;

    private static final int QUOTED_MAX = 10;
    private static final long FACT_BYTES = 500;

    /** The findings about the descriptions of one registration, each as a line for their author. */
    public record Verdict(List<String> violations, List<String> warnings) {

        public static final Verdict CLEAN = new Verdict(List.of(), List.of());

        /** @throws InvalidArgument with the field {@code description} if there is a violation */
        public void enforce() {
            if (!violations.isEmpty()) {
                throw new InvalidArgument(
                        TagsWithAxioms.FIELD, "violates the ontologies' shapes: " + quoted(QUOTED_MAX));
            }
        }

        /** Returns the first violations on one line. */
        public String quoted(int max) {
            return String.join("; ", violations.stream().limit(max).toList())
                    + (violations.size() > max ? "; and more" : "");
        }
    }

    private record Target(TargetType type, Node term) {}

    private final ClassHierarchy closure;
    private final List<Map<String, String>> prefixes = new ArrayList<>();
    private final Map<Target, List<Shape>> shapesByTarget = new HashMap<>();

    /** The ontologies' statements with a property that a shape reads. The closure supplies types and subclasses. */
    private final ShapeGraph facts = new ShapeGraph();

    private final List<String> warnings;
    private final @Nullable Shapes shapes;

    /** Compiles the shapes of ontologies that are not condensed. */
    public static ShapeCheck of(Collection<Ontology> ontologies, ClassHierarchy closure) {
        return new ShapeCheck(ontologies, closure, UnaryOperator.identity(), MemoryBudget.UNLIMITED);
    }

    /**
     * @param reparse returns an ontology with its triples; it is called only for one that states facts which a shape
     *     reads
     */
    public ShapeCheck(
            Collection<Ontology> ontologies,
            ClassHierarchy closure,
            UnaryOperator<Ontology> reparse,
            MemoryBudget memory) {
        this.closure = closure;
        List<Ontology> ordered = ontologies.stream()
                .sorted(Comparator.comparing((Ontology ontology) ->
                                ontology.shapes().triples().isEmpty())
                        .thenComparing(ontology -> ontology.iri().value()))
                .toList();
        List<Triple> stated = ordered.stream()
                .flatMap(ontology -> ontology.shapes().triples().stream().map(triple -> scoped(triple, ontology)))
                .toList();
        List<String> mistakes = new ArrayList<>();
        ordered.stream()
                .filter(ontology -> ontology.shapes().hasWrongNamespace())
                .forEach(ontology -> mistakes.add("the shapes of " + ontology.iri()
                        + " are ignored, because SHACL's namespace is <" + StatedShapes.SH + ">, with http"));
        if (stated.isEmpty()) {
            this.warnings = List.copyOf(mistakes);
            this.shapes = null;
            return;
        }
        ordered.forEach(ontology -> prefixes.add(ontology.notes().prefixes()));
        ShapeCompiler compiled = new ShapeCompiler(stated, text(Map.of()));
        this.shapes = compiled.shapes;
        for (Shape shape : compiled.targeted) {
            shape.getTargets()
                    .forEach(target -> shapesByTarget
                            .computeIfAbsent(
                                    new Target(target.getTargetType(), target.getObject()), _ -> new ArrayList<>())
                            .add(shape));
        }
        mistakes.addAll(compiled.warnings);
        shapesByTarget.keySet().stream().flatMap(this::misspelling).sorted().forEach(mistakes::add);
        this.warnings = List.copyOf(mistakes);
        compiled.properties.removeAll(List.of(RDF.Nodes.type, RDFS.Nodes.subClassOf));
        for (Ontology ontology : ordered) {
            List<Node> read = ontology.shapes().predicates().stream()
                    .map(Vocabulary::node)
                    .filter(predicate -> compiled.properties.contains(ShapeGraph.withOneScheme(predicate)))
                    .toList();
            Graph graph =
                    read.isEmpty() ? Graph.emptyGraph : reparse.apply(ontology).graph();
            read.forEach(predicate -> graph.find(Node.ANY, predicate, Node.ANY).forEach(fact -> {
                memory.charge(FACT_BYTES + fact.getObject().toString().length());
                facts.addStated(scoped(fact, ontology));
            }));
        }
    }

    /** Every document numbers its blank nodes from zero, so those of different ontologies would merge. */
    private static Triple scoped(Triple triple, Ontology ontology) {
        UnaryOperator<Node> scope = term -> term.isBlank()
                ? NodeFactory.createBlankNode(
                        term.getBlankNodeLabel() + " " + ontology.iri().value())
                : term;
        return Triple.create(scope.apply(triple.getSubject()), triple.getPredicate(), scope.apply(triple.getObject()));
    }

    private Stream<String> misspelling(Target target) {
        return Stream.of(target.term())
                .filter(term -> target.type() == TargetType.targetClass && term.isURI())
                .map(term -> new Iri(term.getURI()))
                .filter(type -> !closure.knows(type))
                .flatMap(type -> closure.probablyMeant(type).stream()
                        .map(meant -> "a shape targets the unknown class " + type + "; did you mean " + meant + "?"));
    }

    static Budget newBudget(long stepsMax) {
        Budget budget = new Budget(
                0, () -> 0, Duration.ofNanos(1), () -> new InvalidArgument("shapes", "exceed the limit of steps"));
        budget.limitSteps(stepsMax);
        return budget;
    }

    private ShapeText text(Map<String, String> own) {
        ShapeText text = new ShapeText(PrefixMapFactory.create()).with(own);
        prefixes.forEach(text::with);
        return text.with(Map.of("rdf", Facts.RDF, "xsd", Facts.XSD, "sh", StatedShapes.SH));
    }

    /** Returns the version of the ontologies from which the shapes were compiled. */
    public String version() {
        return closure.version();
    }

    /** Returns warnings about the parts of the shapes that do not run. */
    public List<String> warnings() {
        return warnings;
    }

    /** Returns a hash of the statements among some tags, in any order. Replicas have the same one. */
    public static long fingerprint(Collection<Tag> tags) {
        long sum = 0;
        for (Tag tag : tags) {
            if (tag instanceof Statement fact) {
                long hash = 0;
                for (Term term : List.of(fact.subject(), fact.predicate(), fact.object())) {
                    hash = (hash + term.hashCode()) * 0x9E3779B97F4A7C15L;
                    hash ^= hash >>> 29;
                }
                sum += hash;
            }
        }
        return sum;
    }

    /**
     * Returns the statements of each description that has all its own tags, by the provider's generated IRI. Those
     * under the empty key have a subject that no description owns, such as a named part.
     */
    private static Map<String, List<Statement>> descriptionsAmong(Collection<Tag> tags) {
        Map<String, List<Statement>> groups = new TreeMap<>();
        Iri previous = null;
        List<Statement> group = List.of();
        for (Tag tag : new LinkedHashSet<>(tags)) {
            if (tag instanceof Statement statement) {
                if (!statement.subject().equals(previous)) {
                    previous = statement.subject();
                    String key = OwnedIri.parse(previous.value())
                            .map(OwnedIri::description)
                            .orElse("");
                    group = groups.computeIfAbsent(key, _ -> new ArrayList<>());
                }
                group.add(statement);
            }
        }
        groups.entrySet()
                .removeIf(entry -> OwnedIri.parse(entry.getKey())
                        .filter(provider -> entry.getValue().size() < provider.statements())
                        .isPresent());
        return groups.keySet().equals(Set.of("")) ? Map.of() : groups;
    }

    /**
     * Judges each whole description among the tags of one instance. One that exceeds the limit of work counts as a
     * violation.
     *
     * @param ownPrefixes those of the description's document, which messages prefer to those of the ontologies
     */
    public Verdict judge(Collection<Tag> tags, Map<String, String> ownPrefixes) {
        Map<String, List<Statement>> descriptions = shapesByTarget.isEmpty() ? Map.of() : descriptionsAmong(tags);
        Run run = new Run(descriptions, ownPrefixes);
        // Jena's paths and Java's regular expressions are recursive. The verdict must not depend on the size of the
        // caller's stack.
        return run.hasOverflowed
                ? ParserStack.onLargeStack(() -> new Run(descriptions, ownPrefixes).verdict())
                : run.verdict();
    }

    /**
     * Returns the node under its original IRI. A relative IRI keeps its generated one, because it has no absolute form.
     */
    private static Node original(Iri iri) {
        return OwnedIri.parse(iri.value())
                .map(owned -> {
                    if (owned.isBlank()) {
                        return NodeFactory.createBlankNode(iri.value());
                    }
                    boolean isNamed = owned.isProvider() && !OwnedIri.isUnnamed(owned.originalProvider());
                    return Vocabulary.node(isNamed ? owned.originalProvider() : iri.value());
                })
                .orElseGet(() -> Vocabulary.node(iri.value()));
    }

    /**
     * Returns what the ontologies say about a subject, or else about an object. The closure decides what is a subclass.
     */
    private List<Triple> ofOntologies(Node subject, Node object) {
        List<Triple> found = new ArrayList<>(facts.around(subject, object));
        if (subject.isURI()) {
            closure.forEachParent(
                    subject.getURI(),
                    broader -> found.add(Triple.create(subject, RDFS.Nodes.subClassOf, Vocabulary.node(broader))),
                    type -> found.add(Triple.create(subject, RDF.Nodes.type, Vocabulary.node(type))));
        }
        return found;
    }

    /** The check of one registration, which the constructor runs. */
    private final class Run {

        private final Set<String> violations = new TreeSet<>();
        private final Set<String> doubts = new TreeSet<>();
        private final Budget budget = newBudget(STEPS_MAX);
        private final Map<String, String> ownPrefixes;
        private ShapeGraph data = new ShapeGraph();
        private Node provider = Node.ANY;
        private @Nullable ShapeText text;
        private boolean hasOverflowed;

        Run(Map<String, List<Statement>> descriptions, Map<String, String> ownPrefixes) {
            this.ownPrefixes = ownPrefixes;
            descriptions.forEach((description, owned) -> {
                if (!description.isEmpty() && violations.size() < FINDINGS_MAX) {
                    judge(description, owned, descriptions.getOrDefault("", List.of()));
                }
            });
        }

        Verdict verdict() {
            return new Verdict(List.copyOf(violations), List.copyOf(doubts));
        }

        private ShapeText text() {
            if (text == null) {
                text = ShapeCheck.this.text(ownPrefixes);
            }
            return text;
        }

        private void judge(String description, List<Statement> owned, List<Statement> parts) {
            provider = original(new Iri(description));
            data = new ShapeGraph();
            data.budget = budget;
            data.background = ShapeCheck.this::ofOntologies;
            try {
                budget.enforce(() -> {
                    fill(owned, parts);
                    focusNodes().forEach(this::validateAll);
                    return violations;
                });
            } catch (InvalidArgument | StackOverflowError e) {
                hasOverflowed |= e instanceof StackOverflowError;
                // A violation that has been found is more useful than a message about the limit.
                if (violations.isEmpty()) {
                    violations.add(text().term(provider) + " cannot be checked within " + STEPS_MAX
                            + " steps; make the description smaller, or simplify the shapes' patterns and paths");
                }
            }
        }

        private void fill(List<Statement> owned, List<Statement> parts) {
            data.spend(10 * (owned.size() + parts.size()));
            List<Statement> statements = new ArrayList<>(owned);
            // A description states the types of its parts with Facts.TYPE, so a statement with rdf:type is an unrelated
            // tag.
            parts.stream()
                    .filter(part -> !part.predicate().equals(Statement.RDF_TYPE))
                    .forEach(statements::add);
            Map<Iri, Node> nodes = new HashMap<>();
            for (Statement fact : statements) {
                if (!Facts.isLinkToOriginal(fact)) {
                    data.add(Triple.create(
                            nodes.computeIfAbsent(fact.subject(), ShapeCheck::original),
                            Facts.isType(fact.predicate())
                                    ? RDF.Nodes.type
                                    : nodes.computeIfAbsent(fact.predicate(), ShapeCheck::original),
                            fact.object() instanceof Iri object
                                    ? nodes.computeIfAbsent(object, ShapeCheck::original)
                                    : TagTriples.nodeOf(fact.object())));
                }
            }
        }

        /**
         * Starts from the description, because Jena's search for targets would visit all instances in the ontologies.
         */
        private Map<Node, Set<Shape>> focusNodes() {
            Map<Node, Set<Shape>> found = new LinkedHashMap<>();
            Set<Node> subjects = new HashSet<>();
            for (Triple fact : data.triples) {
                Node subject = fact.getSubject();
                addFocusNode(found, subject, TargetType.targetSubjectsOf, fact.getPredicate());
                addFocusNode(found, fact.getObject(), TargetType.targetObjectsOf, fact.getPredicate());
                if (subjects.add(subject)) {
                    addFocusNode(found, subject, TargetType.targetNode, subject);
                    G.allTypesOfNodeRDFS(data, subject)
                            .forEach(type -> addFocusNode(found, subject, TargetType.targetClass, type));
                }
            }
            return found;
        }

        private void addFocusNode(Map<Node, Set<Shape>> found, Node focus, TargetType type, Node term) {
            for (Shape shape : shapesByTarget.getOrDefault(new Target(type, term), List.of())) {
                data.spend(20);
                found.computeIfAbsent(focus, _ -> new LinkedHashSet<>()).add(shape);
            }
        }

        private void validateAll(Node focus, Set<Shape> applicable) {
            for (Shape shape : applicable) {
                if (violations.size() < FINDINGS_MAX) {
                    validate(shape, focus)
                            .forEach(entry -> report(entry, entry.severity().equals(Severity.Violation)));
                }
            }
        }

        private Collection<ReportEntry> validate(Shape shape, Node focus) {
            ValidationContext context = ValidationContext.create(shapes, data, this::charge);
            VLib.validateShape(context, data, shape, focus);
            return context.hasViolation() ? context.generateReport().getEntries() : List.of();
        }

        /** Jena keeps a message for each failure, which quotes the constraint and the value. */
        private void charge(ValidationEvent event) {
            data.spend(4);
            if (event instanceof ConstraintEvaluatedEvent result && !result.isValid()) {
                data.spend(100 + result.getConstraint().toString().length() / 2);
                result.getValueNodes()
                        .forEach(value -> data.spend(value.toString().length() / 2));
            }
        }

        private void report(ReportEntry entry, boolean isViolation) {
            Set<String> findings = isViolation ? violations : doubts;
            ShapeGraph stated = (ShapeGraph) Objects.requireNonNull(shapes).getGraph();
            if (findings.size() >= FINDINGS_MAX) {
                return;
            }
            // Jena says only that a value fails an sh:node, and not why.
            Collection<ReportEntry> causes = entry.constraint() instanceof ShNode inner
                            && entry.value() != null
                            && !stated.contains(entry.source(), StatedShapes.sh("message"), Node.ANY)
                    ? validate(inner.getOther(), entry.value())
                    : List.of();
            causes.forEach(cause -> report(cause, isViolation));
            if (causes.isEmpty()) {
                findings.add(text().of(entry, provider, data, stated));
            }
        }
    }
}
