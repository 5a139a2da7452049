// SPDX-License-Identifier: Apache-2.0
/** Explains why the result of a lookup is empty, has substitutes or comes from a fallback. */
@NullMarked
package io.tagbahn.server.inference.explain;

import org.jspecify.annotations.NullMarked;
