// SPDX-License-Identifier: Apache-2.0
/** Measurements for developers, started with {@code bench/run}. Not part of the distribution. */
@NullMarked
package io.tagbahn.lab.measure;

import org.jspecify.annotations.NullMarked;
