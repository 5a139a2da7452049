// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.text.yaml;

import io.tagbahn.annotation.Internal;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.reader.StreamReader;

/**
 * Rewrites JSON as YAML 1.1, which is almost a superset of it. Every token stays on its line.
 *
 * @hidden
 */
@Internal
public final class JsonText {

    private static final Pattern START = Pattern.compile("\\s*+[{\\[]");
    private static final Pattern LITERAL = Pattern.compile("true|false|null|-?[0-9][0-9.eE+-]*+");
    private static final Pattern COLON = Pattern.compile("\\s*+:");

    /** YAML allows 1,024 characters on one line from the start of a key to its colon, unless {@code ?} precedes it. */
    private static final int IMPLICIT_KEY_CHARS_MAX = 1_000;

    private final String json;
    private final StringBuilder yaml;
    private int at;

    private JsonText(String json) {
        this.json = json;
        this.yaml = new StringBuilder(json.length());
    }

    /** Returns empty unless the text consists of JSON's tokens. Their order is left to the YAML parser. */
    public static Optional<String> asYaml(String text) {
        return START.matcher(text).lookingAt() ? new JsonText(text).rewrite() : Optional.empty();
    }

    private Optional<String> rewrite() {
        Matcher literal = LITERAL.matcher(json);
        while (at < json.length()) {
            char c = json.charAt(at);
            if (c == '"') {
                if (!string()) {
                    return Optional.empty();
                }
            } else if ("{}[],: \n\t".indexOf(c) >= 0) {
                yaml.append(c == '\t' ? ' ' : c);
                at++;
            } else if (literal.region(at, json.length()).lookingAt()) {
                yaml.append(json, at, literal.end());
                at = literal.end();
            } else {
                return Optional.empty();
            }
        }
        return Optional.of(yaml.toString());
    }

    /** Copies a string, and returns whether it ends on its line. */
    private boolean string() {
        int start = yaml.length();
        yaml.append(json.charAt(at++));
        while (at < json.length() && json.charAt(at) != '"' && json.charAt(at) != '\n') {
            char c = json.charAt(at++);
            if (c == '\\' && at < json.length()) {
                char escaped = json.charAt(at++);
                yaml.append(escaped == '/' ? "" : "\\").append(escaped);
            } else if (c > '~' && !Character.isSurrogate(c) && (isLineBreak(c) || !StreamReader.isPrintable(c))) {
                yaml.append("\\u%04x".formatted((int) c));
            } else {
                yaml.append(c);
            }
        }
        if (!json.startsWith("\"", at)) {
            return false;
        }
        yaml.append(json.charAt(at++));
        Matcher colon = COLON.matcher(json).region(at, json.length());
        if (colon.lookingAt() && (colon.end() > at + 1 || yaml.length() - start > IMPLICIT_KEY_CHARS_MAX)) {
            yaml.insert(start, "? ");
        }
        return true;
    }

    private static boolean isLineBreak(char c) {
        return c == '\u0085' || c == '\u2028' || c == '\u2029';
    }
}
