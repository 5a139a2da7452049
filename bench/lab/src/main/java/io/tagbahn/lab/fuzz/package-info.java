// SPDX-License-Identifier: Apache-2.0
/** Fuzzers for the parsers and ports of a node. Not part of the distribution. */
@NullMarked
package io.tagbahn.lab.fuzz;

import org.jspecify.annotations.NullMarked;
