// SPDX-License-Identifier: Apache-2.0
/** The state of a client and of a semantic copy, and the interfaces through which callers and Tagbahn's libraries use them. Not for use by applications. */
@NullMarked
package io.tagbahn.client.internal.runtime;

import org.jspecify.annotations.NullMarked;
