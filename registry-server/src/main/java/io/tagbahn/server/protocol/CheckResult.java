// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

/**
 * The latest result of a {@link NamedCheck}.
 *
 * @param output the reason for the status, cut to {@value #OUTPUT_CHARS_MAX} characters
 * @param since the version of the verdict in which the status was set or the instance last registered
 */
public record CheckResult(String checkId, CheckStatus status, String output, long since) {

    public static final int OUTPUT_CHARS_MAX = 512;

    public CheckResult {
        if (output.length() > OUTPUT_CHARS_MAX) {
            boolean splitsPair = Character.isHighSurrogate(output.charAt(OUTPUT_CHARS_MAX - 1));
            output = output.substring(0, OUTPUT_CHARS_MAX - (splitsPair ? 1 : 0));
        }
    }

    /** Returns true if the output says that the check has not run, or cannot run. */
    public boolean isUnchecked() {
        return output.startsWith(HealthVerdict.NOT_CHECKED);
    }

    /** Returns the result that follows this one in the verdict of the given version. */
    public CheckResult next(CheckStatus newStatus, String newOutput, long version) {
        return new CheckResult(checkId, newStatus, newOutput, newStatus == status ? since : version);
    }
}
