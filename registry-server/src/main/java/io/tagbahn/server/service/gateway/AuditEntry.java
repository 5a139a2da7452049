// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.ChangeOptions;
import io.tagbahn.model.Secrets;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.server.access.Access;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.cluster.replica.BroadcastResult;
import io.tagbahn.server.protocol.Authors;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * An operator action, or an attempt at one.
 *
 * @param node the node that received the request
 * @param operation the operation's name in the API
 * @param who the id of the presented token; {@code open} if no token is required, {@code anonymous} if none was
 *     presented, {@code unknown} if the token was never issued, {@code bootstrap} for a token added through the data
 *     directory
 * @param caller the caller's self-reported name; not verified
 * @param from the caller's network address
 * @param what the operation's arguments, by name
 * @param outcome {@code done}, or the error type; {@code NotFound} also if an idempotent call found nothing to remove
 * @param error the error message sent to the caller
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

    public static final String DONE = "done";

    private static final int FIRST_PRINTABLE = 0x20;

    /** Values are truncated to this length. A rejected request can contain longer ones. */
    private static final int VALUE_CHARS_MAX = 2_000;

    public AuditEntry {
        what = Map.copyOf(what);
    }

    /**
     * Returns true if the request was unauthorized, or had no known token and failed before the authorization check.
     */
    public boolean isDenied() {
        return outcome.equals(Unauthorized.class.getSimpleName())
                || who.equals(Access.ANONYMOUS)
                || who.equals(Access.UNKNOWN);
    }

    /** Adds the nodes on which a replicated change is not in effect, or not on disk, to an entry's arguments. */
    public static void addNodes(Map<String, String> what, BroadcastResult result) {
        if (!result.missing().isEmpty()) {
            what.put("notInEffectOn", String.join(",", result.missing()));
        }
        if (!result.unsaved().isEmpty()) {
            what.put("notSavedOn", String.join(",", result.unsaved()));
        }
    }

    /** Returns a copy with one more argument. */
    public AuditEntry with(String name, String value) {
        Map<String, String> more = new LinkedHashMap<>(what);
        more.put(name, value);
        return new AuditEntry(time, node, operation, who, caller, from, more, outcome, error);
    }

    /** Formats the entry as one line of JSON, without a line terminator. */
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
        error.ifPresent(message -> fields.put("error", message));
        StringBuilder json = new StringBuilder("{");
        fields.replaceAll((name, value) -> Secrets.redact(value));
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

    /** Names a caller beside the data that it has changed: by its token, or by its address if none is required. */
    static String author(Principal caller, CallContext context) {
        String who = context.token().isPresent() && !caller.id().equals("open")
                ? "token " + caller.id()
                : context.from()
                        .map(address -> address.replaceFirst(":\\d+$", ""))
                        .orElse("");
        return Authors.checked(context.caller()
                .map(name -> who.isEmpty() ? name : name + " (" + who + ")")
                .orElse(who));
    }

    /** Returns true if an {@link #author} names the caller's token. */
    static boolean isAuthor(Principal caller, String author) {
        String token = "token " + caller.id();
        return author.equals(token) || author.endsWith(" (" + token + ")");
    }

    /** Adds what a conditional change has waived. */
    public static void addWaivers(Map<String, String> details, ChangeOptions options) {
        if (!options.ignoredCallers().isEmpty()) {
            details.put("ignoredCallers", String.join(", ", new TreeSet<>(options.ignoredCallers())));
        }
        if (options.allowIncomplete()) {
            details.put("allowIncomplete", "true");
        }
    }
}
