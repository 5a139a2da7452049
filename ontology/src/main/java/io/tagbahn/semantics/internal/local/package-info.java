// SPDX-License-Identifier: Apache-2.0
/** The data structures with which a changed description costs only its own work, while readers keep a consistent version. */
@NullMarked
package io.tagbahn.semantics.internal.local;

import org.jspecify.annotations.NullMarked;
