// SPDX-License-Identifier: Apache-2.0
/** Event loops, TLS and connection limits, shared by the Thrift, HTTP and DNS ports. */
@NullMarked
package io.tagbahn.net;

import org.jspecify.annotations.NullMarked;
