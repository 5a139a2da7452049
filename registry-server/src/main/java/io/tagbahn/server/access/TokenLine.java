// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.access;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Scope;
import io.tagbahn.model.TokenInfo;
import io.tagbahn.model.TokenLimits;
import io.tagbahn.model.TokenRule;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Encodes a token as one line of text, for files and for replication. Fields are separated by tabs and list items by
 * commas; separators within values are percent-escaped. Extra trailing fields are ignored, for forward compatibility.
 *
 * <p>Rules follow the creator's id, within its field. A release that does not know rules would drop a trailing field and
 * fail on a new form, but it stores and replicates this field unchanged, and can still revoke the token.
 */
public final class TokenLine {

    private static final String FORM = "token1";
    private static final String NONE = "-";
    private static final String RULE_SEPARATOR = "\t";
    private static final int FIELDS = 13;

    private TokenLine() {}

    public static String of(Token token) {
        return token.line();
    }

    static String format(TokenInfo info, byte[] hash) {
        TokenLimits limits = info.limits();
        return String.join(
                "\t",
                FORM,
                info.id(),
                HexFormat.of().formatHex(hash),
                info.scopes().stream().sorted().map(Scope::toString).collect(Collectors.joining(",")),
                String.valueOf(info.created().toEpochMilli()),
                encoded(Stream.concat(
                                Stream.of(info.createdBy()),
                                info.rules().stream().map(TokenRule::toString))
                        .collect(Collectors.joining(RULE_SEPARATOR))),
                time(info.expires()),
                time(info.revoked()),
                info.note().map(TokenLine::marked).orElse(NONE),
                list(limits.names()),
                list(limits.namePrefixes()),
                list(limits.tagPrefixes()),
                list(limits.concepts().stream().map(Iri::value).toList()));
    }

    /** @throws InvalidArgument with field {@code token} if the line is malformed */
    public static Token read(String line) {
        String[] parts = line.split("\t", -1);
        if (parts.length < FIELDS || !parts[0].equals(FORM)) {
            throw new InvalidArgument("token", "line is not in a token format that this version supports");
        }
        try {
            List<String> creatorAndRules = List.of(decoded(parts[5]).split(RULE_SEPARATOR, -1));
            TokenInfo info = new TokenInfo(
                    parts[1],
                    scopes(parts[3]),
                    new TokenLimits(
                            list(parts[9]),
                            list(parts[10]),
                            list(parts[11]),
                            list(parts[12]).stream().map(Iri::new).toList()),
                    Instant.ofEpochMilli(Long.parseLong(parts[4])),
                    creatorAndRules.get(0),
                    time(parts[6]),
                    time(parts[7]),
                    parts[8].equals(NONE) ? Optional.empty() : Optional.of(decoded(parts[8].substring(1))),
                    creatorAndRules.stream().skip(1).map(TokenRule::parse).toList());
            return new Token(info, HexFormat.of().parseHex(parts[2]));
        } catch (RuntimeException e) {
            throw new InvalidArgument("token", "malformed token line: " + e.getMessage());
        }
    }

    private static Set<Scope> scopes(String text) {
        Set<Scope> scopes = EnumSet.noneOf(Scope.class);
        for (String scope : text.split(",", -1)) {
            scopes.add(Scope.valueOf(scope.toUpperCase(Locale.ROOT)));
        }
        return scopes;
    }

    private static String time(Optional<Instant> time) {
        return time.map(at -> String.valueOf(at.toEpochMilli())).orElse(NONE);
    }

    private static Optional<Instant> time(String text) {
        return text.equals(NONE) ? Optional.empty() : Optional.of(Instant.ofEpochMilli(Long.parseLong(text)));
    }

    private static String list(List<String> texts) {
        return texts.isEmpty() ? NONE : texts.stream().map(TokenLine::marked).collect(Collectors.joining(","));
    }

    private static List<String> list(String text) {
        List<String> texts = new ArrayList<>();
        if (!text.equals(NONE)) {
            for (String each : text.split(",", -1)) {
                texts.add(decoded(each.substring(1)));
            }
        }
        return texts;
    }

    /** Adds a prefix that distinguishes an empty string or a dash from an absent value. */
    private static String marked(String text) {
        return "." + encoded(text);
    }

    private static String encoded(String text) {
        return text.replace("%", "%25").replace(",", "%2C").replace("\t", "%09").replace("\n", "%0A");
    }

    private static String decoded(String text) {
        return text.replace("%0A", "\n")
                .replace("%09", "\t")
                .replace("%2C", ",")
                .replace("%25", "%");
    }
}
