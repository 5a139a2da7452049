// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.config;

import io.tagbahn.semantics.OntologyLimits;
import io.tagbahn.semantics.OntologyScope;
import io.tagbahn.server.ontology.OntologyTerms;
import java.util.List;

/** The {@code ontology.*} settings. */
public final class OntologySettings {

    public static final Setting<OntologyScope> SCOPE = Setting.of(
            "ontology.scope",
            Setting.Kind.TEXT,
            "everything",
            OntologySettings::parseScope,
            "Axioms that apply: `everything`, or `own-namespace` for only those whose subclass or"
                    + " subproperty is under the ontology's own IRI. Same on all nodes.");

    public static final Setting<Integer> DOCUMENTS =
            Setting.count("ontology.documents", 1_000, 1, 100_000, "Stored ontologies.");

    public static final Setting<Long> BYTES =
            Setting.longBytes("ontology.bytes", "256MiB", 1_024, "Total size of all ontologies.");

    public static final Setting<Integer> DOCUMENT_BYTES = Setting.bytes(
            "ontology.document-bytes",
            "64MiB",
            1_024,
            1 << 30,
            "Uncompressed size of one ontology. Same on all nodes.");

    public static final Setting<Integer> DOCUMENT_TRIPLES = Setting.count(
            "ontology.document-triples", 5_000_000, 1, 100_000_000, "Triples in one ontology. Same on all nodes.");

    static final List<Setting<?>> ALL = List.of(SCOPE, DOCUMENTS, BYTES, DOCUMENT_BYTES, DOCUMENT_TRIPLES);

    private OntologySettings() {}

    public static OntologyTerms read(Settings settings) {
        return new OntologyTerms(
                new OntologyLimits(
                        settings.get(DOCUMENT_BYTES),
                        settings.get(DOCUMENT_TRIPLES),
                        OntologyLimits.DEFAULT.nestingMax()),
                settings.get(DOCUMENTS),
                settings.get(BYTES),
                settings.get(SCOPE));
    }

    private static OntologyScope parseScope(String text) {
        String scope = Setting.oneOf(List.of("everything", "own-namespace")).apply(text);
        return scope.equals("everything") ? OntologyScope.EVERYTHING : OntologyScope.OWN_NAMESPACE;
    }
}
