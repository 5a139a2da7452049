// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.Locale;

/** A group of operations that a token permits. */
public enum Scope {
    /** Look up, list and watch; read ontologies. */
    READ,
    /** Register, renew leases and deregister. */
    REGISTER,
    /** Override statuses and deregister others' instances. A token without limits can also create and revoke tokens. */
    OPERATE,
    /** Upload and remove ontologies. */
    ONTOLOGY;

    /** Returns the name in lower case, as used on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
