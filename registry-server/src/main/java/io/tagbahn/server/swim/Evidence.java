// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

/** The evidence for a suspicion. */
enum Evidence {
    /** No response. The member, its host, the network or the accuser may be at fault. */
    SILENT,
    /**
     * No response, and the host refused a connection, so the process has most likely exited. A firewall that rejects
     * connections has the same effect.
     */
    REFUSED
}
