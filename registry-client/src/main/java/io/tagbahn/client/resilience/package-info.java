// SPDX-License-Identifier: Apache-2.0
/**
 * Retry budget, throttling and latency averages, shared by calls to the registry and calls to services. These
 * classes do no I/O, start no threads and take the time as input.
 *
 * <p>Internal: public only because {@code io.tagbahn.client} and {@code io.tagbahn.client.calls} both use it. It
 * depends on neither.
 */
@NullMarked
package io.tagbahn.client.resilience;

import org.jspecify.annotations.NullMarked;
