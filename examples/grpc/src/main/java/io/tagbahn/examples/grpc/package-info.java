// SPDX-License-Identifier: Apache-2.0
/** Example: a gRPC server and client. */
@NullMarked
package io.tagbahn.examples.grpc;

import org.jspecify.annotations.NullMarked;
