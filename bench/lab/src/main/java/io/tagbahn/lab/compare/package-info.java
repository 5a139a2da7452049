// SPDX-License-Identifier: Apache-2.0
/** Compares the micro-benchmarks of two commits. Not part of the distribution. */
@NullMarked
package io.tagbahn.lab.compare;

import org.jspecify.annotations.NullMarked;
