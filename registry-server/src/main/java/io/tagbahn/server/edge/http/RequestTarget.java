// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import io.tagbahn.model.InvalidArgument;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What a request asks for, read from its first line.
 *
 * <p>The path is cut at its slashes before anything is decoded, so that a slash within an id stays within it; nothing is
 * made shorter, moved up or sent on elsewhere.
 *
 * @param segments between the slashes, decoded; {@code /} has one, which is empty
 * @param parameters of the query, decoded, in their order
 */
public record RequestTarget(String path, List<String> segments, Map<String, List<String>> parameters) {

    static final int PARAMETERS_MAX = 10_100;

    /** @throws InvalidArgument where it is no path, or not well-formed */
    public static RequestTarget parse(String text) {
        String local = text;
        if (!local.startsWith("/")) {
            // RFC 9112, section 3.2.2: a server has to take the absolute form as well.
            int authority = local.startsWith("http://") ? 7 : local.startsWith("https://") ? 8 : -1;
            if (authority < 0) {
                throw new InvalidArgument("target", "is no path");
            }
            int slash = local.indexOf('/', authority);
            local = slash < 0 ? "/" : local.substring(slash);
        }
        int fragment = local.indexOf('#');
        if (fragment >= 0) {
            throw new InvalidArgument("target", "holds a '#': write it as %23");
        }
        int mark = local.indexOf('?');
        String rawPath = mark < 0 ? local : local.substring(0, mark);
        List<String> segments = new ArrayList<>();
        for (String segment : rawPath.substring(1).split("/", -1)) {
            segments.add(PercentEncoding.decoded("path", segment, false));
        }
        return new RequestTarget(
                "/" + String.join("/", segments), segments, parameters(mark < 0 ? "" : local.substring(mark + 1)));
    }

    private static Map<String, List<String>> parameters(String query) {
        Map<String, List<String>> parameters = new LinkedHashMap<>();
        int count = 0;
        for (String pair : query.split("&", -1)) {
            if (pair.isEmpty()) {
                continue;
            }
            if (++count > PARAMETERS_MAX) {
                throw new InvalidArgument("query", "more than " + PARAMETERS_MAX + " parameters");
            }
            int equals = pair.indexOf('=');
            String name = PercentEncoding.decoded("query", equals < 0 ? pair : pair.substring(0, equals), true);
            String value = equals < 0 ? "" : PercentEncoding.decoded(name, pair.substring(equals + 1), true);
            parameters.computeIfAbsent(name, first -> new ArrayList<>(1)).add(value);
        }
        return parameters;
    }
}
