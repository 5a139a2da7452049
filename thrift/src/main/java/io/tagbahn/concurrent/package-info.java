// SPDX-License-Identifier: Apache-2.0
/** Scheduling, futures and threads. */
@NullMarked
package io.tagbahn.concurrent;

import org.jspecify.annotations.NullMarked;
