// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import io.tagbahn.model.InvalidArgument;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The parsed target of a request line.
 *
 * <p>The path is split before it is decoded, so an encoded slash stays inside its segment. Paths are never normalized
 * or redirected.
 *
 * @param segments the decoded segments; {@code /} has one empty segment
 * @param parameters the decoded query parameters, in order
 */
public record RequestTarget(String path, List<String> segments, Map<String, List<String>> parameters) {

    static final int PARAMETERS_MAX = 10_100;

    /** @throws InvalidArgument if the target is not a path or is malformed */
    public static RequestTarget parse(String text) {
        String local = text;
        if (!local.startsWith("/")) {
            // RFC 9112, section 3.2.2: a server must also accept the absolute form.
            int authority = local.startsWith("http://") ? 7 : local.startsWith("https://") ? 8 : -1;
            if (authority < 0) {
                throw new InvalidArgument("target", "must be a path or an absolute URL");
            }
            int slash = local.indexOf('/', authority);
            local = slash < 0 ? "/" : local.substring(slash);
        }
        int fragment = local.indexOf('#');
        if (fragment >= 0) {
            throw new InvalidArgument("target", "must not contain '#'; encode it as %23");
        }
        int mark = local.indexOf('?');
        String rawPath = mark < 0 ? local : local.substring(0, mark);
        boolean isPlain = PercentEncoding.isPlain(rawPath);
        List<String> segments = new ArrayList<>();
        for (int start = 1; start <= rawPath.length(); ) {
            int slash = rawPath.indexOf('/', start);
            String segment = rawPath.substring(start, slash < 0 ? rawPath.length() : slash);
            segments.add(isPlain ? segment : PercentEncoding.decoded("path", segment, false));
            start += segment.length() + 1;
        }
        return new RequestTarget(
                isPlain ? rawPath : "/" + String.join("/", segments),
                segments,
                mark < 0 ? Map.of() : parameters(local.substring(mark + 1)));
    }

    private static Map<String, List<String>> parameters(String query) {
        Map<String, List<String>> parameters = new LinkedHashMap<>();
        int count = 0;
        for (String pair : query.split("&", -1)) {
            if (pair.isEmpty()) {
                continue;
            }
            if (++count > PARAMETERS_MAX) {
                throw new InvalidArgument("query", "must have at most " + PARAMETERS_MAX + " parameters");
            }
            int equals = pair.indexOf('=');
            String name = PercentEncoding.decoded("query", equals < 0 ? pair : pair.substring(0, equals), true);
            String value = equals < 0 ? "" : PercentEncoding.decoded(name, pair.substring(equals + 1), true);
            parameters.computeIfAbsent(name, first -> new ArrayList<>(1)).add(value);
        }
        return parameters;
    }
}
