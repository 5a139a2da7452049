// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.selectors;

import java.util.List;
import java.util.Random;

/** Draws values of the wrong kinds and the negations that meet them, and says in standard SPARQL what each negation has to mean. */
final class DrawnDoubts {

    /** @param meant the same condition with its doubts spelled out, for the oracle */
    private record Negation(String written, String meant) {}

    private static final String EMBARGO = "?provider :embargo ?e FILTER (?e = :IR || isLiteral(?e))";
    private static final String RISK = "?provider :risk ?r FILTER (COALESCE(?r > 5, true))";

    private static final List<Negation> NEGATIONS = List.of(
            absent("?provider :embargo :IR", EMBARGO),
            absent("?provider :embargo ?e FILTER (?e IN (:IR, :SY))", EMBARGO),
            absent("?provider :embargo 'IR'", "?provider :embargo ?e FILTER (sameTerm(?e, 'IR') || isIRI(?e))"),
            absent("?provider :risk ?r FILTER (?r > 5)", RISK),
            absent("?provider :risk ?r FILTER (!(?r * 2 <= 10))", RISK),
            new Negation("MINUS { VALUES ?e { :IR } ?provider :embargo ?e }", "MINUS { " + EMBARGO + " }"),
            new Negation("MINUS { ?provider :risk ?r FILTER (?r > 5) }", "MINUS { " + RISK + " }"));

    private DrawnDoubts() {}

    private static Negation absent(String written, String meant) {
        return new Negation("FILTER NOT EXISTS { " + written + " }", "FILTER NOT EXISTS { " + meant + " }");
    }

    static List<String> facts(Random random, String provider) {
        return List.of(
                        ":embargo :IR",
                        ":embargo :KP",
                        ":embargo 'IR'",
                        ":embargo 'Cuba'",
                        ":risk 1",
                        ":risk '9'",
                        ":risk 'high'",
                        ":risk :low")
                .stream()
                .filter(_ -> random.nextInt(6) == 0)
                .map(fact -> provider + " " + fact)
                .toList();
    }

    static String condition(Random random) {
        return NEGATIONS.get(random.nextInt(NEGATIONS.size())).written();
    }

    static String spellOut(String where) {
        String standard = where;
        for (Negation negation : NEGATIONS) {
            standard = standard.replace(negation.written(), negation.meant());
        }
        return standard;
    }
}
