// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

/** The audit log of operator actions. */
@FunctionalInterface
public interface Audit {

    /** Discards all entries. */
    Audit NONE = entry -> {};

    /** Appends an entry, preserving call order. Does not block. */
    void record(AuditEntry entry);
}
