// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.time.Duration;

/** The metadata keys that mark an instance as a copy made by {@code tagbahn import}. */
public final class ImportMetadata {

    /** The name of the import that made the copy. */
    public static final String SOURCE = "tagbahn.import";

    /** The namespace of the original, if the source has namespaces. */
    public static final String NAMESPACE = "tagbahn.import.namespace";

    /**
     * When the importer last confirmed a leased copy against its source, in ISO 8601 form. It is not stored: listings derive
     * it from the lease, which an importer renews only after a contact with the source.
     */
    public static final String CONTACT = "tagbahn.import.contact";

    /**
     * Present on a leased copy whose importer has not confirmed it within its period of trust, because the source or the
     * importer is down. It is not stored: nodes derive it from the lease.
     */
    public static final String UNCONFIRMED = "tagbahn.import.unconfirmed";

    /** The period of trust in milliseconds, if it is not {@link #TRUST_DEFAULT}. */
    public static final String TRUST_MILLIS = "tagbahn.import.trust-millis";

    /** How long after its last confirmation a leased copy becomes {@link #UNCONFIRMED}, by default. */
    public static final Duration TRUST_DEFAULT = Duration.ofSeconds(20);

    private ImportMetadata() {}

    /** Returns true for a copy that may be dead, and that lookups therefore use only as a last resort. */
    public static boolean isUnconfirmed(Instance instance) {
        return instance.metadata().containsKey(UNCONFIRMED) && isCopy(instance);
    }

    /** Returns how long after its last confirmation a leased copy becomes {@link #UNCONFIRMED}. */
    public static Duration trust(Instance copy) {
        String millis = copy.metadata().getOrDefault(TRUST_MILLIS, "");
        return millis.matches("[1-9][0-9]{2,8}") ? Duration.ofMillis(Long.parseLong(millis)) : TRUST_DEFAULT;
    }

    public static boolean isCopy(Instance instance) {
        return instance.metadata().containsKey(SOURCE);
    }
}
