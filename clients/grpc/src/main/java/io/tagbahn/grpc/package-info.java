// SPDX-License-Identifier: Apache-2.0
/**
 * gRPC integration: a name resolver that finds services by name, tag or concept, and a helper that registers a server.
 */
@NullMarked
package io.tagbahn.grpc;

import org.jspecify.annotations.NullMarked;
