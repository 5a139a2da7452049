// SPDX-License-Identifier: Apache-2.0
/**
 * Thrift RPC over Netty: a server that accepts all stock Thrift clients, and a multiplexing client.
 *
 * <p>This package is independent of the IDL: methods are supplied as an {@link io.tagbahn.rpc.RpcService}, and
 * arguments and results are generated structs.
 *
 * <p>libthrift's servers are not used. They cost over ten times the CPU per call, keep a connection with half a frame
 * open forever, do not limit calls in flight, and choose framed or unframed per port instead of per connection.
 */
@NullMarked
package io.tagbahn.rpc;

import org.jspecify.annotations.NullMarked;
