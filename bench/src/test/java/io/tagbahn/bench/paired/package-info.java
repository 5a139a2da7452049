// SPDX-License-Identifier: Apache-2.0
/** Tests of paired comparisons. */
@NullMarked
package io.tagbahn.bench.paired;

import org.jspecify.annotations.NullMarked;
