// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import org.apache.jena.riot.Lang;
import org.apache.jena.shacl.Shapes;

/** These parts of the libraries have had advisories. Tagbahn does not use them, and SECURITY.md relies on that. */
final class AdvisoryRules {

    @ArchTest
    static final ArchRule jenaRunsNoUpdates = noClasses()
            .should()
            .dependOnClassesThat()
            .haveNameMatching("org\\.apache\\.jena\\.(fuseki|update|sparql\\.exec\\.Update).*");

    /** These entry points of jena-shacl would fetch {@code owl:imports}, or run the SPARQL in a shapes graph. */
    @ArchTest
    static final ArchRule shapesFetchNothingAndRunNoQueries = noClasses()
            .should()
            .dependOnClassesThat()
            .haveNameMatching(
                    "org\\.apache\\.jena\\.shacl\\.(Imports|ShaclValidator|GraphValidation|compact|.*Sparql).*")
            .orShould()
            .callMethod(Shapes.class, "parse", String.class)
            .orShould()
            .callMethod(Shapes.class, "parse", String.class, boolean.class);

    /** {@code RDFLanguages} and {@code RDFDataMgr} would let a content type or a file name choose the format. */
    @ArchTest
    static final ArchRule jenaReadsNoBinaryRdf = noClasses()
            .should()
            .dependOnClassesThat()
            .haveNameMatching("org\\.apache\\.jena\\.riot\\.(thrift|protobuf|RDFLanguages|RDFDataMgr).*")
            .orShould()
            .accessField(Lang.class, "RDFTHRIFT");

    @ArchTest
    static final ArchRule thriftProvidesNoServerOrNetworkTransport = noClasses()
            .should()
            .dependOnClassesThat()
            .haveNameMatching("org\\.apache\\.thrift\\..*\\.T(\\w*Server|Socket|Sasl\\w*|SSL\\w*|Zlib\\w*|JSON\\w*)");
}
