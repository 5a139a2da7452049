// SPDX-License-Identifier: Apache-2.0
/** The benchmarks that {@code tagbahn bench} runs. */
@NullMarked
package io.tagbahn.bench;

import org.jspecify.annotations.NullMarked;
