// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.syntax;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.text.BadTextFile;

/** A document error. It has its own type so that it passes through parsers, which catch the types that they know. */
public final class BadDocument extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final String reason;
    private final long line;

    private BadDocument(long line, String reason) {
        super(reason, null, false, false);
        this.reason = reason;
        this.line = line;
    }

    public static BadDocument at(long line, long column, String reason) {
        if (line < 1) {
            return new BadDocument(0, reason);
        }
        return new BadDocument(line, "line " + line + (column < 1 ? "" : ", column " + column) + ": " + reason);
    }

    /** Creates an error with the line and column of a text offset. */
    public static BadDocument at(CharSequence text, int offset, String reason) {
        long line = 1;
        long column = 1;
        for (int i = 0; i < offset; i++) {
            char c = text.charAt(i);
            if (c == '\n' || (c == '\r' && (i + 1 == text.length() || text.charAt(i + 1) != '\n'))) {
                line++;
                column = 1;
            } else if (!Character.isLowSurrogate(c)) {
                column++;
            }
        }
        return at(line, column, reason);
    }

    /** Converts an error in a file whose name has no colon. */
    public static BadDocument of(BadTextFile error) {
        int colon = error.location().indexOf(':');
        return at(colon < 0 ? 0 : Long.parseLong(error.location().substring(colon + 1)), 0, error.reason());
    }

    public static BadDocument anywhere(String reason) {
        return new BadDocument(0, reason);
    }

    /** Returns the line of the error, or 0 if it is not known. */
    public long line() {
        return line;
    }

    /** Returns the line and column in parentheses after a space, or an empty string. */
    public String position() {
        return line == 0 ? "" : " (" + reason.substring(0, reason.indexOf(':')) + ")";
    }

    public InvalidArgument asInvalidArgument() {
        return new InvalidArgument("document", reason);
    }
}
