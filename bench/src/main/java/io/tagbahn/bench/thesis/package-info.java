// SPDX-License-Identifier: Apache-2.0
/** Repeats the thesis's experiments, cold and warm, and reports the results beside the thesis's own figures. */
@NullMarked
package io.tagbahn.bench.thesis;

import org.jspecify.annotations.NullMarked;
