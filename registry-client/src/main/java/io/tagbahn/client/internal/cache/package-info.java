// SPDX-License-Identifier: Apache-2.0
/** The last good result of each lookup, which is served while the registry is unavailable. Not for use by applications. */
@NullMarked
package io.tagbahn.client.internal.cache;

import org.jspecify.annotations.NullMarked;
