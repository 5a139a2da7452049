// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service;

import io.tagbahn.model.Unauthorized;
import io.tagbahn.server.access.Access;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * What somebody did, or tried to do, that is an operator's business.
 *
 * @param node that was asked
 * @param operation as the API calls it
 * @param who the id of the token that was shown; {@code open} where none is needed, {@code anonymous} where none was
 *     shown, {@code unknown} where it is none that was ever made, {@code bootstrap} for who writes to the data directory
 * @param caller the name that the caller gives itself, which nobody has checked
 * @param from the address that the call came from
 * @param what was to be done, by the names of its parts
 * @param outcome {@code done}, or the kind of error
 * @param error what the caller was told
 */
public record AuditEntry(
        Instant time,
        String node,
        String operation,
        String who,
        Optional<String> caller,
        Optional<String> from,
        Map<String, String> what,
        String outcome,
        Optional<String> error) {

    private static final int FIRST_PRINTABLE = 0x20;

    /** What is written of one value; callers may send more before it is refused. */
    private static final int VALUE_CHARS_MAX = 2_000;

    public AuditEntry {
        what = Map.copyOf(what);
    }

    /** Whether its caller had no leave: he was told so, or showed no token that is known and was refused before that. */
    public boolean isDenied() {
        return outcome.equals(Unauthorized.class.getSimpleName())
                || who.equals(Access.ANONYMOUS)
                || who.equals(Access.UNKNOWN);
    }

    /** The same with one more part. */
    public AuditEntry with(String name, String value) {
        Map<String, String> more = new LinkedHashMap<>(what);
        more.put(name, value);
        return new AuditEntry(time, node, operation, who, caller, from, more, outcome, error);
    }

    /** One line of JSON, without its end. */
    public String toJson() {
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("time", time.toString());
        fields.put("node", node);
        fields.put("operation", operation);
        fields.put("who", who);
        caller.ifPresent(name -> fields.put("caller", name));
        from.ifPresent(address -> fields.put("from", address));
        what.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .forEach(part -> fields.put(part.getKey(), part.getValue()));
        fields.put("outcome", outcome);
        error.ifPresent(told -> fields.put("error", told));
        StringBuilder json = new StringBuilder("{");
        fields.forEach((name, value) -> {
            json.append(json.length() == 1 ? "" : ",");
            quote(json, name);
            json.append(':');
            quote(json, value.length() > VALUE_CHARS_MAX ? value.substring(0, VALUE_CHARS_MAX) + "..." : value);
        });
        return json.append('}').toString();
    }

    private static void quote(StringBuilder json, String text) {
        json.append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\') {
                json.append('\\').append(c);
            } else if (c < FIRST_PRINTABLE || Character.isSurrogate(c) || c == '\u2028' || c == '\u2029' || c == 0x7F) {
                json.append(String.format("\\u%04x", (int) c));
            } else {
                json.append(c);
            }
        }
        json.append('"');
    }
}
