// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.config;

import java.util.List;

/** Suggests a correction for a mistyped word, by Levenshtein distance. */
final class EditDistance {

    private EditDistance() {}

    /** Returns the candidate closest to the text. There must be at least one. */
    static String nearest(String text, List<String> known) {
        String nearest = known.get(0);
        int least = Integer.MAX_VALUE;
        for (String each : known) {
            int distance = distance(text, each);
            if (distance < least) {
                least = distance;
                nearest = each;
            }
        }
        return nearest;
    }

    private static int distance(String a, String b) {
        int[] row = new int[b.length() + 1];
        for (int j = 0; j <= b.length(); j++) {
            row[j] = j;
        }
        for (int i = 1; i <= a.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int replaced = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(replaced, 1 + Math.min(row[j], row[j - 1]));
            }
        }
        return row[b.length()];
    }
}
