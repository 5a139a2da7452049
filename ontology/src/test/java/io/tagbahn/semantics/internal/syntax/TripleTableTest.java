// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.syntax;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.semantics.internal.limits.Jena;
import java.util.List;
import java.util.Random;
import org.apache.jena.datatypes.xsd.XSDDatatype;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;
import org.apache.jena.graph.Triple;
import org.apache.jena.sparql.graph.GraphFactory;
import org.junit.jupiter.api.Test;

class TripleTableTest {

    @Test
    void everyPatternFindsWhatJenasGraphFinds() {
        Jena.start();
        long seed = System.nanoTime();
        Random random = new Random(seed);
        for (int size : List.of(0, 1, 16, 17, 400)) {
            TripleTable table = new TripleTable(ParseMeter.unlimited());
            Graph expected = GraphFactory.createDefaultGraph();
            for (int i = 0; i < size; i++) {
                Triple triple = Triple.create(term(random, 2), term(random, 1), term(random, 6));
                table.add(triple);
                expected.add(triple);
            }
            Graph actual = table.toGraph();
            assertThat(actual.size()).as("seed %d", seed).isEqualTo(expected.size());
            for (int i = 0; i < 400; i++) {
                Triple pattern = Triple.create(
                        (i & 1) == 0 ? Node.ANY : term(random, 2),
                        (i & 2) == 0 ? Node.ANY : term(random, 1),
                        (i & 4) == 0 ? Node.ANY : term(random, 6));
                List<Triple> found = actual.find(pattern).toList();
                assertThat(found.stream().map(Triple::toString).sorted().toList())
                        .as("%s, seed %d", pattern, seed)
                        .isEqualTo(expected.stream(pattern.getSubject(), pattern.getPredicate(), pattern.getObject())
                                .map(Triple::toString)
                                .sorted()
                                .toList());
            }
        }
    }

    /** Terms of different kinds share their text, and some literals share their value. */
    private static Node term(Random random, int kinds) {
        String text = Integer.toString(random.nextInt(5));
        return switch (random.nextInt(kinds)) {
            case 0 -> NodeFactory.createURI(text);
            case 1 -> NodeFactory.createBlankNode(text);
            case 2 -> NodeFactory.createLiteralString(text);
            case 3 -> NodeFactory.createLiteralLang(text, "en");
            case 4 -> NodeFactory.createLiteralDT(text, XSDDatatype.XSDinteger);
            default -> NodeFactory.createLiteralDT("0" + text, XSDDatatype.XSDinteger);
        };
    }
}
