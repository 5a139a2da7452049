// SPDX-License-Identifier: Apache-2.0
/** Micro-benchmarks. Those that need package-private access are in the package of the code they measure. */
@NullMarked
package io.tagbahn.bench.micro;

import org.jspecify.annotations.NullMarked;
