// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Says what to request instead of a path that matches no route. */
final class PathAdvice {

    private static final String VERSION = "v1";

    /** Segments that share this many leading letters count as spellings of one word. */
    private static final int STEM_CHARS = 3;

    private static final int OTHER_ENDING_COST = 1;
    private static final int MISSING_COST = 2;
    private static final int UNENCODED_COST = 3;
    private static final int MISSPELT_COST = 4;
    private static final int EXTRA_COST = 5;

    private PathAdvice() {}

    private record Candidate(int cost, String text) {}

    /** @param templates the paths of all routes and resources */
    static String of(List<String> segments, List<String> templates) {
        List<String> given = segments.stream().filter(each -> !each.isEmpty()).toList();
        // Drops the version, and with it any prefix that a proxy has left in place.
        List<String> asked = given.subList(given.indexOf(VERSION) + 1, given.size());
        TreeMap<Integer, SortedSet<String>> byCost = new TreeMap<>();
        for (String template : templates) {
            candidate(asked, template)
                    .ifPresent(found -> byCost.computeIfAbsent(found.cost(), cost -> new TreeSet<>())
                            .add(found.text()));
        }
        return byCost.isEmpty()
                ? "see /v1/openapi.json for all paths"
                : "try " + String.join(" or ", byCost.firstEntry().getValue());
    }

    private static Optional<Candidate> candidate(List<String> asked, String template) {
        String start = template.startsWith("/" + VERSION + "/") ? "/" + VERSION + "/" : "/";
        List<String> expected = List.of(template.substring(start.length()).split("/", -1));
        if (asked.isEmpty() || !isSimilar(asked.get(0), expected.get(0))) {
            return Optional.empty();
        }
        int extra = Math.max(0, asked.size() - expected.size());
        if (extra > 0 && template.contains("{")) {
            return withUnencodedSlash(asked, expected, template);
        }
        int cost = extra * EXTRA_COST;
        List<String> path = new ArrayList<>();
        for (int i = 0; i < expected.size(); i++) {
            String segment = expected.get(i);
            if (i >= asked.size()) {
                // The console's files are not worth listing.
                if (segment.contains(".")) {
                    return Optional.empty();
                }
                cost += MISSING_COST;
            } else if (segment.startsWith("{")) {
                segment = PercentEncoding.encoded(asked.get(i));
            } else if (!isSimilar(asked.get(i), segment)) {
                return Optional.empty();
            } else if (!asked.get(i).equals(segment)) {
                cost += asked.get(i).startsWith(segment) || segment.startsWith(asked.get(i))
                        ? OTHER_ENDING_COST
                        : MISSPELT_COST;
            }
            path.add(segment);
        }
        return Optional.of(new Candidate(cost, start + String.join("/", path)));
    }

    private static Optional<Candidate> withUnencodedSlash(List<String> asked, List<String> expected, String template) {
        String last = expected.get(expected.size() - 1);
        boolean endsInVariable = last.startsWith("{");
        if (!endsInVariable && !last.equals(asked.get(asked.size() - 1))) {
            return Optional.empty();
        }
        String variable = template.substring(template.indexOf('{'), template.indexOf('}') + 1);
        return Optional.of(new Candidate(
                endsInVariable ? UNENCODED_COST : MISSING_COST,
                template + " with each slash in " + variable + " encoded as %2F or, if a proxy decodes that, "
                        + template.replace(variable, Route.IN_QUERY) + "?"
                        + variable.substring(1, variable.length() - 1) + "=" + variable));
    }

    private static boolean isSimilar(String asked, String expected) {
        return !expected.isEmpty()
                && asked.toLowerCase(Locale.ROOT)
                        .startsWith(expected.substring(0, Math.min(STEM_CHARS, expected.length())));
    }
}
