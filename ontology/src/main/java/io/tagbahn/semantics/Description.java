// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import io.tagbahn.annotation.Internal;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagsWithAxioms;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.closure.LeftOutAxioms;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.description.DescriptionEncoder;
import io.tagbahn.semantics.internal.description.DescriptionText;
import io.tagbahn.semantics.internal.description.SourceStatements;
import io.tagbahn.semantics.internal.limits.Jena;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.semantics.internal.parsing.SavedBytes;
import io.tagbahn.semantics.internal.parsing.VocabularyLint;
import io.tagbahn.semantics.internal.shapes.ShapeCheck;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.rdf.model.Model;
import org.apache.jena.rdf.model.Resource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a provider says about itself in RDF, as tags to register. Immutable and thread-safe.
 *
 * <pre>{@code
 * registry.register(instance, Description.read(Path.of("acme.ttl")).tags());
 * }</pre>
 *
 * <p>A description needs no file. It can also come from {@linkplain #of(Model) a Jena model}, or from text in memory:
 *
 * <pre>{@code
 * String turtle = "PREFIX : <https://shop.example/ns#> :acme-pay a :card-payment ; :fee 0.25 .";
 * Description description = Description.read("acme.ttl", turtle.getBytes(StandardCharsets.UTF_8));
 * }</pre>
 *
 * <p>The provider is the resource that you name, or else {@code <>}, or else the only resource that no other refers to,
 * or else the declared base. It needs a type, and only its types make the host match a concept.
 *
 * <p>A description owns its provider, its blank nodes and its relative IRIs. Their IRIs become the provider's IRI
 * followed by a digest of the content, so replicas share their tags, and the facts of one version never select another.
 * A reasoner {@linkplain Reasoning#withTags that reads tags} reads the owned statements all together or not at all.
 * Statements about other IRIs count for this description, and for the hosts that say nothing about those resources.
 *
 * <p>Axioms are left out. The registry refuses the {@link #tags} if they would match more with such an axiom than they
 * do with its ontologies.
 */
public final class Description {

    /** The maximum size of a document, which is that of an ontology. */
    public static final int BYTES_MAX = OntologyLimits.DEFAULT.bytesMax();

    /** The maximum number of statements. */
    public static final int STATEMENTS_MAX = 10_000;

    private static final Logger log = LoggerFactory.getLogger(Description.class);

    private final Iri provider;
    private final List<Tag> tags;
    private final List<String> warnings;
    private final Map<String, String> prefixes;

    /** Kept only if there are axioms. */
    private final Optional<SourceStatements> source;

    private Description(DescriptionEncoder.Encoded encoded, List<String> parserWarnings, Map<String, String> prefixes) {
        this.prefixes = Map.copyOf(prefixes);
        this.provider = encoded.provider();
        this.source = Optional.of(encoded.source())
                .filter(statements -> !statements.axioms().isEmpty());
        this.tags = source.isEmpty()
                ? encoded.tags()
                : new TagsWithAxioms(encoded.tags(), source.get().turtle());
        this.warnings = Stream.concat(
                        parserWarnings.stream().map(DescriptionEncoder::withoutBase), encoded.warnings().stream())
                .toList();
    }

    private Description logWarnings(String name) {
        warnings.forEach(warning -> log.warn("{}: {}", name, warning));
        return this;
    }

    /**
     * Reads a file in any RDF syntax that {@link OntologyReader} reads. Nothing that it refers to is fetched.
     *
     * <p>The JSON-LD context {@code https://schema.org} is built in. Its terms start with {@code http://schema.org/},
     * so use that prefix in queries.
     *
     * @throws InvalidArgument if the file is unreadable or invalid, or has no single provider with a type. The field is
     *     the file's name, and the reason of a syntax error starts with its line.
     * @throws IllegalStateException if Jena is not on the class path
     */
    public static Description read(Path file) {
        return read(file.toString(), SavedBytes.read(file, BYTES_MAX));
    }

    /**
     * Like {@link #read(Path)}, with a given provider.
     *
     * @param provider an absolute or relative IRI, or a name with one of the document's prefixes
     */
    public static Description read(Path file, String provider) {
        return read(file.toString(), SavedBytes.read(file, BYTES_MAX), provider);
    }

    /**
     * Like {@link #read(Path)}, for a document in memory.
     *
     * @param name identifies the document in messages; its extension suggests the syntax
     */
    public static Description read(String name, byte[] document) {
        return parse(name, document, Optional.empty());
    }

    /** Like {@link #read(Path, String)}, for a document in memory. */
    public static Description read(String name, byte[] document, String provider) {
        return parse(name, document, Optional.of(provider));
    }

    /**
     * Takes the current statements of a model. Relative IRIs that a parser has already resolved count as absolute ones.
     *
     * @throws InvalidArgument with field {@code model} if it has no single provider with a type, or exceeds a limit
     */
    public static Description of(Model model) {
        return copy(model.getGraph(), Optional.empty());
    }

    /** Like {@link #of(Model)}, with a given provider. */
    public static Description of(Model model, Resource provider) {
        return copy(model.getGraph(), Optional.of(provider.asNode()));
    }

    private static Description copy(Graph graph, Optional<Node> provider) {
        Jena.start();
        // The size of an inference graph leaves out some conclusions.
        try (Stream<Triple> triples = graph.stream()) {
            if (triples.limit(STATEMENTS_MAX + 1L).count() > STATEMENTS_MAX) {
                throw new InvalidArgument("model", "more than " + STATEMENTS_MAX + " triples");
            }
            return new Description(
                            DescriptionEncoder.encode(graph, provider, Set.of(), MemoryBudget.UNLIMITED::charge),
                            VocabularyLint.of(graph),
                            graph.getPrefixMapping().getNsPrefixMap())
                    .logWarnings("model");
        } catch (InvalidArgument e) {
            throw e.at("model");
        }
    }

    private static Description parse(String name, byte[] document, Optional<String> provider) {
        try {
            return convert(document, SourceFormat.ofFileName(name), provider, BYTES_MAX, MemoryBudget.UNLIMITED)
                    .logWarnings(name);
        } catch (InvalidArgument e) {
            throw e.at(name);
        }
    }

    /**
     * Reads a document on behalf of another process, within a budget and without logging its warnings.
     *
     * @param expected the syntax to try if the content shows none
     * @throws InvalidArgument with field {@code document}
     * @hidden
     */
    @Internal
    public static Description convert(
            byte[] document,
            Optional<SourceFormat> expected,
            Optional<String> provider,
            int bytesMax,
            MemoryBudget memory) {
        OntologyReader reader = new OntologyReader(
                        new OntologyLimits(bytesMax, STATEMENTS_MAX, OntologyLimits.DEFAULT.nestingMax()))
                .withIri(DescriptionEncoder.BASE)
                .expecting(expected.orElse(SourceFormat.TURTLE));
        try {
            StorableOntology read = reader.read(document, memory);
            // An ontology can do without a malformed triple, but a rule may depend on any fact.
            read.source().mistake().ifPresent(mistake -> {
                throw mistake.asInvalidArgument();
            });
            Ontology parsed = read.ontology();
            Optional<Node> named = provider.map(
                    text -> Vocabulary.node(expand(text.strip(), parsed.notes().prefixes())));
            return new Description(
                    DescriptionEncoder.encode(
                            parsed.graph(), named, read.source().bases(), memory::charge),
                    parsed.warnings(),
                    parsed.notes().prefixes());
        } catch (InvalidArgument e) {
            throw new InvalidArgument("document", DescriptionEncoder.withoutBase(e.reason()));
        }
    }

    /**
     * Checks this description against the SHACL shapes of some ontologies, as a registry with these ontologies would.
     * It needs no node, so it suits a unit test. Include the taxonomy, because a shape for a class also applies to the
     * classes below it. Reading a taxonomy in YAML needs {@code org.yaml:snakeyaml}.
     *
     * <pre>{@code
     * Ontology shapes = new OntologyReader().read(Path.of("shapes.ttl")).ontology();
     * Ontology taxonomy = new OntologyReader().read(Path.of("taxonomy.yaml")).ontology();
     * Description.read(Path.of("acme.ttl")).check(List.of(taxonomy, shapes));
     * }</pre>
     *
     * @return warnings about shapes that do not run, shapes of a lesser severity, unknown terms and ranges. They are
     *     not logged.
     * @throws InvalidArgument with the field {@code description} if it violates a shape, or needs an axiom that the
     *     ontologies lack
     * @throws IllegalArgumentException if two ontologies have the same IRI
     * @since 0.10.0
     */
    public List<String> check(Collection<Ontology> ontologies) {
        TermClosure closure = TermClosure.of(ontologies);
        ShapeCheck shapes = ShapeCheck.of(ontologies, closure);
        checkAxioms(closure, MemoryBudget.UNLIMITED);
        ShapeCheck.Verdict verdict = shapes.judge(tags, prefixes);
        verdict.enforce();
        List<String> ofTerms = closure.warnings(tags).stream()
                .map(warning -> DescriptionText.withOriginalNames(warning.message()))
                .toList();
        return Stream.of(shapes.warnings(), verdict.warnings(), ofTerms)
                .flatMap(List::stream)
                .distinct()
                .toList();
    }

    /**
     * Refuses this description if it needs one of its axioms, and the registry's ontologies do not say the same.
     *
     * @throws InvalidArgument with the field {@link TagsWithAxioms#FIELD}
     * @hidden
     */
    @Internal
    public void checkAxioms(TermClosure ontologies, MemoryBudget memory) {
        source.ifPresent(statements -> LeftOutAxioms.check(statements, ontologies, memory));
    }

    private static String expand(String name, Map<String, String> prefixes) {
        if (name.startsWith("<") && name.endsWith(">")) {
            return name.substring(1, name.length() - 1);
        }
        int colon = name.indexOf(':');
        String namespace = colon < 0 || name.startsWith("://", colon) ? null : prefixes.get(name.substring(0, colon));
        return namespace == null ? name : namespace + name.substring(colon + 1);
    }

    /**
     * Returns the tags, sorted. The same graph gives the same tags, whatever its syntax, its order or its file's path.
     *
     * <p>The registry checks the description's axioms only if you register this list itself. A copy has just the tags.
     */
    public List<Tag> tags() {
        return tags;
    }

    /** Returns the IRI that the provider has in the tags. */
    public Iri provider() {
        return provider;
    }

    /** Returns warnings about axioms and likely mistakes. They have already been logged. */
    public List<String> warnings() {
        return warnings;
    }

    /** Two descriptions are equal if their tags are. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Description description && tags.equals(description.tags);
    }

    @Override
    public int hashCode() {
        return provider.hashCode();
    }

    /** Returns the description as Turtle, with its original names. */
    @Override
    public String toString() {
        return DescriptionText.turtle(tags.stream().map(Tag::spelling).toList(), Map.of())
                .orElseThrow();
    }
}
