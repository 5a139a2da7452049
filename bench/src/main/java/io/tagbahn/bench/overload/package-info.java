// SPDX-License-Identifier: Apache-2.0
/** The overload benchmark: more load than a cluster can serve, with and without load shedding. */
@NullMarked
package io.tagbahn.bench.overload;

import org.jspecify.annotations.NullMarked;
