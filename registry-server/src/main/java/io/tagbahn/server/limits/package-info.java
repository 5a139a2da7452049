// SPDX-License-Identifier: Apache-2.0
/** The limits of a request, and how a node divides its memory among caches and responses, and its capacity among namespaces. */
@NullMarked
package io.tagbahn.server.limits;

import org.jspecify.annotations.NullMarked;
