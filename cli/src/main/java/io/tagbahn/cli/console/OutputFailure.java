// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.console;

import io.tagbahn.text.SystemError;
import java.io.IOException;

/** A write to standard output failed. */
public final class OutputFailure extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final boolean brokenPipe;

    OutputFailure(IOException cause) {
        super("cannot write to standard output: " + cause.getMessage(), cause, false, false);
        this.brokenPipe = SystemError.brokenPipe().matches(cause);
    }

    /** Returns true if the reader closed the pipe, as {@code head} does. That is not an error. */
    public boolean brokenPipe() {
        return brokenPipe;
    }
}
