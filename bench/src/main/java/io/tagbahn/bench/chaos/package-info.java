// SPDX-License-Identifier: Apache-2.0
/** Fault-injection scenarios: node processes are killed, frozen, starved of CPU and partitioned. */
@NullMarked
package io.tagbahn.bench.chaos;

import org.jspecify.annotations.NullMarked;
