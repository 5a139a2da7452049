// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * One element of an Accept or Accept-Encoding header (RFC 9110, section 12.4.2).
 *
 * @param name the media range or encoding, in lower case and without parameters
 * @param quality from 0, which means not acceptable, to 1
 */
public record Accepted(String name, double quality) {

    /** Wider than the RFC's grammar, because older JDKs send {@code q=.2}. */
    private static final Pattern QUALITY = Pattern.compile("\\d{1,9}(\\.\\d{0,20})?|\\.\\d{1,20}");

    /** Returns the elements of a header, in order. An unreadable quality counts as 0. */
    public static List<Accepted> parse(String header) {
        List<Accepted> all = new ArrayList<>();
        for (String element : header.toLowerCase(Locale.ROOT).split(",", -1)) {
            String[] parts = element.split(";", -1);
            all.add(new Accepted(parts[0].strip(), quality(parts)));
        }
        return all;
    }

    /** Returns true if the header names the media type or encoding, with a quality above 0. */
    public static boolean lists(String header, String name) {
        return parse(header).stream().anyMatch(each -> each.name.equals(name) && each.quality > 0);
    }

    private static double quality(String[] parts) {
        for (int i = 1; i < parts.length; i++) {
            String part = parts[i].strip();
            if (part.startsWith("q=")) {
                String number = part.substring(2).strip();
                return QUALITY.matcher(number).matches() ? Math.min(1, Double.parseDouble(number)) : 0;
            }
        }
        return 1;
    }
}
