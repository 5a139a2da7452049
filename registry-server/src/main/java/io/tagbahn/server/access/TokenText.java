// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.access;

import io.tagbahn.text.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The secret text of a token: {@code tgb_ID_SECRET}, with a 10-character id for lookup and a 32-character secret of 160
 * random bits. The text is disclosed only to the caller that created the token.
 *
 * <p>Nodes store only its SHA-256 hash. A deliberately slow hash protects guessable passwords, but 160 random bits
 * cannot be brute-forced at any speed. SHA-256 is fast enough to run on every request, so there is no cache of verified
 * tokens to invalidate.
 */
public final class TokenText {

    private static final String PREFIX = "tgb_";
    private static final int ID_CHARS = 10;
    private static final int SECRET_CHARS = 32;
    private static final int ID_END = PREFIX.length() + ID_CHARS;
    private static final int CHARS = ID_END + 1 + SECRET_CHARS;
    private static final String ALPHABET = "abcdefghijklmnopqrstuvwxyz234567";

    private static final ThreadLocal<MessageDigest> DIGEST = ThreadLocal.withInitial(Sha256::newDigest);

    private final String text;

    private TokenText(String text) {
        this.text = text;
    }

    /** @param random a cryptographically strong random source */
    public static TokenText generate(RandomGenerator random) {
        StringBuilder text = new StringBuilder(PREFIX);
        append(text, ID_CHARS, random);
        append(text.append('_'), SECRET_CHARS, random);
        return new TokenText(text.toString());
    }

    private static void append(StringBuilder text, int chars, RandomGenerator random) {
        byte[] bytes = new byte[chars];
        random.nextBytes(bytes);
        for (byte each : bytes) {
            text.append(ALPHABET.charAt(each & 31));
        }
    }

    /** Parses the text that a caller presents. Returns empty if it is malformed. */
    public static Optional<TokenText> read(String presented) {
        if (presented.length() != CHARS || !presented.startsWith(PREFIX) || presented.charAt(ID_END) != '_') {
            return Optional.empty();
        }
        for (int i = PREFIX.length(); i < CHARS; i++) {
            if (i != ID_END && ALPHABET.indexOf(presented.charAt(i)) < 0) {
                return Optional.empty();
            }
        }
        return Optional.of(new TokenText(presented));
    }

    public String id() {
        return text.substring(PREFIX.length(), ID_END);
    }

    /** Returns whether a string is a well-formed token id. */
    static boolean isId(String text) {
        return text.length() == ID_CHARS && text.chars().allMatch(c -> ALPHABET.indexOf(c) >= 0);
    }

    byte[] hash() {
        return DIGEST.get().digest(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    byte[] doubleHash() {
        return DIGEST.get().digest(hash());
    }

    /** Returns the full text, including the secret. Only for the token's creator. */
    public String reveal() {
        return text;
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return PREFIX + id() + "_...";
    }
}
