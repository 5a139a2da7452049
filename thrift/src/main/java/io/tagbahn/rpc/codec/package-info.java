// SPDX-License-Identifier: Apache-2.0
/** Thrift's binary and compact protocols over Netty buffers. They write the same bytes as libthrift's. */
@NullMarked
package io.tagbahn.rpc.codec;

import org.jspecify.annotations.NullMarked;
