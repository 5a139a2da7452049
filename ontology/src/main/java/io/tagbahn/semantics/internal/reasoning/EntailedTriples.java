// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.reasoning;

import io.tagbahn.semantics.internal.description.Facts;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.reasoner.rulesys.Functor;
import org.apache.jena.util.iterator.ExtendedIterator;

/** Takes the conclusions out of an inference graph. */
final class EntailedTriples {

    private EntailedTriples() {}

    /** Copies what an inference graph entails, without the triples in which rules keep their intermediate results. */
    static void materialize(ExtendedIterator<Triple> inferred, Consumer<Triple> target, ReasoningBudget budget) {
        Map<Node, Node> literals = new HashMap<>();
        inferred.filterKeep(triple -> !isAuxiliary(triple.getSubject())
                        && !isAuxiliary(triple.getPredicate())
                        && !isAuxiliary(triple.getObject()))
                .forEach(triple -> {
                    budget.charge(1);
                    Node object = triple.getObject();
                    // Equal literals share one node. Other triples are not copied, because local reasoning also keeps
                    // its input.
                    Node equal = object.isLiteral() ? literals.putIfAbsent(object, object) : null;
                    if (!triple.getSubject().isLiteral()) {
                        target.accept(
                                equal == null
                                        ? triple
                                        : Triple.create(triple.getSubject(), triple.getPredicate(), equal));
                    }
                });
    }

    private static boolean isAuxiliary(Node term) {
        return term.isURI() ? Facts.isAuxiliary(term.getURI()) : !term.isConcrete() || Functor.isFunctor(term);
    }
}
