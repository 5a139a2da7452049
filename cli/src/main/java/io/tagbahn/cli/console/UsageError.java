// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.console;

/** A usage error that the option parser cannot detect. The message says how to fix it. */
public final class UsageError extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public UsageError(String message) {
        super(message, null, false, false);
    }
}
