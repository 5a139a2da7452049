// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.parsing;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.model.Iri;
import io.tagbahn.model.ServiceName;
import io.tagbahn.semantics.TaxonomySource;
import io.tagbahn.semantics.internal.axioms.ConceptNotes;
import io.tagbahn.semantics.internal.axioms.MutualSubclasses;
import io.tagbahn.semantics.internal.axioms.PlainNames;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.closure.Concepts;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.syntax.BadDocument;
import io.tagbahn.semantics.internal.syntax.ParseMeter;
import io.tagbahn.semantics.internal.syntax.TurtleOutput;
import io.tagbahn.semantics.internal.syntax.Warnings;
import io.tagbahn.semantics.internal.syntax.YamlCost;
import io.tagbahn.text.BadTextFile;
import io.tagbahn.text.Suggestions;
import io.tagbahn.text.TextFile;
import io.tagbahn.text.yaml.YamlFormat;
import io.tagbahn.text.yaml.YamlValue;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.jena.graph.NodeFactory;
import org.apache.jena.riot.out.NodeFmtLib;
import org.jspecify.annotations.Nullable;

/**
 * Compiles a taxonomy in YAML to Turtle. The same input gives the same bytes.
 *
 * <p>A concept becomes an {@code owl:Class}. Its parents, services and tags become {@code rdfs:subClassOf} axioms, the
 * last two about the terms of {@link PlainNames}. {@code concept-tags} adds each concept's name to its tags, so a node
 * or client that has never heard of that key infers the same matches from the Turtle. For the same reason, a former
 * name ({@code was}) becomes an equivalent class with {@code owl:deprecated true}. Each equivalence is repeated as
 * {@link MutualSubclasses}.
 */
public final class Taxonomy {

    /** Lower than the limit for RDF, because YAML is parsed into a tree in memory. */
    static final int CHARS_MAX = 8 << 20;

    private static final int CYCLE_SHOWN_MAX = 10;
    private static final int PLACEMENT_CHARS_LEAST = "<urn:tagbahn:tag:x> rdfs:subClassOf <> .\n".length();

    /** The estimated memory of one link to a parent, including its share of the search for cycles. */
    private static final long PARENT_BYTES = 300;

    private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{N}][\\p{L}\\p{M}\\p{N}_-]{0,254}");
    private static final String NAME_RULE =
            "not a valid concept name; use up to 255 letters, digits, '-' and '_', starting with a letter or digit";
    private static final Pattern PREFIX = Pattern.compile("[A-Za-z][A-Za-z0-9-]{0,62}");
    private static final Map<String, String> STANDARD_PREFIXES =
            Map.of("rdfs", Vocabulary.RDFS, "owl", Vocabulary.OWL, "skos", Vocabulary.SKOS);

    /** The namespace of {@code schema:} if neither the file nor a loaded ontology declares that prefix. */
    private static final String SCHEMA_ORG = "https://schema.org/";

    private final YamlValue document;
    private final YamlValue.Fields root;
    private final boolean hasConceptTags;
    private final Iri iri;
    private final String namespace;
    private final Map<String, String> prefixes = new TreeMap<>(STANDARD_PREFIXES);
    private final Map<String, YamlValue> concepts;

    /** The parents within this file, by concept, each with the value that names it. */
    private final Map<String, Map<String, YamlValue>> parents = new HashMap<>();

    /** The concept that claims each former name, by the IRI of that name. */
    private final Map<String, String> claims = new HashMap<>();

    private final ParseMeter meter;
    private final TurtleOutput turtle;

    /** The Turtle of a taxonomy, the IRI that its terms start with, and its likely mistakes. */
    public record Compiled(Iri iri, ByteBuffer turtle, List<String> warnings) {}

    /**
     * Reads the head of a taxonomy.
     *
     * @param given the IRI to use if the file declares none
     * @param bytesMax aliases can repeat a long list many times, so the Turtle has its own limit
     */
    public Taxonomy(String text, Optional<Iri> given, int bytesMax, ParseMeter meter) throws BadTextFile {
        if (text.length() > CHARS_MAX) {
            throw BadDocument.anywhere(TaxonomyLength.TOO_LONG);
        }
        this.meter = meter;
        this.turtle = new TurtleOutput(bytesMax, meter);
        meter.charge(YamlCost.treeBytes(text));
        TextFile file = TextFile.decode("document", text.getBytes(StandardCharsets.UTF_8));
        document = YamlValue.parse(file, YamlFormat.TAXONOMY);
        root = document.fields("ontology", "prefix", "prefixes", "concept-tags", "concepts");
        hasConceptTags = root.has("concept-tags") && root.get("concept-tags").bool();
        YamlValue declared = root.get("ontology");
        if (declared.isAbsent() && given.isEmpty()) {
            throw declared.error("an IRI is required, such as https://shop.example/ns");
        }
        iri = declared.isAbsent()
                ? given.orElseThrow()
                : iri(declared, declared.text().replaceFirst("#$", ""));
        String base = iri.value();
        namespace = base.endsWith("/") || base.endsWith("#") ? base : base + "#";
        if (namespace.indexOf('#') != namespace.lastIndexOf('#')) {
            throw declared.error("must not contain '#', which is put between it and the name of a concept");
        }
        if (root.has("prefix")) {
            declare(root.get("prefix"), root.get("prefix").text(), namespace);
        }
        for (Map.Entry<String, YamlValue> entry : root.get("prefixes").entries().entrySet()) {
            YamlValue value = entry.getValue();
            declare(value, entry.getKey(), iri(value, value.text()).value());
        }
        concepts = root.get("concepts").entries();
        if (concepts.isEmpty()) {
            throw root.get("concepts").error("at least one concept is required");
        }
    }

    public Iri iri() {
        return iri;
    }

    /** Returns the likely mistakes that {@link #compile} has found, each starting with its line. */
    private List<String> warnings() {
        return document.warnings().stream()
                .map(warning -> warning.replaceFirst("^[^:]*+:", "line "))
                .toList();
    }

    private static Iri iri(YamlValue value, String text) throws BadTextFile {
        try {
            return new Iri(text);
        } catch (InvalidArgument e) {
            throw value.error(Warnings.quoted(text) + " " + e.reason());
        }
    }

    private void declare(YamlValue value, String text, String declaredNamespace) throws BadTextFile {
        String prefix = text.replaceFirst(":$", "");
        if (!PREFIX.matcher(prefix).matches()) {
            throw value.error("'" + Warnings.shown(prefix)
                    + "' is not a valid prefix; use a letter followed by up to 62 letters, digits and '-'");
        }
        String taken = prefixes.putIfAbsent(prefix, declaredNamespace);
        if (taken != null && !taken.equals(declaredNamespace)) {
            throw value.error("the prefix '" + prefix + "' already stands for " + taken);
        }
    }

    /**
     * Returns the Turtle. Call it once.
     *
     * @param loaded supplies the prefixes that the file does not declare
     * @param source the file's text, to keep with the Turtle
     */
    public Compiled compile(TermClosure loaded, String source) throws BadTextFile {
        turtle.expect(placementBytes());
        turtle.append(TaxonomySource.FIRST_LINE);
        prefixes.forEach((prefix, each) -> turtle.append("@prefix " + prefix + ": <" + each + "> .\n"));
        turtle.append("\n").append(iri.ntriples()).append(" a owl:Ontology .\n");
        for (Map.Entry<String, YamlValue> concept : concepts.entrySet()) {
            compile(concept.getKey(), concept.getValue(), loaded);
        }
        checkAcyclic();
        TaxonomySource.append(source, turtle);
        return new Compiled(iri, ByteBuffer.wrap(turtle.toBytes()), warnings());
    }

    /** Returns a lower bound on the Turtle for the services and tags, without expanding any alias. */
    private long placementBytes() throws BadTextFile {
        long bytes = 0;
        for (Map.Entry<String, YamlValue> concept : concepts.entrySet()) {
            if (concept.getValue().isMapping()) {
                Map<String, YamlValue> fields = concept.getValue().entries();
                for (String key : List.of("services", "tags")) {
                    long names =
                            fields.containsKey(key) ? fields.get(key).items().size() : 0;
                    bytes += names
                            * (PLACEMENT_CHARS_LEAST
                                    + namespace.length()
                                    + concept.getKey().length());
                }
            }
        }
        return bytes;
    }

    private void compile(String name, YamlValue concept, TermClosure loaded) throws BadTextFile {
        if (!NAME.matcher(name).matches()) {
            throw concept.error(NAME_RULE);
        }
        YamlValue.Fields fields = concept.fields("label", "synonyms", "is-a", "same-as", "was", "services", "tags");
        String term = namespace + name;
        turtle.append("\n<").append(term).append("> a owl:Class");
        if (fields.has("label")) {
            turtle.append(" ;\n  rdfs:label ").append(literal(fields.get("label")));
        }
        if (fields.get("synonyms").items().size() > ConceptNotes.SYNONYMS_MAX) {
            throw fields.get("synonyms").error("at most " + ConceptNotes.SYNONYMS_MAX + " are allowed");
        }
        for (YamlValue synonym : fields.get("synonyms").phrases()) {
            turtle.append(" ;\n  skos:altLabel ").append(literal(synonym));
        }
        for (YamlValue parent : fields.get("is-a").names()) {
            String other = reference(parent, loaded);
            turtle.append(" ;\n  rdfs:subClassOf <").append(other).append(">");
            if (other.startsWith(namespace)) {
                meter.charge(PARENT_BYTES + other.length());
                parents.computeIfAbsent(name, fresh -> new LinkedHashMap<>())
                        .put(other.substring(namespace.length()), parent);
            }
        }
        for (YamlValue same : fields.get("same-as").names()) {
            turtle.append(" ;\n  owl:equivalentClass <")
                    .append(reference(same, loaded))
                    .append(">");
        }
        endClass(term);
        for (YamlValue same : fields.get("same-as").names()) {
            placeUnderEachOther(term, reference(same, loaded));
        }
        if (fields.get("was").items().size() > ConceptNotes.SYNONYMS_MAX) {
            throw fields.get("was").error("at most " + ConceptNotes.SYNONYMS_MAX + " are allowed");
        }
        for (YamlValue value : fields.get("was").names()) {
            String former = formerName(value, name, loaded);
            turtle.append("<" + former + "> a owl:Class ;\n  owl:equivalentClass <" + term + ">");
            turtle.append(" ;\n  owl:deprecated true");
            endClass(former);
            placeUnderEachOther(term, former);
        }
        for (YamlValue service : fields.get("services").names()) {
            place(PlainNames.serviceTerm(plainName(service)), term);
        }
        for (YamlValue tag : fields.get("tags").names()) {
            place(PlainNames.tagTerm(plainName(tag)), term);
        }
    }

    private void endClass(String term) {
        if (hasConceptTags) {
            turtle.append(" ;\n  <" + ConceptNotes.CONCEPT_TAG + "> true .\n");
            place(PlainNames.tagTerm(Concepts.shortName(new Iri(term))), term);
        } else {
            turtle.append(" .\n");
        }
    }

    /** Returns the IRI of a former name, which may be that of a concept that has moved here from another ontology. */
    private String formerName(YamlValue value, String concept, TermClosure loaded) throws BadTextFile {
        Iri former = new Iri(expand(value, loaded));
        String shown = Warnings.quoted(value.text().strip());
        Optional<String> local = localName(former.value());
        if (local.isPresent() && !NAME.matcher(local.get()).matches()) {
            throw value.error(shown + " is " + NAME_RULE);
        }
        Optional<Iri> renamedTo = loaded.concepts().renamedTo(former);
        if (local.map(concepts::containsKey).orElseGet(() -> loaded.defines(former.value()) && renamedTo.isEmpty())) {
            throw value.error(shown + " is still a concept; remove that concept, or use 'same-as' to keep both");
        }
        meter.charge(PARENT_BYTES + former.value().length());
        Optional<String> rival = Optional.ofNullable(claims.put(former.value(), concept))
                .or(() -> renamedTo
                        .map(Iri::value)
                        .filter(other -> localName(other).isEmpty()))
                .filter(other -> !other.equals(concept));
        if (rival.isPresent()) {
            throw value.error(shown + " is already a former name of '" + rival.get()
                    + "'; to split a concept, keep it as the parent of its parts");
        }
        return former.value();
    }

    /** Returns the name of a term, if it is in the namespace of this file. */
    private Optional<String> localName(String term) {
        return term.startsWith(namespace) ? Optional.of(term.substring(namespace.length())) : Optional.empty();
    }

    private void place(String term, String concept) {
        turtle.append("<" + term + "> rdfs:subClassOf <" + concept + "> .\n");
    }

    private void placeUnderEachOther(String one, String other) {
        place(one, other);
        place(other, one);
    }

    private static String plainName(YamlValue value) throws BadTextFile {
        try {
            return new ServiceName(value.text()).value();
        } catch (InvalidServiceName e) {
            throw value.error(Warnings.quoted(value.text()) + " is not a valid name: " + e.getMessage());
        }
    }

    private static String literal(YamlValue value) throws BadTextFile {
        String text = value.text().strip();
        if (text.isEmpty() || text.length() > ConceptNotes.TEXT_CHARS_MAX) {
            throw value.error("must have 1 to " + ConceptNotes.TEXT_CHARS_MAX + " characters, got " + text.length());
        }
        return NodeFmtLib.strNT(NodeFactory.createLiteralString(text));
    }

    /** Returns the IRI of a concept of this file, of a prefixed name, or of an IRI. */
    private String reference(YamlValue value, TermClosure loaded) throws BadTextFile {
        String text = value.text().strip();
        String local = text.substring(text.indexOf(':') + 1);
        if (!isIri(text) && namespace.equals(namespaceOf(text)) && !concepts.containsKey(local)) {
            throw value.error("unknown concept '" + Warnings.shown(local) + "'; "
                    + Suggestions.nearest(local, concepts.keySet())
                            .map(nearest -> "did you mean '" + nearest + "'?")
                            .orElse("define it under 'concepts', or write PREFIX:NAME for a term of another ontology"));
        }
        return expand(value, loaded);
    }

    /** Like {@link #reference}, but this file need not define the name. */
    private String expand(YamlValue value, TermClosure loaded) throws BadTextFile {
        String text = value.text().strip();
        if (isIri(text)) {
            return iri(value, text.startsWith("<") && text.endsWith(">") ? text.substring(1, text.length() - 1) : text)
                    .value();
        }
        String declared = namespaceOf(text);
        return declared == null
                ? resolveExternal(value, text, loaded)
                : iri(value, declared + text.substring(text.indexOf(':') + 1)).value();
    }

    private static boolean isIri(String text) {
        int colon = text.indexOf(':');
        return (text.startsWith("<") && text.endsWith(">"))
                || (colon > 0 && (text.startsWith("//", colon + 1) || text.startsWith("urn:")));
    }

    /** Returns the namespace of a name, or null if this file does not declare its prefix. */
    private @Nullable String namespaceOf(String name) {
        int colon = name.indexOf(':');
        return colon <= 0 ? namespace : prefixes.get(name.substring(0, colon));
    }

    private static String resolveExternal(YamlValue value, String text, TermClosure loaded) throws BadTextFile {
        Concepts known = loaded.concepts();
        List<Iri> candidates = known.candidates(text);
        if (candidates.size() > 1) {
            throw value.error(known.ambiguity(text, candidates));
        } else if (candidates.size() == 1) {
            return candidates.get(0).value();
        }
        List<Iri> expansions = known.expansions(text);
        String prefix = text.substring(0, text.indexOf(':'));
        if (!expansions.isEmpty()) {
            throw value.error("no loaded ontology defines '" + Warnings.shown(text) + "'; "
                    + loaded.probablyMeant(expansions.get(0))
                            .map(meant -> "did you mean " + meant + "?")
                            .orElse("write its full IRI to use it anyway"));
        } else if (prefix.equals("schema")) {
            return iri(value, SCHEMA_ORG + text.substring(prefix.length() + 1)).value();
        }
        throw value.error("unknown prefix '" + Warnings.shown(prefix)
                + "'; load the ontology that declares it first, or add it under 'prefixes'");
    }

    /** Searches depth-first without recursion, because a chain of parents can be as long as the file. */
    private void checkAcyclic() throws BadTextFile {
        Set<String> done = new HashSet<>();
        Map<String, Iterator<Map.Entry<String, YamlValue>>> open = new LinkedHashMap<>();
        Deque<String> path = new ArrayDeque<>();
        for (String start : concepts.keySet()) {
            path.push(start);
            while (!path.isEmpty()) {
                Iterator<Map.Entry<String, YamlValue>> rest = open.computeIfAbsent(
                        path.element(),
                        name -> parents.getOrDefault(name, Map.of()).entrySet().iterator());
                if (!rest.hasNext()) {
                    open.remove(path.element());
                    done.add(path.pop());
                    continue;
                }
                Map.Entry<String, YamlValue> parent = rest.next();
                if (open.containsKey(parent.getKey())) {
                    throw parent.getValue().error(cycle(List.copyOf(open.keySet()), parent.getKey()));
                } else if (!done.contains(parent.getKey())) {
                    path.push(parent.getKey());
                }
            }
        }
    }

    private static String cycle(List<String> path, String repeated) {
        List<String> members = path.subList(path.indexOf(repeated), path.size());
        return "a cycle: " + String.join(" is-a ", members.subList(0, Math.min(members.size(), CYCLE_SHOWN_MAX)))
                + (members.size() > CYCLE_SHOWN_MAX ? " ..." : "") + " is-a " + repeated
                + "; remove one link, or use 'same-as' for equivalent concepts";
    }
}
