// SPDX-License-Identifier: Apache-2.0
/** Thrift's binary and compact protocols over Netty buffers. */
@NullMarked
package io.tagbahn.rpc.codec;

import org.jspecify.annotations.NullMarked;
