// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import io.tagbahn.annotation.Internal;

/**
 * A detail of a {@link RegistryException} that code acts on, so that nothing depends on the words of its message.
 *
 * @hidden
 */
@Internal
public enum ErrorCause {
    /** A connection, a handshake or a response took too long. */
    TIMEOUT,
    /** The connection closed while the call waited for its response. */
    CONNECTION_LOST,
    /** The address answered in HTTP instead of Thrift. */
    HTTP_PORT,
    /** One side refused the other's certificate or TLS settings. */
    TLS_REJECTED,
    /** No configured address may get the client's token, because all are beyond loopback and TLS is neither on nor turned off. */
    UNENCRYPTED_TOKEN,
    /** The namespace does not exist. */
    UNKNOWN_NAMESPACE,
    /** The namespace has as many overrides as it may have. */
    OVERRIDE_LIMIT,
    /** The node has too little free heap for a document or a registration, or a client has no room for the tags. */
    HEAP_LIMIT,
    /** The node has started, but is still fetching a change of the ontologies. */
    ONTOLOGIES_BEHIND
}
