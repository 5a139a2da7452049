// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

/** What a read has found in the {@link RegistryMirror}. It decides whether the read is answered while instances may be missing. */
public enum Finding {
    /** Instances, or a document from which nobody routes. */
    INSTANCES,
    /** A listing of all services that is not empty. Its reader drops the services that it lacks. */
    LISTING,
    /** No instance. */
    NOTHING,
    /** No instance, under a name that may stand for a concept. */
    NOTHING_BY_CONCEPT
}
