// SPDX-License-Identifier: Apache-2.0
/** Shared parts of the benchmarks: load loops, node processes, clusters and the echo baseline. */
@NullMarked
package io.tagbahn.bench.harness;

import org.jspecify.annotations.NullMarked;
