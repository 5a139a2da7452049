// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.model.Instance;
import io.tagbahn.text.Causes;

/** A failed attempt, as errors and the log name it. */
record HostFailure(String provider, Instance host, Throwable cause) {

    private static final int REASON_CHARS_MAX = 500;

    /** The reason may quote what the host has sent, so it is cut to one line. */
    @Override
    public String toString() {
        String service = host.serviceName().value();
        String reason = Causes.describe(cause);
        return (provider.equals(service) ? service : service + " (" + provider + ")") + " at " + host.address() + ": "
                + reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX))
                        .replaceAll("\\p{Cc}+", " ");
    }
}
