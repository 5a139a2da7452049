// SPDX-License-Identifier: Apache-2.0
/** Inference in the client: copies of the tags and ontologies, reasoner runs, and matching. Not for use by applications. */
@NullMarked
package io.tagbahn.client.internal.inference;

import org.jspecify.annotations.NullMarked;
