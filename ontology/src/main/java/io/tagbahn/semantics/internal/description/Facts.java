// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.description;

import io.tagbahn.model.Iri;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Term;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.jena.vocabulary.OWL;
import org.apache.jena.vocabulary.RDF;
import org.apache.jena.vocabulary.RDFS;
import org.apache.jena.vocabulary.SKOS;
import org.apache.jena.vocabulary.XSD;

/**
 * Distinguishes facts from axioms. A reasoner reads only facts from tags, so that a registration cannot change the
 * schema.
 */
public final class Facts {

    public static final String RDF = "http://www.w3.org/1999/02/22-rdf-syntax-ns#";
    public static final String RDFS = "http://www.w3.org/2000/01/rdf-schema#";
    public static final String OWL = "http://www.w3.org/2002/07/owl#";
    public static final String XSD = "http://www.w3.org/2001/XMLSchema#";
    public static final String SKOS = "http://www.w3.org/2004/02/skos/core#";

    /** The prefixes that no ontology has to declare. */
    public static final Map<String, String> STANDARD_PREFIXES =
            Map.of("rdf", RDF, "rdfs", RDFS, "owl", OWL, "xsd", XSD, "skos", SKOS);

    /** States a type without advertising it. A reasoner reads it as {@code rdf:type}. */
    public static final Iri TYPE = new Iri("https://tagbahn.io/ns#type");

    /** Leads from a provider's generated IRI to its original one. */
    public static final Iri SPECIALIZATION_OF = new Iri("http://www.w3.org/ns/prov#specializationOf");

    static final Iri FIRST = new Iri(RDF + "first");
    static final Iri REST = new Iri(RDF + "rest");

    private static final String SCHEMA_ORG_HTTP = "http://schema.org/";
    private static final String SCHEMA_ORG_HTTPS = "https://schema.org/";

    private static final List<String> SCHEMA_NAMESPACES = List.of(RDF, RDFS, OWL, XSD, SKOS);

    /** The standard properties and classes that say nothing about the schema. */
    private static final Set<String> DATA_TERMS = Stream.of(
                    terms(RDF, "value subject predicate object Statement List Seq Bag Alt"),
                    terms(RDFS, "label comment seeAlso isDefinedBy member Resource"),
                    terms(OWL, "deprecated versionInfo priorVersion backwardCompatibleWith incompatibleWith"),
                    terms(OWL, "Thing NamedIndividual"),
                    terms(SKOS, "prefLabel altLabel hiddenLabel notation note changeNote definition editorialNote"),
                    terms(SKOS, "example historyNote scopeNote related relatedMatch closeMatch inScheme Concept"))
            .flatMap(terms -> terms)
            .collect(Collectors.toUnmodifiableSet());

    private Facts() {}

    private static Stream<String> terms(String namespace, String names) {
        return Stream.of(names.split(" ", -1)).map(name -> namespace + name);
    }

    /** Returns whether a registered statement is a fact. */
    public static boolean isFact(Statement statement) {
        return isFact(statement, OwnedIri::isOwned);
    }

    static boolean isFact(Statement statement, Predicate<Iri> isOwned) {
        Iri predicate = statement.predicate();
        if (isStandard(statement.subject().value())) {
            return false;
        }
        if (isType(predicate)) {
            return statement.object() instanceof Iri type && !isSchemaTerm(type.value());
        }
        // Any other list could be part of an ontology's axiom.
        return (predicate.equals(FIRST) || predicate.equals(REST))
                ? isOwned.test(statement.subject())
                : !isSchemaTerm(predicate.value());
    }

    public static boolean isType(Iri predicate) {
        return predicate.equals(Statement.RDF_TYPE) || predicate.equals(TYPE);
    }

    /** Returns whether a property or class is one with which axioms are written. */
    public static boolean isSchemaTerm(String iri) {
        return isStandard(iri) && !DATA_TERMS.contains(iri) && !iri.startsWith(RDF + "_");
    }

    public static boolean isStandard(String iri) {
        for (String namespace : SCHEMA_NAMESPACES) {
            if (iri.startsWith(namespace)) {
                return true;
            }
        }
        return isAuxiliary(iri);
    }

    /** Returns whether a term is internal to the OWL rules, ours or Jena's, which use it for intermediate results. */
    public static boolean isAuxiliary(String iri) {
        return iri.startsWith("urn:tagbahn:reasoning:") || iri.startsWith("urn:x-hp-");
    }

    public static boolean isOfSchemaOrg(String iri) {
        return iri.startsWith(SCHEMA_ORG_HTTP) || iri.startsWith(SCHEMA_ORG_HTTPS);
    }

    /**
     * Returns a term of schema.org with {@code http} and with {@code https}. It publishes both, which RDF treats as
     * different IRIs.
     */
    public static List<String> withBothSchemes(String ofSchemaOrg) {
        String rest = ofSchemaOrg.substring(ofSchemaOrg.indexOf(':'));
        return List.of("http" + rest, "https" + rest);
    }

    /** Returns the IRIs of a statement, without those that the encoding of a description has added. */
    public static List<Iri> writtenTerms(Statement statement) {
        List<Iri> terms = new ArrayList<>(3);
        if (!isLinkToOriginal(statement)) {
            for (Term term : List.of(statement.subject(), statement.predicate(), statement.object())) {
                if (term instanceof Iri iri && !iri.equals(TYPE) && !OwnedIri.isOwned(iri)) {
                    terms.add(iri);
                }
            }
        }
        return terms;
    }

    /** Returns whether a statement is the one that leads from a provider to its original IRI. */
    public static boolean isLinkToOriginal(Statement statement) {
        return statement.predicate().equals(SPECIALIZATION_OF)
                && OwnedIri.parse(statement.subject().value())
                        .filter(owned ->
                                owned.original().equals(statement.object().ntriples()))
                        .isPresent();
    }
}
