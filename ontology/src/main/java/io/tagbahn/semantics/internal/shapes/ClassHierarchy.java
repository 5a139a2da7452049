// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.shapes;

import io.tagbahn.model.Iri;
import java.util.Optional;
import java.util.function.Consumer;

/** What a {@link ShapeCheck} needs to know about the classes of the ontologies. Their closure supplies it. */
public interface ClassHierarchy {

    /** Returns a text that changes whenever an ontology does. */
    String version();

    boolean knows(Iri term);

    /** Returns the known term that an unknown one is probably a misspelling of. */
    Optional<Iri> probablyMeant(Iri unknown);

    /** Lists the terms that are one step above a term: its broader terms, and its types. */
    void forEachParent(String term, Consumer<String> broader, Consumer<String> type);
}
