// SPDX-License-Identifier: Apache-2.0
/** Benchmark reports: tables, SVG plots and self-contained HTML pages. */
@NullMarked
package io.tagbahn.bench.plot;

import org.jspecify.annotations.NullMarked;
