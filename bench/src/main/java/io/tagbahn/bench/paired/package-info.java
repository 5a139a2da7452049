// SPDX-License-Identifier: Apache-2.0
/** Compares programs in paired rounds: the rounds, the load tools, and the report. */
@NullMarked
package io.tagbahn.bench.paired;

import org.jspecify.annotations.NullMarked;
