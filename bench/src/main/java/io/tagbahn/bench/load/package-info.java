// SPDX-License-Identifier: Apache-2.0
/** Open-loop and closed-loop load from several processes, compared with the same load on an echo server. */
@NullMarked
package io.tagbahn.bench.load;

import org.jspecify.annotations.NullMarked;
