// SPDX-License-Identifier: Apache-2.0
/**
 * Benchmarks of guarded calls: leaking backends, a pipeline in two zones, and a chain with a slow last process. The
 * services are real processes, discovered through a registry and called through the client library.
 */
@NullMarked
package io.tagbahn.bench.calls;

import org.jspecify.annotations.NullMarked;
