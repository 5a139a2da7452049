// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.matching;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Literal;
import io.tagbahn.model.Statement;
import io.tagbahn.semantics.internal.closure.Concepts;
import io.tagbahn.semantics.internal.closure.UnknownName;
import io.tagbahn.semantics.internal.description.Facts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Expands the short and prefixed names in a user's input. A name may be that of a term in an ontology, or of one that
 * occurs only in registered tags. Pass those to {@link #see}, and then call {@link #resolve}. Not thread-safe.
 */
public final class SpellingResolver {

    /** The most terms that are kept for one name and position. */
    private static final int CANDIDATES_MAX = 100;

    /** Distinguishes an IRI such as {@code mailto:ops@shop.example} from a name whose prefix is misspelt. */
    private static final Pattern IRI_SIGN = Pattern.compile(":[^:@/]*+[:@/]");

    /** What the texts are needed for. */
    public enum Purpose {
        /** A registration. A plain word stays a plain tag, and no name stands for a node that a description owns. */
        TAG,
        /** A query. The name of a property or an individual stands for the statements that have it. */
        QUERY
    }

    /** Where a term occurs in a tag. A name on its own is looked up in this order. */
    private enum Position {
        ALONE("%s"),
        PREDICATE("* <%s> *"),
        OBJECT("* * <%s>"),
        SUBJECT("<%s> * *");

        private static final List<Position> OF_STATEMENT = List.of(SUBJECT, PREDICATE, OBJECT);

        private final String pattern;

        Position(String pattern) {
            this.pattern = pattern;
        }
    }

    private record Use(String shortName, Position position) {}

    private final Concepts concepts;
    private final Purpose purpose;

    /** The texts whose meaning may depend on the registered tags. */
    private final Set<String> undecided = new HashSet<>();

    private final Set<String> registeredAsTyped = new HashSet<>();
    private final Set<String> soughtNames = new HashSet<>();
    private final Map<Use, Set<Iri>> registered = new HashMap<>();

    public SpellingResolver(Concepts concepts, Purpose purpose, List<String> texts) {
        this.concepts = concepts;
        this.purpose = purpose;
        for (String text : texts) {
            List<String> terms = Spellings.terms(text);
            List<String> names = terms.stream().filter(SpellingResolver::isName).toList();
            if (!names.isEmpty() && !(terms.size() == 1 && staysPlain(terms.getFirst()))) {
                undecided.add(text.strip());
                names.forEach(name -> soughtNames.add(withoutPrefix(name)));
            }
        }
    }

    private static boolean isName(String term) {
        return !term.equals("*")
                && !term.startsWith("\"")
                && !isBareIri(term)
                && Spellings.bracketed(term).isEmpty();
    }

    private static boolean isBareIri(String term) {
        return !term.startsWith("<") && (term.contains("://") || term.startsWith("urn:"));
    }

    private static boolean hasPrefix(String name) {
        return name.contains(":") && !name.startsWith("_:") && !name.contains("<");
    }

    private static String withoutPrefix(String name) {
        return hasPrefix(name) ? name.substring(name.indexOf(':') + 1) : name;
    }

    /** A query resolves a concept's short name itself, and also matches it as a plain tag. */
    private boolean staysPlain(String word) {
        return !hasPrefix(word)
                && (purpose == Purpose.TAG || !concepts.candidates(word).isEmpty());
    }

    /** Returns true while further registered tags could change a result. */
    public boolean needsTags() {
        return !undecided.isEmpty();
    }

    /** Takes note of a registered tag or service name, in canonical spelling. */
    public void see(String tag) {
        if (purpose == Purpose.QUERY && undecided.remove(tag)) {
            registeredAsTyped.add(tag);
        }
        if (tag.startsWith("<")) {
            List<String> terms = Spellings.terms(tag);
            for (int i = 0; i < Math.min(terms.size(), Position.OF_STATEMENT.size()); i++) {
                Position position = Position.OF_STATEMENT.get(i);
                Spellings.bracketed(terms.get(i)).ifPresent(term -> seeTerm(term, position));
            }
        } else if (tag.contains(":")) {
            Concepts.iri(tag).ifPresent(term -> seeTerm(term, Position.ALONE));
        }
    }

    private void seeTerm(Iri term, Position position) {
        String name = Spellings.shortName(term);
        // The label of rdf:type is "a", which leaves the name "type" to other properties.
        if (soughtNames.contains(name) && !term.equals(Statement.RDF_TYPE)) {
            Set<Iri> found = registered.computeIfAbsent(new Use(name, position), _ -> new LinkedHashSet<>());
            if (found.size() < CANDIDATES_MAX) {
                (purpose == Purpose.TAG ? Spellings.original(term) : Optional.of(term)).ifPresent(found::add);
            }
        }
    }

    /**
     * Returns a text with full IRIs and typed literals. Any other mistake in it is left for its parser to report.
     *
     * @throws InvalidArgument if a name is unknown or ambiguous, and the text cannot be a plain tag
     */
    public String resolve(String typed) {
        String text = typed.strip();
        List<String> terms = Spellings.terms(text.endsWith(" .") ? text.substring(0, text.length() - 1) : text);
        if (registeredAsTyped.contains(text)) {
            return text;
        }
        try {
            return switch (terms.size()) {
                case 1 -> alone(text);
                case 3 -> statement(terms);
                default -> text;
            };
        } catch (InvalidArgument e) {
            boolean mayBePlain = terms.size() == 1
                    ? !text.startsWith(":") && expansions(text).isEmpty()
                    : text.chars().noneMatch(c -> "*<\":".indexOf(c) >= 0);
            if (mayBePlain || terms.stream().anyMatch(term -> term.startsWith("<") && !term.contains(">"))) {
                return text;
            }
            throw UnknownName.explain(e);
        }
    }

    private String alone(String word) {
        if (!isName(word) || staysPlain(word)) {
            return Spellings.bracketed(word).map(Iri::value).orElse(word);
        }
        if (purpose == Purpose.TAG || known(word).filter(concepts::isNamed).isPresent()) {
            return term(word, Position.ALONE).value();
        }
        for (Position position : Position.values()) {
            List<Iri> found = candidates(word, position);
            if (found.size() == 1) {
                return position.pattern.formatted(found.getFirst().value());
            }
        }
        return hasPrefix(word) ? term(word, Position.ALONE).value() : word;
    }

    private String statement(List<String> terms) {
        List<String> full = new ArrayList<>();
        for (Position position : Position.OF_STATEMENT) {
            String term = terms.get(full.size());
            Optional<Literal> unquoted =
                    position == Position.OBJECT && !terms.get(1).equals("a")
                            ? Literal.parseUnquoted(term)
                            : Optional.empty();
            full.add(unquoted.map(Literal::ntriples).orElseGet(() -> inFull(term, position)));
        }
        return String.join(" ", full);
    }

    private String inFull(String term, Position position) {
        int mark = term.lastIndexOf(Spellings.DATATYPE_MARK);
        if (term.startsWith("\"") && mark > 0 && !term.endsWith("\"")) {
            int datatype = mark + Spellings.DATATYPE_MARK.length();
            return term.substring(0, datatype) + inFull(term.substring(datatype), Position.ALONE);
        } else if (position == Position.PREDICATE && term.equals("a")) {
            return Statement.RDF_TYPE.ntriples();
        } else if (isName(term)) {
            return term(term, position).ntriples();
        }
        return !term.startsWith("\"") && isBareIri(term) ? "<" + term + ">" : term;
    }

    private Iri term(String name, Position position) {
        List<Iri> found = candidates(name, position);
        if (found.size() > 1) {
            throw new InvalidArgument("pattern", concepts.ambiguity(name, found));
        }
        List<Iri> expanded = expansions(name);
        return found.stream()
                .findFirst()
                .or(() -> known(name))
                .or(() -> expanded.size() == 1 ? Optional.of(expanded.getFirst()) : Optional.empty())
                .or(() -> expanded.isEmpty() && IRI_SIGN.matcher(name).find() ? Concepts.iri(name) : Optional.empty())
                .orElseGet(() -> concepts.term(name.startsWith(":") ? withoutPrefix(name) : name)); // always throws
    }

    /**
     * Returns the registered terms that a name stands for. The ontologies and the name's prefix rule out other terms
     * with the same short name.
     */
    private List<Iri> candidates(String name, Position position) {
        Optional<Iri> known = known(name);
        Set<Iri> found = registered.getOrDefault(new Use(withoutPrefix(name), position), Set.of());
        if (known.filter(found::contains).isPresent()) {
            return List.of(known.get());
        }
        boolean takesAny = known.isEmpty() && (!hasPrefix(name) || name.startsWith(":"));
        List<Iri> meant = known.map(List::of).orElseGet(() -> expansions(name));
        return found.stream()
                .filter(term -> takesAny
                        || Spellings.original(term).filter(meant::contains).isPresent())
                .toList();
    }

    /** Returns the term of an ontology that a name stands for. Descriptions use the empty prefix for any namespace. */
    private Optional<Iri> known(String name) {
        try {
            return Optional.of(concepts.term(name));
        } catch (InvalidArgument e) {
            return name.startsWith(":") && name.lastIndexOf(':') == 0 ? known(withoutPrefix(name)) : Optional.empty();
        }
    }

    private List<Iri> expansions(String name) {
        List<Iri> declared = concepts.expansions(name);
        String standard = Facts.STANDARD_PREFIXES.get(name.substring(0, Math.max(0, name.indexOf(':'))));
        return declared.isEmpty() && standard != null
                ? Concepts.iri(standard + withoutPrefix(name)).stream().toList()
                : declared;
    }
}
