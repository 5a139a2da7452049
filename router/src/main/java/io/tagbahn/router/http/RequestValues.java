// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.tagbahn.client.internal.calls.DeclaredSelection;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.router.routes.Route;
import io.tagbahn.semantics.SparqlSelector;
import io.vertx.core.MultiMap;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the values of a route's query from the URL and from the header {@code Tagbahn-Values}, which has the same form. */
final class RequestValues {

    /** Takes the place of bytes that are not UTF-8. */
    private static final char REPLACEMENT = '\uFFFD';

    /** A comma before a name and an equals sign, which is how clients and proxies join the lines of a header. */
    private static final Pattern JOINT = Pattern.compile(",(?<space>[ \\t]*+)(?=(?<name>[^=&, \\t]++)=)");

    private RequestValues() {}

    /**
     * Returns the route's query with the request's values, or null if the route takes none.
     *
     * @throws Refusal if a value is missing, malformed, or given twice in different ways
     */
    static @Nullable SparqlSelector of(Route route, RequestTarget target, MultiMap headers) {
        DeclaredSelection selection = route.destination().selection().orElse(null);
        if (selection == null || !selection.takesValues()) {
            return null;
        }
        Set<String> variables = selection.requested().variables();
        Map<String, String> texts = new HashMap<>();
        read(target.query().isEmpty() ? "" : target.query().substring(1), variables, texts);
        if (headers.contains(ProxyHeaders.VALUES)) {
            for (String header : headers.getAll(ProxyHeaders.VALUES)) {
                read(asOneQuery(RouteTable.utf8(header), variables), variables, texts);
            }
        }
        try {
            return selection.requested().bind((SparqlSelector) selection.query(), texts);
        } catch (InvalidArgument e) {
            throw new Refusal(400, "the value '" + e.field() + "' " + e.reason());
        }
    }

    /** Returns whether the URL alone has valid values for the route. */
    static boolean areComplete(Route route, RequestTarget target) {
        try {
            of(route, target, MultiMap.caseInsensitiveMultiMap());
            return true;
        } catch (Refusal _) {
            return false;
        }
    }

    /** Without a space, only the name of a variable starts a new line, because an IRI may have such text too. */
    private static String asOneQuery(String header, Set<String> variables) {
        Matcher joints = JOINT.matcher(header);
        return joints.replaceAll(_ -> {
            String name = decode(joints.group("name"));
            return !joints.group("space").isEmpty() || (name != null && variables.contains(name)) ? "&" : ",";
        });
    }

    /** Other parameters are the instance's business, so they may be malformed. */
    private static void read(String query, Set<String> variables, Map<String, String> texts) {
        for (String parameter : query.split("&", -1)) {
            int equals = parameter.indexOf('=');
            String name = decode(equals < 0 ? parameter : parameter.substring(0, equals));
            if (name == null || !variables.contains(name)) {
                continue;
            }
            String text = equals < 0 ? "" : decode(parameter.substring(equals + 1));
            if (text == null) {
                throw new Refusal(400, "the value '" + name + "' must be percent-encoded UTF-8");
            }
            String earlier = texts.put(name, text);
            if (earlier != null && !earlier.equals(text)) { // the instance might read the other one
                throw new Refusal(400, "the request has different values for '" + name + "'; send only one");
            }
        }
    }

    private static @Nullable String decode(String encoded) {
        try {
            String text = URLDecoder.decode(encoded, StandardCharsets.UTF_8);
            return text.indexOf(REPLACEMENT) < 0 ? text : null;
        } catch (IllegalArgumentException _) {
            return null;
        }
    }
}
