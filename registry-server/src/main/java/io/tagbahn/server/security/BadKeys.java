// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.security;

import io.tagbahn.text.Causes;
import java.nio.file.Path;

/**
 * Thrown if key or certificate files are missing, unreadable or do not match. The message names the file and the
 * problem.
 */
public final class BadKeys extends Exception {

    private static final long serialVersionUID = 1L;

    BadKeys(Path file, String why) {
        super(file + ": " + why);
    }

    BadKeys(Path file, Throwable cause) {
        super(file + ": " + Causes.reason(cause), cause);
    }

    /** @param cause its message names the file */
    BadKeys(Exception cause) {
        super(cause.getMessage(), cause);
    }
}
