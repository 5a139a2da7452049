// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.selectors;

import static io.tagbahn.client.TestShop.NS;

import io.tagbahn.client.SelectorOracle;
import io.tagbahn.client.TestShop;
import java.util.List;
import java.util.Random;
import org.apache.jena.graph.Graph;
import org.apache.jena.riot.out.NodeFmtLib;

/** Draws the hosts of a {@link DrawnMarket} that speak about others, and the conditions that look at a provider's rivals. */
final class DrawnRivals {

    private final Random random;

    DrawnRivals(Random random) {
        this.random = random;
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    /** Returns a compliance service, which registers a description or plain tags. */
    DrawnMarket.Host auditor(int port) {
        String name = "auditor" + random.nextInt(2);
        String subject = pick(":p0", ":p1", ":p2", ":offer0", ":offer0");
        String text = ":%s a :auditor . %s %s ."
                        .formatted(
                                name,
                                subject,
                                subject.startsWith(":p")
                                        ? pick(":suspended true", ":suspended true", ":days 1")
                                        : pick(":suspended true", ":fee 0.2"))
                + pick("", " :%s :monitors %s .".formatted(name, subject));
        Graph statements = SelectorOracle.parse("@prefix : <" + NS + "> . " + text);
        boolean isDescribed = random.nextBoolean();
        List<String> tags = isDescribed
                ? List.of(TestShop.describe(text, ":" + name))
                : statements.stream()
                        .map(fact -> NodeFmtLib.strNodesNT(fact.getSubject(), fact.getPredicate(), fact.getObject()))
                        .toList();
        return new DrawnMarket.Host(
                new SelectorOracle.Host(port, name, isDescribed, statements),
                tags,
                (isDescribed ? "described: " : "plain: ") + text);
    }

    /** Returns a condition on {@code ?provider} and {@code ?fee}, with {@code #} in the names of its own variables. */
    String condition() {
        String rivals = "?rival :offers [ :currency ?currency ; :fee ?x# ]";
        return pick(
                "FILTER NOT EXISTS { ?provider :suspended true }",
                "FILTER NOT EXISTS { ?provider :offers/:suspended true }",
                "{ SELECT (MIN(?x#) AS ?y#) { " + rivals + " FILTER (?x# > 0) } } FILTER (?fee = ?y#)",
                "FILTER (?fee > 0) FILTER NOT EXISTS { " + rivals + " FILTER (?x# > 0 && ?x# < ?fee) }");
    }
}
