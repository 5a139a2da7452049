// SPDX-License-Identifier: Apache-2.0
/** Calls to registry nodes: connections, the choice of a node, retries and the Thrift mapping. Not for use by applications. */
@NullMarked
package io.tagbahn.client.internal.transport;

import org.jspecify.annotations.NullMarked;
