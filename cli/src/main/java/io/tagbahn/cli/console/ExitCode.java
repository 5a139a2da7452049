// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.console;

/** The exit codes of every command. */
public final class ExitCode {

    public static final int DONE = 0;
    /** The query succeeded and found nothing. */
    public static final int NOTHING_FOUND = 1;
    /** Invalid usage, or input that the registry rejected. */
    public static final int USAGE = 2;
    /** The registry is unreachable or not ready, or an I/O operation failed. */
    public static final int UNAVAILABLE = 3;

    /** {@code register} could not start its command. Shells use the same code. */
    public static final int COMMAND_NOT_STARTED = 127;

    private ExitCode() {}
}
