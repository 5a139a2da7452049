// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.Comparator;

/** Validation of untrusted text, shared by the types of this package. */
final class Text {

    /**
     * Orders by code point, which is also UTF-8 byte order. String's natural order puts supplementary characters before
     * U+E000.
     */
    static final Comparator<String> CODE_POINT_ORDER = Text::compareCodePoints;

    private Text() {}

    /** Returns the length in UTF-8 bytes, or -1 if the text contains a lone surrogate and cannot be encoded. */
    static int utf8Bytes(String text) {
        int bytes = 0;
        int length = text.length();
        for (int i = 0; i < length; i++) {
            char c = text.charAt(i);
            if (c < 0x80) {
                bytes += 1;
            } else if (c < 0x800) {
                bytes += 2;
            } else if (!Character.isSurrogate(c)) {
                bytes += 3;
            } else if (Character.isHighSurrogate(c) && i + 1 < length && Character.isLowSurrogate(text.charAt(i + 1))) {
                bytes += 4;
                i++;
            } else {
                return -1;
            }
        }
        return bytes;
    }

    /**
     * Rejects text that is empty, too long in UTF-8, invalid Unicode, or contains a control character or line
     * separator.
     */
    static String checked(String field, String text, int bytesMax) {
        if (text.isEmpty()) {
            throw new InvalidArgument(field, "must not be empty (1 to " + bytesMax + " bytes of UTF-8)");
        }
        if (text.length() <= bytesMax && isPrintableAscii(text)) {
            return text;
        }
        // A char takes at least one byte, so very long text is rejected without scanning it.
        int bytes = text.length() > bytesMax ? text.length() : utf8Bytes(text);
        if (bytes > bytesMax) {
            throw new InvalidArgument(field, "must not be longer than " + bytesMax + " bytes of UTF-8");
        }
        if (bytes < 0) {
            throw new InvalidArgument(field, "contains a lone surrogate, which is not valid Unicode");
        }
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (isControl(c)) {
                throw new InvalidArgument(field, "contains the control character " + codePoint(c) + " at offset " + i);
            }
        }
        return text;
    }

    private static boolean isPrintableAscii(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < 0x20 || c >= 0x7F) {
                return false;
            }
        }
        return true;
    }

    static boolean isControl(char c) {
        return c < 0x20 || (c >= 0x7F && c <= 0x9F) || c == '\u2028' || c == '\u2029';
    }

    /** Returns whether a valid surrogate pair starts at the offset. */
    static boolean isPairAt(String text, int at) {
        return at + 1 < text.length()
                && Character.isHighSurrogate(text.charAt(at))
                && Character.isLowSurrogate(text.charAt(at + 1));
    }

    /** Returns the value of an ASCII hexadecimal digit, or -1 for any other character. */
    static int hexDigit(char c) {
        return c < 0x80 ? Character.digit(c, 16) : -1;
    }

    private static int compareCodePoints(String a, String b) {
        // String.compareTo is much faster, and can be wrong only if the text that it puts first contains a surrogate
        // pair.
        int order = a.compareTo(b);
        if (order == 0 || hasNoSurrogatePairs(order < 0 ? a : b)) {
            return order;
        }
        int shared = Math.min(a.length(), b.length());
        for (int i = 0; i < shared; i++) {
            char x = a.charAt(i);
            char y = b.charAt(i);
            if (x != y) {
                boolean surrogateX = Character.isSurrogate(x);
                boolean surrogateY = Character.isSurrogate(y);
                return surrogateX == surrogateY ? Character.compare(x, y) : surrogateX ? 1 : -1;
            }
        }
        return Integer.compare(a.length(), b.length());
    }

    /** Takes constant time for Latin-1 text, which is the common case. */
    private static boolean hasNoSurrogatePairs(String text) {
        return text.codePointCount(0, text.length()) == text.length();
    }

    static boolean hasOuterWhitespace(String text) {
        return !text.isEmpty() && (isBlank(text.codePointAt(0)) || isBlank(text.codePointBefore(text.length())));
    }

    static String codePoint(int c) {
        return String.format("U+%04X", c);
    }

    private static boolean isBlank(int c) {
        return Character.isWhitespace(c) || Character.isSpaceChar(c);
    }
}
